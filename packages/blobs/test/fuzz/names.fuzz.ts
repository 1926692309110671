import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { decodeMeta, encodeFiles, encodeNames, type CollectionMeta } from "../../src/collections/collection-names.ts";

const FILE = { name: "a", byteLength: 2 ** 44, isExecutable: true };

function encodeMeta({ names, files }: CollectionMeta): Uint8Array {
  return files === undefined ? encodeNames(names) : encodeFiles(files);
}

export const target = defineTarget<CollectionMeta>({
  name: "blobs/names",
  decodes: "the names of a collection, which may come from a peer",
  covers: ["decodeMeta"],
  frameBytesMax: 65_536,
  amplification: { times: 40, reason: "a name of one byte becomes a string" },
  seeds: () => [encodeNames([]), encodeNames(["a", "b/ä"]), encodeNames(["x".repeat(200)]), encodeFiles([FILE])],
  values: fc.oneof(
    fc.array(fc.string({ unit: "grapheme" }), { maxLength: 20 }).map((names) => ({ names, files: undefined })),
    fc
      .array(
        fc.record({ name: fc.string(), byteLength: fc.nat(), isExecutable: fc.boolean() }, { noNullPrototype: true }),
      )
      .map((files) => ({ names: files.map(({ name }) => name), files })),
  ),
  decode: throwing(decodeMeta, AspenError),
  encode: { form: "canonical", write: encodeMeta },
  canaries: [
    {
      name: "trailing bytes",
      file: "packages/blobs/src/collections/collection-names.ts",
      find: "if (cursor.rest().byteLength > 0) throw",
      replace: "if (cursor.rest().byteLength > 100) throw",
    },
  ],
});
