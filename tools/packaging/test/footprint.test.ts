import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { footprintOf, footprintProblems } from "../footprint.ts";

test("an installation is refused for its packages, native files and install scripts", () => {
  const project = mkdtempSync(join(tmpdir(), "aspen-footprint-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const modules = join(project, "node_modules");
  mkdirSync(join(modules, "a"), { recursive: true });
  const packages = { "node_modules/a": {}, "node_modules/a/node_modules/@b/c": { hasInstallScript: true } };
  writeFileSync(join(modules, ".package-lock.json"), JSON.stringify({ packages }));
  writeFileSync(join(modules, "a/index.js"), " ".repeat(1_000));
  writeFileSync(join(modules, "a/addon.node"), "");
  writeFileSync(join(modules, "a/program"), "\u007FELF");
  const footprint = footprintOf(project);
  expect(footprint.bytes).toBe(1_004 + JSON.stringify({ packages }).length);
  expect(footprintProblems(footprint, { packagesMax: 1 })).toEqual([
    "more than 1 packages: a, @b/c",
    expect.stringMatching(/addon\.node is native$/),
    expect.stringMatching(/program is native$/),
    "@b/c has an install script",
  ]);
});
