import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { readWorkspace, ROOT_DIRECTORY } from "../../workspace/workspace.ts";
import { BUNDLE_OPTIONS } from "../bundle-options.ts";
import { bundleProblems } from "../bundle-problems.ts";
import { NODE_THREAD_SOURCE } from "../bundled-scripts.ts";
import { SCRIPTS } from "../program-bundle.ts";

test("the programs have every script that a package starts by its path", () => {
  const scripts = readWorkspace().flatMap(({ folder, directory, manifest }) => {
    const configuration = join(directory, "tsup.config.ts");
    const text = existsSync(configuration) ? readFileSync(configuration, "utf8") : "";
    const built = [...text.matchAll(/"(src\/[^"]+\.ts)"/g)].map(([, path = ""]) => path);
    const exported = JSON.stringify(manifest.exports);
    // A package imports these itself, such as the code for one platform.
    const imported = JSON.stringify(manifest.imports ?? {});
    const isImported = (path: string) => imported.includes(`"./${dirname(path)}/*.ts"`);
    return built
      .filter((path) => !exported.includes(`"./${path}"`) && !isImported(path))
      .map((path) => `${folder}/${path}`);
  });
  // This entry is not started: it carries the scripts into the bundles of users.
  const carrier = "packages/embedded/src/system/bundled-scripts.ts";
  expect([...SCRIPTS, NODE_THREAD_SOURCE, carrier].toSorted()).toEqual(scripts.toSorted());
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
