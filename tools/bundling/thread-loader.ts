/**
 * Becomes `node-thread.js` among the chunks. It runs the parts that `thread-bundle.ts` has made, each from the compiled code
 * that an earlier start has kept.
 */
import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { cachedDataVersionTag } from "node:v8";
import { ownCacheDirectory } from "../../apps/cli/src/compile-cache.ts";
import { compileScript, isPrivate, type CompiledScript } from "./compiled-code.ts";

/** The name of the part that runs first. */
declare const FIRST_PART: string;
/** The packages that the parts import on demand. `import()` fails in compiled code, so this module does it for them. */
declare const installedImports: Readonly<Record<string, () => Promise<unknown>>>;

/** The files lack these, so that tools can trace what they require. */
const HEAD = Buffer.from("(function(module,require,importMeta,installedImports){");
const TAIL = Buffer.from("\n})");

const requireInstalled = createRequire(import.meta.url);
const codePrefix = findCodePrefix();
const parts = new Map<string, { exports: unknown }>();
const scripts: CompiledScript[] = [];

// `keepCompiledCode` in `packages/embedded/src/system/build-node.ts` calls this.
Object.assign(globalThis, { aspenKeepCompiledCode: () => scripts.forEach((script) => script.keep()) });
load(FIRST_PART);

function load(name: string): unknown {
  if (!name.startsWith("./")) return requireInstalled(name);
  let part = parts.get(name);
  if (part === undefined) {
    part = { exports: {} };
    parts.set(name, part);
    const path = join(dirname(fileURLToPath(import.meta.url)), name);
    const script = compileScript(Buffer.concat([HEAD, readFileSync(path), TAIL]), path, codePrefix);
    scripts.push(script);
    (script.run() as (...parameters: unknown[]) => void)(part, load, import.meta, installedImports);
  }
  return part.exports;
}

function findCodePrefix(): string | undefined {
  // The compiled code of other runtimes is not that of Node.js, whose version they report.
  if ("bun" in process.versions || "deno" in process.versions) return undefined;
  if (process.env["NODE_DISABLE_COMPILE_CACHE"] !== undefined) return undefined;
  try {
    const directory = ownCacheDirectory(process.env, homedir());
    if (directory === undefined || !isPrivate(statSync(directory))) return undefined;
    // Programs with different flags of V8 would keep replacing each other's code.
    const flags = cachedDataVersionTag().toString(16);
    return join(directory, `node-thread-${flags}`);
  } catch {
    // The user of a container may have no home.
    return undefined;
  }
}
