import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { BACKUP_WORKING, decodeBackupStreamEvent, encodeBackupBytes } from "../../src/backup/backup-stream.ts";
import { protocolLimits } from "../../src/index.ts";

export const target = defineTarget<{ readonly bytes: Uint8Array | undefined }>({
  name: "protocol/backup-event",
  decodes: "what a node sends while it makes a backup",
  covers: ["decodeBackupStreamEvent"],
  frameBytesMax: protocolLimits.backupPartBytesMax,
  seeds: () => [BACKUP_WORKING, encodeBackupBytes(Uint8Array.of(1, 2, 3))],
  values: fc.record(
    { bytes: fc.option(fc.uint8Array({ maxLength: 40 }), { nil: undefined }) },
    { noNullPrototype: true },
  ),
  decode: throwing((chunk) => ({ bytes: decodeBackupStreamEvent(chunk) }), DecodeError),
  encode: {
    form: "canonical",
    write: ({ bytes }) => (bytes === undefined ? BACKUP_WORKING : encodeBackupBytes(bytes)),
  },
  canaries: [
    {
      name: "bytes after the sign of life",
      file: "packages/protocol/src/backup/backup-stream.ts",
      find: "chunk[0] === WORKING && chunk.byteLength === 1",
      replace: "chunk[0] === WORKING",
    },
  ],
});
