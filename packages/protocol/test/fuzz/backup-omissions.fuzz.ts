import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { decodeBackupOmissions, encodeBackupOmissions } from "../../src/backup/backup-omissions.ts";
import { protocolLimits, type BackupOmissions } from "../../src/index.ts";

function decode(chunk: Uint8Array): BackupOmissions {
  const omissions = decodeBackupOmissions(chunk);
  if (omissions === undefined) throw new DecodeError("a chunk of another kind");
  return omissions;
}

const named = fc.record({ document: fc.constantFrom("notes", "a"), key: fc.string() }, { noNullPrototype: true });

export const target = defineTarget<BackupOmissions>({
  name: "protocol/backup-omissions",
  decodes: "the keys of documents whose content a backup leaves out",
  covers: ["decodeBackupOmissions"],
  frameBytesMax: protocolLimits.backupPartBytesMax,
  seeds: () => [encodeBackupOmissions({ keyCount: 2, keys: [{ document: "notes", key: "film" }] })],
  values: fc.record(
    { keyCount: fc.integer({ min: 3, max: 1_000 }), keys: fc.array(named, { maxLength: 3 }) },
    { noNullPrototype: true },
  ),
  decode: throwing(decode, DecodeError),
  encode: { form: "canonical", write: encodeBackupOmissions },
  canaries: [
    {
      name: "a chunk of another kind",
      file: "packages/protocol/src/backup/backup-omissions.ts",
      find: "chunk[0] !== OMISSIONS",
      replace: "chunk[0] === undefined",
    },
  ],
});
