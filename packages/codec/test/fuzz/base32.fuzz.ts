import { defineTarget, optional } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import * as fc from "fast-check";
import { decodeBase32, encodeBase32 } from "../../src/encodings/base32.ts";

export const target = defineTarget<Uint8Array>({
  name: "codec/base32",
  decodes: "base32 text",
  covers: ["decodeBase32"],
  frameBytesMax: 16_384,
  seeds: () => ["", "mztxw6y", "aa", "a7777777"].map(bytesOf),
  dictionary: ["="].map(bytesOf),
  values: fc.uint8Array({ maxLength: 24 }),
  decode: optional((bytes) => decodeBase32(textOf(bytes))),
  encode: { form: "canonical", write: (bytes) => bytesOf(encodeBase32(bytes)) },
  canaries: [
    {
      name: "padding",
      file: "packages/codec/src/encodings/base32.ts",
      find: "/[^a-z2-7]/",
      replace: "/[^a-z2-7=]/",
    },
  ],
});
