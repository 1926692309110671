import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../../workspace/workspace.ts";
import { BUNDLE_OPTIONS } from "../bundle-options.ts";
import { bundleProblems } from "../bundle-problems.ts";
import { NODE_THREAD_SOURCE } from "../bundled-scripts.ts";
import { SCRIPTS } from "../program-bundle.ts";

test("the programs have every script that a package starts by its path", () => {
  const sources = globSync("packages/*/src/**/!(*.test).ts", { cwd: ROOT_DIRECTORY });
  const text = sources.map((source) => readFileSync(join(ROOT_DIRECTORY, source), "utf8")).join("");
  const started = new Set(text.match(/(?<=\b(startThread|processScript)\(")[\w-]+|(?<=")\w+-worker(?=")/g));
  expect(new Set([...SCRIPTS, NODE_THREAD_SOURCE].map((source) => basename(source, ".ts")))).toEqual(started);
});

async function problemsOfDriver(external: string[], dependencies: readonly string[]): Promise<string[]> {
  const stdin = { contents: 'import "better-sqlite3";', resolveDir: join(ROOT_DIRECTORY, "packages/blobs") };
  const { metafile } = await build({ ...BUNDLE_OPTIONS, stdin, external, write: false });
  return bundleProblems(metafile, dependencies);
}

test("a native driver must stay outside the bundle, and be a dependency of the program", async () => {
  expect(await problemsOfDriver([], [])).toContainEqual(expect.stringMatching(/better-sqlite3.* next to itself/));
  expect(await problemsOfDriver(["better-sqlite3"], [])).toEqual([
    expect.stringContaining("add it to the dependencies"),
  ]);
  expect(await problemsOfDriver(["better-sqlite3"], ["better-sqlite3"])).toEqual([]);
});
