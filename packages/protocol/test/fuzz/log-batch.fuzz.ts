import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { isWrite } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import type { LogCommand } from "../../src/index.ts";
import { LOG_COMMAND_BYTES_MAX } from "../../src/limits.ts";
import { decodeBatchItems, decodeLogBatch, encodeLogBatch } from "../../src/log-commands/log-batch.ts";
import { logCommandCells } from "../../src/log-commands/log-command.ts";
import { logCommand } from "../values/command-values.ts";

interface Batch {
  readonly logTimeMs: number;
  readonly writes: readonly Omit<LogCommand, "logTimeMs">[];
}

function decodeBatch(bytes: Uint8Array): Batch {
  // The values are views of these bytes, and the fuzzer changes its input.
  const { logTimeMs, items } = decodeLogBatch(new Uint8Array(bytes));
  const writes = decodeBatchItems(items).map(({ session, command: action }) =>
    session === undefined ? { action } : { session, action },
  );
  return { logTimeMs, writes };
}

const write = logCommand.filter(({ action }) => isWrite(action)).map(({ logTimeMs: _logTimeMs, ...rest }) => rest);

export const target = defineTarget<Batch>({
  name: "protocol/log-batch",
  decodes: "a log entry with several writes",
  covers: ["decodeBatchItems", "decodeLogBatch"],
  frameBytesMax: LOG_COMMAND_BYTES_MAX,
  seeds: () => bytesOfHex("830219012c544c830309088502616b4107f4f646f683046161f4", "83020040"),
  values: fc.record({ logTimeMs: fc.nat(), writes: fc.array(write, { maxLength: 3 }) }, { noNullPrototype: true }),
  decode: throwing(decodeBatch, DecodeError),
  encode: {
    form: "canonical",
    write: ({ logTimeMs, writes }) =>
      encodeLogBatch(
        writes.map((each) => ({ kind: "cells", bytes: logCommandCells(each) })),
        logTimeMs,
      ),
  },
  canaries: [
    {
      name: "a batch of another version",
      file: "packages/protocol/src/log-commands/log-batch.ts",
      find: 'row.integer("version", FORMAT_VERSION, FORMAT_VERSION);',
      replace: 'row.integer("version");',
    },
  ],
});
