import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { decodeBlock, encodeBlock, type RowChange } from "../../src/indexeddb/log/block.ts";

const PLACE = [1, 2, 3];

export const target = defineTarget<readonly RowChange[]>({
  name: "docs-crdt/block",
  decodes: "a block of a copy in IndexedDB",
  covers: ["decodeBlock"],
  frameBytesMax: 64 * 1_024,
  seeds: () => [
    encodeBlock([], PLACE),
    encodeBlock(
      [
        { key: Uint8Array.of(1), value: Uint8Array.of(2, 3) },
        { key: Uint8Array.of(1, 0), value: undefined },
        { key: Uint8Array.of(2), value: Uint8Array.of() },
      ],
      PLACE,
    ),
  ],
  decode: throwing((bytes) => decodeBlock(bytes, PLACE).rows(), AspenError),
  encode: { form: "canonical", write: (rows) => encodeBlock(rows, PLACE) },
  canaries: [
    {
      name: "a block without its checksum",
      file: "packages/docs-crdt/src/indexeddb/log/block.ts",
      find: " || view.getUint32(trailer + 4) !== checksumOf(bytes, place)",
      replace: "",
    },
  ],
});
