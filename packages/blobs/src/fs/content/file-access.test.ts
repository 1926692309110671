import type { FileHandle } from "node:fs/promises";
import { expect, test } from "vitest";
import { writeFully } from "./file-access.ts";

test.each([1, 2, 3, 4, 6, 7])("a write continues where the system has stopped after %i bytes", async (bytesMax) => {
  const file = Buffer.alloc(8);
  const writev = (buffers: readonly Uint8Array[], position: number) =>
    Promise.resolve({ bytesWritten: Buffer.concat(buffers).copy(file, position, 0, bytesMax), buffers });
  const sources = [[1, 2], [], [3], [4, 5, 6]].map((bytes) => Uint8Array.from(bytes));
  await writeFully({ writev } as FileHandle, 1, sources);
  expect([...file]).toEqual([0, 1, 2, 3, 4, 5, 6, 0]);
});
