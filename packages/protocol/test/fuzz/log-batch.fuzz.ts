import { DecodeError, encodeRow } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import fc from "fast-check";
import { LOG_COMMAND_BYTES_MAX } from "../../src/limits.ts";
import { commandsOfEntry, isLogBatch } from "../../src/log-commands/log-batch.ts";

function decodeBatch(bytes: Uint8Array): readonly Uint8Array[] {
  if (!isLogBatch(bytes)) throw new DecodeError("not a batch");
  // The commands are views of the input, which the fuzzer changes.
  return commandsOfEntry(bytes).map((command) => command.slice());
}

export const target = defineTarget<readonly Uint8Array[]>({
  name: "protocol/log-batch",
  decodes: "a log entry with several writes",
  covers: [],
  frameBytesMax: LOG_COMMAND_BYTES_MAX,
  seeds: () => bytesOfHex("8202824b840101f68502616b40f4f649840101f683046161f4", "82028140"),
  values: fc.array(fc.uint8Array(), { minLength: 1, maxLength: 4 }),
  decode: throwing(decodeBatch, DecodeError),
  encode: { form: "canonical", write: (commands) => encodeRow([2, commands]) },
  canaries: [
    {
      name: "a batch of another version",
      file: "packages/protocol/src/log-commands/log-batch.ts",
      find: 'row.integer("version", FORMAT_VERSION, FORMAT_VERSION);',
      replace: 'row.integer("version");',
    },
  ],
});
