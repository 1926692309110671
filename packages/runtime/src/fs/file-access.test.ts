import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fileLength, isPresent, readAtMost } from "./file-access.ts";

async function fileWith(content: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-files-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, "file"), content);
  return join(directory, "file");
}

test("an empty file is present, a missing one is not, and other errors are thrown", async () => {
  const path = await fileWith("");
  expect([await isPresent(path), await fileLength(path)]).toEqual([true, 0]);
  expect([await isPresent(`${path}2`), await fileLength(`${path}2`)]).toEqual([false, undefined]);
  await expect(isPresent(`${path}\0`)).rejects.toMatchObject({ code: "ERR_INVALID_ARG_VALUE" });
});

test("readAtMost stops at the limit or at the end of the file", async () => {
  const path = await fileWith("aspen");
  expect(String(await readAtMost(path, 3))).toBe("asp");
  expect(String(await readAtMost(path, 9))).toBe("aspen");
});
