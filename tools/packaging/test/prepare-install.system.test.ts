/** The root's `prepare` script, in a clone with one package and a build that only imports it. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runCommand } from "../../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";

const PREPARE = "tools/packaging/prepare-install.mjs";
const SOURCES = [PREPARE, "tools/packaging/build-install.ts", "tools/support/helpers/workspace.ts"];

/** No pinned release of Node.js has this fault of 24.0 to 24.13.0, so the test imitates it. */
const FAULTY_REMOVAL = `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
const { rmSync } = fs;
fs.rmSync = (path, options) => {
  const target = fs.statSync(path, { throwIfNoEntry: false });
  if (target?.isDirectory() && !options?.recursive) throw new Error("ERR_FS_EISDIR");
  if (target !== undefined) rmSync(path, options);
};
syncBuiltinESMExports();
`;

test.each([
  { outcome: "succeeds", build: `console.log("built " + name)`, exitCode: 0, output: "built tree" },
  { outcome: "fails", build: `throw new Error("no " + name)`, exitCode: 1, output: "Error: no tree" },
])("a build that $outcome leaves no links, even if rmSync takes them for directories", async (row) => {
  const cwd = mkdtempSync(join(tmpdir(), "aspen-prepare-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const file of SOURCES) cpSync(join(ROOT_DIRECTORY, file), join(cwd, file));
  const files = {
    "package.json": JSON.stringify({ type: "module" }),
    "faulty-removal.mjs": FAULTY_REMOVAL,
    "packages/tree/package.json": JSON.stringify({ name: "@aspenjs/tree", exports: "./index.mjs" }),
    "packages/tree/index.mjs": `export const name = "tree";`,
    "tools/packaging/build-aspen.ts": `export const buildAspen = () => import("@aspenjs/tree").then(({ name }) => { ${row.build} });`,
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }

  const outcome = await runCommand(process.execPath, ["--import=./faulty-removal.mjs", PREPARE], { cwd });
  expect(outcome).toMatchObject({ exitCode: row.exitCode, output: expect.stringContaining(row.output) });
  expect(readdirSync(join(cwd, "node_modules/@aspenjs"))).toEqual([]);
  expect(existsSync(join(cwd, "packages/tree/index.mjs"))).toBe(true);
});
