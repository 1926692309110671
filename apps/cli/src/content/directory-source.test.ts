import fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { openDirectorySource } from "./directory-source.ts";
import { SMALL_FILE_BYTES_MAX, SMALL_FILES_PER_TURN } from "./small-files.ts";

let root = "";

beforeEach(async () => {
  root = await fs.mkdtemp(join(tmpdir(), "aspen-directory-"));
});
afterEach(() => fs.rm(root, { recursive: true }));

test("small, empty and large files arrive in order, from any byte on", async () => {
  const sizes = [3, 0, SMALL_FILE_BYTES_MAX + 1, ...Array.from({ length: SMALL_FILES_PER_TURN + 2 }, () => 5), 0];
  const contents = sizes.map((size, position) => Buffer.alloc(size, position));
  for (const [position, content] of contents.entries()) await fs.writeFile(join(root, `${1_000 + position}`), content);
  const source = await openDirectorySource(root);
  const whole = await buffer(source.readFrom(0));
  const first = whole.indexOf("\n") + 1;
  expect(whole.subarray(first).equals(Buffer.concat(contents))).toBe(true);
  for (const start of [1, first, first + 1, first + 3, first + 4, whole.byteLength - 7, whole.byteLength]) {
    expect((await buffer(source.readFrom(start))).equals(whole.subarray(start))).toBe(true);
  }
});

test.each([
  ["longer", (path: string) => fs.appendFile(path, "!")],
  ["removed", (path: string) => fs.rm(path)],
])("a small file that is %s after the listing is refused", async (_name, change) => {
  await fs.writeFile(join(root, "note"), "old");
  const source = await openDirectorySource(root);
  await change(join(root, "note"));
  await expect(buffer(source.readFrom(0))).rejects.toThrow("note has changed while it was read");
});

test("a small file is not continued in another version", async () => {
  const path = join(root, "note");
  await fs.writeFile(path, "old");
  const source = await openDirectorySource(root);
  await buffer(source.readFrom(0));
  const { ctimeMs } = await fs.stat(path);
  await vi.waitFor(async () => {
    await fs.writeFile(path, "new");
    expect((await fs.stat(path)).ctimeMs).not.toBe(ctimeMs);
  }, 30_000);
  await expect(buffer(source.readFrom(source.byteLength - 1))).rejects.toThrow("note has changed");
});
