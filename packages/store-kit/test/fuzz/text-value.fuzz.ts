import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { decodeText, encodeText } from "../../src/codecs/text-codec.ts";

const SEEDS = ["", "a", "ключ", "\u{1F600}", "\uFEFFbehind a byte order mark", "\uFFFD", "\u0000", "é".repeat(512)];

export const target = defineTarget<string>({
  name: "store-kit/text-value",
  decodes: "a value that is to be text",
  covers: ["decodeText"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => SEEDS.map(encodeText),
  decode: throwing(decodeText, AspenError),
  encode: { form: "canonical", write: encodeText },
  canaries: [
    {
      name: "malformed text is repaired",
      file: "packages/store-kit/src/codecs/text-codec.ts",
      find: '"utf-8", { fatal: true, ignoreBOM: true }',
      replace: '"utf-8", { fatal: false, ignoreBOM: true }',
    },
    {
      name: "a byte order mark is dropped",
      file: "packages/store-kit/src/codecs/text-codec.ts",
      find: '"utf-8", { fatal: true, ignoreBOM: true }',
      replace: '"utf-8", { fatal: true, ignoreBOM: false }',
    },
  ],
});
