import { defineTarget, optional } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import * as fc from "fast-check";
import { decodeBase64, decodeText, encodeText } from "../../src/text/value-text.ts";

export const target = defineTarget<Uint8Array>({
  name: "operator/value-text",
  decodes: "a value in JSON, as base64 or as text",
  covers: ["decodeBase64", "decodeText"],
  frameBytesMax: 4_096,
  seeds: () => ["", "AA==", "AAE=", "77u/", "AAEC/w=="].map(bytesOf),
  dictionary: ["=", "==", "+", "/", "-", "_", "\n", " "].map(bytesOf),
  values: fc.uint8Array({ maxLength: 24 }),
  decode: optional((bytes) => decodeBase64(textOf(bytes))),
  encode: { form: "canonical", write: (value) => bytesOf(Buffer.from(value).toString("base64")) },
  check: (value) => {
    const text = decodeText(value);
    if (text === undefined || Buffer.from(value).equals(encodeText(text))) return;
    throw new Error("the text is another value");
  },
  canaries: [
    {
      name: "base64 in several forms",
      file: "packages/operator/src/text/value-text.ts",
      find: 'bytes.toString("base64") === text ? new Uint8Array(bytes) : undefined',
      replace: "bytes.byteLength <= text.length ? new Uint8Array(bytes) : undefined",
    },
    {
      name: "values that lose their byte order mark",
      file: "packages/operator/src/text/value-text.ts",
      find: "{ fatal: true, ignoreBOM: true }",
      replace: "{ fatal: true }",
    },
  ],
});
