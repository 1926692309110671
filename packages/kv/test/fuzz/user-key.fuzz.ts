import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { assertUserKey, compareKeys } from "../../src/entries/key.ts";
import { limits } from "../../src/limits.ts";

export const target = defineTarget<string>({
  name: "kv/user-key",
  decodes: "a key given by a program",
  covers: [],
  frameBytesMax: 4 * limits.keyBytesMax,
  seeds: () => ["a", "ключ", "\u{1F600}", "\ud800", "\u0000s", "é".repeat(512), "é".repeat(513)].map(bytesOf),
  dictionary: ["\ud83d", "\ude00", "\uffff", "\u0000", "\u{10FFFF}"].map(bytesOf),
  decode: throwing((bytes) => {
    const key = textOf(bytes);
    assertUserKey(key);
    return key;
  }, AspenError),
  check: (key) => {
    const bytes = Buffer.from(key);
    if (bytes.byteLength !== utf8ByteLength(key)) throw new Error("the length in UTF-8 is wrong");
    if (bytes.byteLength > limits.keyBytesMax || bytes[0] === 0) throw new Error("an invalid key was accepted");
    if (bytes.toString() !== key) throw new Error("malformed text was accepted");
    const other = `${key.slice(0, key.length >> 1)}\uffff`.toWellFormed();
    const order = Math.sign(Buffer.compare(bytes, Buffer.from(other)));
    if (Math.sign(compareKeys(key, other)) !== order) throw new Error("keys are not ordered by their bytes");
  },
  canaries: [
    {
      name: "a pair of surrogates has six bytes",
      file: "packages/runtime/src/collections/utf8-length.ts",
      find: "    if (isHighSurrogate(unit) && isLowSurrogate(text.charCodeAt(index + 1))) index += 1;\n",
      replace: "",
    },
    {
      name: "keys order by UTF-16",
      file: "packages/kv/src/entries/key.ts",
      find: "  if (unit >= 0xd800) return unit + 0x2000;\n",
      replace: "",
    },
  ],
});
