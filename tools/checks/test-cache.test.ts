import { readFileSync } from "node:fs";
import { join, matchesGlob } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { readManifest, readWorkspace, ROOT_DIRECTORY, TOOL_GROUPS } from "../support/helpers/workspace.ts";

interface TurboSettings {
  readonly tasks: { readonly test: { readonly inputs: readonly string[] } };
}

// `pnpm check` reuses the last result of a package's tests unless the package, a dependency or a file in the task's
// `inputs` has changed. The tests get their helpers from the root, so Turbo does not know these as dependencies.
test("Turbo runs the tests of packages again after a change to the runner or to any of their helpers", async () => {
  const { tasks } = JSON.parse(readFileSync(join(ROOT_DIRECTORY, "turbo.json"), "utf8")) as TurboSettings;
  const globs = tasks.test.inputs.map((input) => input.replace("$TURBO_ROOT$/", ""));
  const linked = Object.keys(readManifest(ROOT_DIRECTORY).checkout?.devDependencies ?? {});
  const helpers = readWorkspace(TOOL_GROUPS)
    .filter(({ manifest }) => linked.includes(manifest.name ?? ""))
    .flatMap(({ folder, manifest }) =>
      Object.values(manifest.exports ?? {}).map((file) => join(folder, file as string)),
    );
  const { metafile } = await build({
    absWorkingDir: ROOT_DIRECTORY,
    entryPoints: ["vitest.config.ts", "tools/support/test-runner/run-tests.ts", ...helpers],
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
  expect(imported).toContain("tools/support/helpers/free-ports.ts");
  expect(imported.filter((file) => !globs.some((glob) => matchesGlob(file, glob)))).toEqual([]);
});
