import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";

const IMPORT_OF_RENAME = /import [^;]*\brename(?:Sync)?\b[^;]* from "node:fs(?:\/promises)?"/;

// A plain rename fails on Windows while a virus scanner reads the file, and no test on another system notices that.
test("all renames go through renameOver", () => {
  const sources = globSync("{apps,packages}/*/src/**/*.ts", { cwd: ROOT_DIRECTORY });
  const renaming = sources.filter(
    (file) => !file.endsWith(".test.ts") && IMPORT_OF_RENAME.test(readFileSync(join(ROOT_DIRECTORY, file), "utf8")),
  );
  expect(renaming).toEqual([join("packages/runtime/src/fs/durable-file.ts")]);
});
