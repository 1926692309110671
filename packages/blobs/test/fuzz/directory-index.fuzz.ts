import { defineTarget } from "@aspenjs/fuzz";
import { bytesOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { decodeDirectoryIndex, encodeDirectoryIndex } from "../../src/collections/directory-index.ts";
import type { IndexedFile } from "../../src/collections/indexed-file.ts";

/** The content of the files is zeros. */
function encodeDirectory(files: readonly IndexedFile[]): Uint8Array {
  const contentBytes = files.reduce((sum, { byteLength }) => sum + byteLength, 0);
  return Buffer.concat([encodeDirectoryIndex(files), new Uint8Array(contentBytes)]);
}

export const target = defineTarget<readonly IndexedFile[]>({
  name: "blobs/directory-index",
  decodes: "a directory that anyone may have stored as a blob",
  covers: ["decodeDirectoryIndex"],
  frameBytesMax: 65_536,
  amplification: { times: 64, reason: "JSON.parse reads the whole line; a name of one byte becomes a string" },
  seeds: () => [
    encodeDirectory([]),
    encodeDirectory([{ name: "a/b", byteLength: 3, isExecutable: true }]),
    bytesOf('{"aspenDirectory":1,"files":[{"name":"a","size":0},{"name":"a","size":0}]}\n'),
    bytesOf('{"aspenDirectory":1,"files":[{"name":"../a","size":0}]}\n'),
  ],
  dictionary: ["../", "/", "\\\\", '"name":', '"size":', "1e3", "-1", '"executable":true', "{}", ","].map(bytesOf),
  values: fc.uniqueArray(
    fc.record(
      {
        name: fc.stringMatching(/^[a-zü]{1,8}(\/[a-z]{1,3})?$/),
        byteLength: fc.nat(40),
        isExecutable: fc.boolean(),
      },
      { noNullPrototype: true },
    ),
    { maxLength: 8, selector: ({ name }) => name },
  ),
  decode: (bytes) => {
    const line = bytes.subarray(0, bytes.indexOf(0x0a) + 1);
    try {
      const index = decodeDirectoryIndex(line, bytes.byteLength);
      return index === undefined ? { kind: "refused" } : { kind: "value", value: index.files };
    } catch (error) {
      if (error instanceof AspenError) return { kind: "refused" };
      throw error;
    }
  },
  encode: { form: "normal", write: encodeDirectory },
  check: (files) => {
    const names = files.map(({ name }) => name);
    if (new Set(names).size < names.length) throw new Error("two files have the same name");
    if (names.some((name) => name.split("/").includes(".."))) throw new Error("a name leads out of the directory");
  },
  canaries: [
    {
      name: "two files of the same name",
      file: "packages/blobs/src/collections/directory-index.ts",
      find: "if (names.has(name))",
      replace: "if (names.size > 1_000)",
    },
  ],
});
