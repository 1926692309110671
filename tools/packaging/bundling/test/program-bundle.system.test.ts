import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { BUNDLE_OPTIONS } from "../bundle-options.ts";
import { bundleProblems } from "../bundle-problems.ts";
import { scriptMetafiles } from "../script-text.ts";

test("no package starts a thread or Node.js by itself, or names a file of its own outside a script's module", () => {
  const sources = globSync("packages/*/src/**/!(*.test|*.script).ts", { cwd: ROOT_DIRECTORY });
  const guess = /new (threads\.)?Worker\(|\(process\.execPath|\bfork\(|, import\.meta\.url/;
  const found = sources.filter((source) => guess.test(readFileSync(join(ROOT_DIRECTORY, source), "utf8")));
  expect(found).toEqual([join("packages/runtime/src/fs/scripts.ts")]);
});

test("the thread of a node has a client, but none of the primitives, which every start would load", async () => {
  const metafiles = await scriptMetafiles(["packages/embedded/src/system/node-thread.script.ts"]);
  const inputs = metafiles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap((each) => Object.entries(each.inputs));
  const bundled = inputs.filter(([, { bytesInOutput }]) => bytesInOutput > 0).map(([path]) => path);
  expect(bundled).toContain("packages/client/src/remote-client.ts");
  expect(bundled.filter((path) => /^packages\/(coordination|queue)/.test(path))).toEqual([]);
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
