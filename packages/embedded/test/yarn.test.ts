import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { syncDirectory } from "@aspenjs/runtime/internal/fs";
import { expect, onTestFinished, test } from "vitest";
import { open } from "../src/open.ts";

test("under Plug'n'Play, which cannot sync files, the refusal names the setting of Yarn", async () => {
  const directory = mkdtempSync(join(tmpdir(), "aspen-yarn-"));
  process.versions["pnp"] = "3";
  onTestFinished(() => {
    delete process.versions["pnp"];
    rmSync(directory, { recursive: true });
  });
  for (const call of [() => open({ directory }), () => syncDirectory(directory)]) {
    await expect(call()).rejects.toThrow("yarn config set nodeLinker node-modules");
  }
  expect(readdirSync(directory)).toEqual([]);
});
