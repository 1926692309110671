import { globSync, readFileSync } from "node:fs";
import { join, matchesGlob } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";

// Turbo reuses the last build of a package unless that package, a dependency or a file in `globalDependencies` has
// changed. If the bundler imported any other file, `pnpm release` could publish a build from before a change to it.
test("Turbo builds the packages again after a change to any file that the bundler imports", async () => {
  const { globalDependencies } = JSON.parse(readFileSync(join(ROOT_DIRECTORY, "turbo.json"), "utf8"));
  const { metafile } = await build({
    absWorkingDir: ROOT_DIRECTORY,
    entryPoints: globSync("tools/packaging/bundling/*.ts", { cwd: ROOT_DIRECTORY }),
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
    outdir: "unused",
    write: false,
    metafile: true,
    logLevel: "error",
  });

  const imported = Object.keys(metafile.inputs);
  expect(imported).toContain("tools/support/helpers/workspace.ts");
  const unlisted = imported.filter((file) => !globalDependencies.some((glob: string) => matchesGlob(file, glob)));
  expect(unlisted).toEqual([]);
});
