import { execFileSync } from "node:child_process";
import fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { fileSource } from "./file-source.ts";

const OLD = Buffer.alloc(600_000, "o");
const NEW = Buffer.alloc(OLD.byteLength, "n");
let directory = "";
let path = "";

beforeEach(async () => {
  directory = await fs.mkdtemp(join(tmpdir(), "aspen-source-"));
  path = join(directory, "file");
  await fs.writeFile(path, OLD);
  await fs.utimes(path, 1, 1);
});
afterEach(() => fs.rm(directory, { recursive: true }));

async function replace(): Promise<void> {
  await fs.writeFile(`${path}.new`, NEW);
  await fs.rename(`${path}.new`, path);
}

/** Repeats until the clock of the file system has moved. */
async function rewriteKeepingTime(): Promise<void> {
  const { ctimeMs } = await fs.stat(path);
  await vi.waitFor(async () => {
    await fs.writeFile(path, NEW, { flag: "r+" });
    await fs.utimes(path, 1, 1);
    expect((await fs.stat(path)).ctimeMs).not.toBe(ctimeMs);
  }, 30_000);
}

test.each([
  ["emptied", () => fs.truncate(path)],
  ["extended", () => fs.appendFile(path, "more")],
  ["rewritten", () => fs.writeFile(path, NEW, { flag: "r+" })],
  ["rewritten with its old time", rewriteKeepingTime],
])("a file that is %s while it is read yields no more", async (_name, change) => {
  const pieces = fileSource(path)[Symbol.asyncIterator]();
  await pieces.next();
  await change();
  await expect(pieces.next()).rejects.toMatchObject({ code: "conflict", message: expect.stringContaining(path) });
});

// Windows does not replace a file that is open.
test.skipIf(IS_WINDOWS)(
  "a file that is replaced is read to its end, and can be read again but not continued",
  async () => {
    const source = fileSource(path);
    const pieces: Uint8Array[] = [];
    for await (const piece of source) if (pieces.push(piece) === 1) await replace();
    expect(Buffer.concat(pieces).equals(OLD)).toBe(true);
    await expect(buffer(source.readFrom(5))).rejects.toMatchObject({ code: "conflict" });
    expect((await buffer(source)).equals(NEW)).toBe(true);
    expect((await buffer(source.readFrom(5))).equals(NEW.subarray(5))).toBe(true);
  },
);

// Windows has no pipes among its files.
test.skipIf(IS_WINDOWS)("a pipe is read to its end", async () => {
  const pipe = join(directory, "pipe");
  execFileSync("mkfifo", [pipe]);
  const [read] = await Promise.all([text(fileSource(pipe)), fs.writeFile(pipe, "text")]);
  expect(read).toBe("text");
});
