import { defineTarget } from "@aspenjs/fuzz";
import { bytesOf } from "@aspenjs/fuzz/text-bytes";
import { limits as apiLimits, type KeyValuePair } from "@aspenjs/kv";
import * as fc from "fast-check";
import { limits } from "../../src/limits.ts";
import { formatPart, formatRecord, parseRecord } from "../../src/commands/kv/transfer/record-line.ts";
import type { ValuePart } from "../../src/commands/kv/transfer/source/import-record.ts";

export const target = defineTarget<KeyValuePair | ValuePart>({
  name: "cli/record-line",
  decodes: "a line of an import",
  covers: ["parseRecord"],
  frameBytesMax: limits.importLineBytesMax,
  amplification: {
    times: 64,
    reason: "JSON.parse reads the whole text; the file belongs to the user",
  },
  seeds: () => [
    bytesOf(formatRecord({ key: "k", value: bytesOf("text") })),
    bytesOf(formatRecord({ key: "ключ", value: Uint8Array.of(0xff, 0, 1) })),
    bytesOf('{"key":"k","value":"\\ud83d\\ude00"}'),
    bytesOf('{"key":"k","valueBase64":"AA=="}'),
    bytesOf(formatPart({ key: "k", byteLength: 1_048_577, offset: 1_048_576, value: Uint8Array.of(7) })),
  ],
  dictionary: [
    '"key"',
    '"value"',
    '"valueBase64"',
    "null",
    "\\ud800",
    "AA==",
    '"__proto__":',
    "{}",
    "[]",
    ",",
    '"size":',
    '"offset":',
    "1048576",
  ].map(bytesOf),
  values: fc.record(
    {
      key: fc.string({ unit: "grapheme", minLength: 1, maxLength: 12 }).filter((key) => !key.startsWith("\u0000")),
      value: fc.uint8Array({ maxLength: 24 }),
    },
    { noNullPrototype: true },
  ),
  decode: (bytes) => {
    const outcome = parseRecord(bytes);
    if (outcome.kind === "part") return { kind: "value", value: outcome.part };
    return outcome.kind === "pair" ? { kind: "value", value: outcome.pair } : { kind: "refused" };
  },
  encode: { form: "normal", write: (pair) => bytesOf("offset" in pair ? formatPart(pair) : formatRecord(pair)) },
  check: ({ key, value }) => {
    if (!key.isWellFormed() || Buffer.byteLength(key) > apiLimits.keyBytesMax) throw new Error("the key is invalid");
    if (value.byteLength > apiLimits.valueBytesMax) throw new Error("the value is too large");
  },
  canaries: [
    {
      name: "values with unpaired surrogates",
      file: "apps/cli/src/commands/kv/transfer/record-line.ts",
      find: "return text.isWellFormed() ? encodeText(text) :",
      replace: "return text.length >= 0 ? Buffer.from(text, 'utf16le') :",
    },
    {
      name: "JSON that is not an object",
      file: "apps/cli/src/commands/kv/transfer/record-line.ts",
      find: 'typeof record === "object" && record !== null && !Array.isArray(record)',
      replace: 'typeof record === "object" && !Array.isArray(record)',
    },
  ],
});
