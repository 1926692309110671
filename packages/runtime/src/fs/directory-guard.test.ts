import { execSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { expect, onTestFinished, test } from "vitest";
import { DirectoryGuard } from "./directory-guard.ts";

// Windows has no `sh`.
test.skipIf(IS_WINDOWS).each([
  ["rm -r data", true, true],
  ["rm -r data/*", true, true],
  ["rm -r data/log", true, true],
  ["rm data/record data/log/claim", true, true],
  ["mv data old && cp -r old data", true, true],
  ["mv data old && touch data", true, true],
  ["rm data/record", false, true],
  ["rm data/log/claim", false, false],
  ["touch new && mv new data/record", false, false],
  ["mv data old && ln -s old data", false, false],
])("after %s, the quick check finds a loss: %s, and the full one: %s", (command, isQuick, isFull) => {
  const cwd = mkdtempSync(join(tmpdir(), "aspen-guard-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  execSync("mkdir -p data/log && touch data/record data/log/claim", { cwd });
  const guard = new DirectoryGuard(join(cwd, "data"));
  guard.watch(["log", "record", "never-made"], "log/claim");
  execSync(command, { cwd });
  expect([guard.findLossQuickly(), guard.findLoss(), guard.findLossQuickly()].map(Boolean)).toEqual([
    isQuick,
    isFull,
    isFull,
  ]);
});
