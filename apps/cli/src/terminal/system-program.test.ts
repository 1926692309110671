import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { afterAll, expect, test } from "vitest";
import type { ProgramCall } from "./host.ts";
import { runSystemProgram } from "./system-program.ts";

const directory = await mkdtemp(join(tmpdir(), "aspen-program-"));
afterAll(() => rm(directory, { recursive: true }));

function runShell(script: string, input: ProgramCall["input"], name = "unused"): Promise<number> {
  return runSystemProgram({ words: ["sh", "-c", script], variables: { FILE: join(directory, name) }, input });
}

async function* piecesThen(error?: Error): AsyncGenerator<Uint8Array> {
  yield Buffer.from("one ");
  if (error !== undefined) throw error;
  yield Buffer.from("two");
}

// Windows has no `sh`.
test.skipIf(IS_WINDOWS)("a program need not read its input, and may end by a signal", async () => {
  expect(await runShell("exit 7", new Uint8Array(2_000_000))).toBe(7);
  expect(await runShell("kill -TERM $$", new Uint8Array(2_000_000))).toBe(143);
});

// Windows has no `sh`.
test.skipIf(IS_WINDOWS)("a program gets input that comes in pieces whole, or does not start", async () => {
  expect(await runShell('cat > "$FILE"', piecesThen(), "whole")).toBe(0);
  expect(await readFile(join(directory, "whole"), "utf8")).toBe("one two");
  const lost = new AspenError("unavailable", "the node was lost");
  await expect(runShell('cat > "$FILE"', piecesThen(lost), "half")).rejects.toBe(lost);
  expect(existsSync(join(directory, "half"))).toBe(false);
});

test.each(["", join(directory, "missing"), join(import.meta.filename, "below")])(
  "a program that cannot start is a mistake of the user: %j",
  async (command) => {
    const running = runSystemProgram({ words: [command], variables: {}, input: new Uint8Array() });
    await expect(running).rejects.toBeInstanceOf(UsageError);
  },
);
