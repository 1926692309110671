/**
 * Writes the types of a package into its `dist`, run in its folder. The native compiler takes a fraction of the time of the
 * one in tsup. `pnpm verify` checks the types.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { requireCommand } from "../workspace/run-command.ts";
import { allEntrySources, readWorkspace, ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { copyDeclarations, ownEntrySources } from "./inlined-declarations.ts";

const target = readWorkspace().find(({ directory }) => directory === process.cwd());
if (target === undefined) throw new Error("run this in the folder of a package");
const compiled = resolve("node_modules/.cache/declarations");
const compilerOptions = {
  noEmit: false,
  noCheck: true,
  declaration: true,
  emitDeclarationOnly: true,
  rootDir: ROOT_DIRECTORY,
  outDir: compiled,
  // The compiler writes nothing for a file that it has found through `node_modules`.
  paths: Object.fromEntries(
    [...ownEntrySources(target.manifest)].map(([specifier, source]) => [specifier, [join(ROOT_DIRECTORY, source)]]),
  ),
};
const files = allEntrySources(target).map((source) => join(ROOT_DIRECTORY, source));
const project = join(compiled, "tsconfig.json");
rmSync(compiled, { recursive: true, force: true });
mkdirSync(compiled, { recursive: true });
writeFileSync(project, JSON.stringify({ extends: resolve("tsconfig.json"), compilerOptions, files, include: [] }));
await requireCommand(process.execPath, [
  join(ROOT_DIRECTORY, "node_modules/@typescript/native/bin/tsc"),
  "-p",
  project,
]);
copyDeclarations(target, compiled, resolve("dist"));
