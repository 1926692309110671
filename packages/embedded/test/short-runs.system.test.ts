/** Scripts that open a directory, write, and close it long before a periodic collection is due. */
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { openForTest, scratchDirectory } from "./places.ts";

test("the file of a first upload that was killed is removed, although the store lists no blob", async () => {
  const directory = await scratchDirectory();
  await (await openForTest({ directory })).close();
  const left = join(directory, "blobs/content/ab/ab12.data");
  await mkdir(dirname(left));
  await writeFile(left, "half of a value");
  await openForTest({ directory });
  await expect.poll(() => existsSync(left)).toBe(false);
});
