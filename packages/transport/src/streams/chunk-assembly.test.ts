import { expect, test } from "vitest";
import { copyBytes } from "../frames/body-assembly.ts";
import { ChunkAssembly } from "./chunk-assembly.ts";

test.each([[[65_536, 65_536, 1_000]], [[65_536, 0]], [[0, 65_536]], [[40_000, 1, 65_536, 3, 40_000]], [[1, 1, 1]]])(
  "TS3: fragments of %j bytes become one chunk, although the link uses their memory again",
  (lengths) => {
    const link = new Uint8Array(65_536);
    const fragmentAt = (position: number): Uint8Array => link.fill(position + 1).subarray(0, lengths[position]);
    const assembly = new ChunkAssembly(copyBytes);
    for (let position = 0; position < lengths.length - 1; position += 1) assembly.add(fragmentAt(position));
    const chunk = assembly.finish(fragmentAt(lengths.length - 1));
    link.fill(0);
    const expected = Buffer.concat(lengths.map((length, position) => Buffer.alloc(length, position + 1)));
    expect(expected.equals(chunk)).toBe(true);
  },
);
