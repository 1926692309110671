/** The folders `dist/chunks` and `dist/exports` of the package `aspen`, which `build-aspen.ts` explains. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { bundleLibrary } from "./bundling/library-bundle.ts";
import { LIGHT_CLIENT_FOLDER } from "./bundling/light-client.ts";
import { reexportOf } from "./bundling/reexport.ts";
import { entryPoints, entrySources, readWorkspace } from "../support/helpers/workspace.ts";

/** The entry points whose types occur in the signatures of other packages. */
const SHARED_TYPES = ["runtime", "ports", "kv", "store-kit", "protocol"];

const packages = readWorkspace();
/** The packages of which the chunks are made. */
export const LIBRARIES = packages.filter(
  ({ folder }) => folder.startsWith("packages/") && folder !== LIGHT_CLIENT_FOLDER,
);
const chunkSources = new Map(LIBRARIES.flatMap((source) => [...entrySources(source)]));
const offered = packages.flatMap(({ manifest }) => entryPoints(manifest).map((name) => name.slice("@aspenjs/".length)));

/** @param output the folder `dist` of `aspen`. The libraries must be built. */
export function buildChunks(output: string): Promise<void> {
  const entries = Object.fromEntries([...chunkSources].map(([entryPoint, source]) => [chunkOf(entryPoint), source]));
  return bundleLibrary(entries, join(output, "chunks"));
}

/** @param output the folder `dist` of `aspen` */
export function offerEntryPoints(output: string): void {
  for (const name of offered) offer(output, name, `@aspenjs/${name}`);
  offer(output, "index", "@aspenjs/embedded");
}

function chunkOf(entryPoint: string): string {
  return entryPoint.replace("@aspenjs", "aspen").replaceAll("/", ".");
}

function offer(output: string, name: string, entryPoint: string): void {
  const path = join(output, "exports", name);
  const source = chunkSources.get(entryPoint);
  const reexport = (from: string): string => reexportOf(source, from);
  const code = reexport(entryPoint);
  const dist = "../".repeat(name.split("/").length);
  const chunk = `${dist}chunks/${chunkOf(entryPoint)}`;
  const isChunk = source !== undefined;
  write(`${path}.js`, code);
  write(`${path}.mjs`, isChunk ? reexport(`${chunk}.js`) : code);
  write(`${path}.cjs`, `module.exports = require("${isChunk ? `${chunk}.cjs` : entryPoint}");\n`);
  // The compiler's default libraries lack `AsyncDisposable`, and a web project has no `@types/node` to add it.
  const library = `/// <reference lib="esnext.disposable" />\n`;
  // To write an inferred type into a user's declarations, the compiler must have loaded an entry point that exports it.
  const related = offered.filter((other) => SHARED_TYPES.includes(other) || name.startsWith(`${other}/`));
  const head = (extension: string): string =>
    library + related.map((other) => `import type {} from "${dist}exports/${other}.${extension}";\n`).join("");
  write(`${path}.d.ts`, head("js") + code);
  // Only some settings of a user's compiler refuse this import of an ES module, so the error cannot be marked as expected.
  write(`${path}.d.cts`, `${head("cjs")}// @ts-ignore: both formats have the types of the ES module.\n${code}`);
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
