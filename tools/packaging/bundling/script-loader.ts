/**
 * Becomes the body of the function that `script-text.ts` makes of a script. It unpacks and runs the parts of the script
 * when they are required, and finds the packages that are not among them. In the thread of a node, each part starts
 * from the compiled code that an earlier start has kept.
 */
import { statSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { inflateRawSync } from "node:zlib";
import { ownCacheDirectory } from "../../../apps/cli/src/compile-cache.ts";
import { compileScript, isPrivate, type CompiledScript } from "./compiled-code.ts";

/** The argument of the function: the file from which packages are looked for. */
declare const hostFile: string;
/** Each part by its name, compressed and in Base64, with its length when it is unpacked. */
declare const packedParts: Readonly<Record<string, readonly [text: string, byteLength: number]>>;
/** The name of the part that runs first. */
declare const FIRST_PART: string;
declare const KEEPS_COMPILED_CODE: boolean;

const requireFromHost = createRequire(hostFile);
const codePrefix = KEEPS_COMPILED_CODE ? findCodePrefix() : undefined;
const parts = new Map<string, { exports: unknown }>();
const scripts: CompiledScript[] = [];

// `hostFile` in `packages/runtime/src/fs/scripts.ts` reads this for the scripts which this one starts.
Object.assign(globalThis, { aspenHostFile: hostFile });
if (KEEPS_COMPILED_CODE) {
  // `keepCompiledCode` in `packages/embedded/src/system/apply-settings.ts` calls this.
  Object.assign(globalThis, { aspenKeepCompiledCode: () => scripts.forEach((script) => script.keep()) });
}
load(FIRST_PART);

function load(name: string): unknown {
  const packed = packedParts[name];
  if (packed === undefined) return requireInstalled(name);
  let part = parts.get(name);
  if (part === undefined) {
    part = { exports: {} };
    parts.set(name, part);
    const [text, byteLength] = packed;
    // With one more byte than it needs, zlib fills a single buffer.
    const source = inflateRawSync(Buffer.from(text, "base64"), { chunkSize: Math.max(byteLength + 1, 64) });
    // Stacks show this name. It has no path, so that a deploy into a new folder can use the compiled code of the last one.
    const script = compileScript(source, `aspen[${name.slice("./".length)}]`, codePrefix);
    scripts.push(script);
    (script.run() as (...parameters: unknown[]) => void)(part, load, importInstalled);
  }
  return part.exports;
}

function requireInstalled(name: string): unknown {
  try {
    return requireFromHost(name);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw cause;
    const remedy = `install it in ${dirname(hostFile)} or a folder above, because a bundle cannot contain native code`;
    const error = new Error(`the package ${name} cannot be loaded: ${remedy}`, { cause });
    throw Object.assign(error, { code: "MODULE_NOT_FOUND" });
  }
}

/**
 * `import()` fails in code that `node:vm` has compiled, and in evaluated code it looks from the working directory. A
 * module does neither.
 */
function importInstalled(name: string): Promise<unknown> {
  const importer = new Module(hostFile) as Module & { _compile(code: string, file: string): void };
  importer._compile("module.exports = (name) => import(name);", join(dirname(hostFile), "aspen-import.cjs"));
  return (importer.exports as typeof importInstalled)(name);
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
