/**
 * Writes the types of a package into its `dist`, run in its folder. The native compiler takes a fraction of the time of the
 * one in tsup. `pnpm verify` checks the types.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { requireCommand } from "../workspace/run-command.ts";
import { readManifest, ROOT_DIRECTORY, SOURCE_CONDITION } from "../workspace/workspace.ts";

const files = Object.values(readManifest(".").exports ?? {}).flatMap((target) => {
  const source = typeof target === "string" ? undefined : target[SOURCE_CONDITION];
  return source === undefined ? [] : [resolve(source)];
});
const compilerOptions = {
  noEmit: false,
  noCheck: true,
  declaration: true,
  emitDeclarationOnly: true,
  rootDir: resolve("src"),
  outDir: resolve("dist"),
};
const project = "node_modules/.cache/declarations.json";
mkdirSync("node_modules/.cache", { recursive: true });
writeFileSync(project, JSON.stringify({ extends: resolve("tsconfig.json"), compilerOptions, files, include: [] }));
await requireCommand(process.execPath, [
  join(ROOT_DIRECTORY, "node_modules/@typescript/native/bin/tsc"),
  "-p",
  project,
]);
