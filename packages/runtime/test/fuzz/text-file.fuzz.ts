import { defineTarget, optional } from "@aspenjs/fuzz";
import { decodeTextFile } from "../../src/text/decode-text.ts";

const BYTE_ORDER_MARK = "\uFEFF";
const TEXTS = ["", "data-dir = 'n1'\r\n", "ключ", "\u{1F600}", BYTE_ORDER_MARK];

const encode = (text: string): Uint8Array => new Uint8Array(Buffer.from(BYTE_ORDER_MARK + text));

export const target = defineTarget<string>({
  name: "runtime/text-file",
  decodes: "a text file, as editors and shells save it",
  covers: ["decodeTextFile"],
  frameBytesMax: 65_536,
  seeds: () => TEXTS.flatMap((text) => [encode(text), new Uint8Array(Buffer.from(BYTE_ORDER_MARK + text, "utf16le"))]),
  decode: optional(decodeTextFile),
  encode: { form: "normal", write: encode },
  check: (text, bytes) => {
    const forms = [text, BYTE_ORDER_MARK + text].flatMap((whole) => [
      Buffer.from(whole),
      Buffer.from(whole, "utf16le"),
      Buffer.from(whole, "utf16le").swap16(),
    ]);
    if (!forms.some((form) => form.equals(bytes))) throw new Error("the bytes are no encoding of the text");
    if (!text.isWellFormed()) throw new Error("the text has unpaired surrogates");
  },
  canaries: [
    {
      name: "malformed text is repaired",
      file: "packages/runtime/src/text/decode-text.ts",
      find: "{ fatal: true }",
      replace: "{ fatal: start.byteLength < 8 }",
    },
  ],
});
