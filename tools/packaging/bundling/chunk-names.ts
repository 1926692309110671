/**
 * Names the chunks of a bundle after their content, so that a stack trace shows `raft-core.js` where esbuild would
 * write `chunk-ALUTZPC3.js`. Source maps would say more, but would make the installation much larger.
 */
import { parse } from "node:path";
import type { Metafile } from "esbuild";

type Inputs = Metafile["outputs"][string]["inputs"];

const HASH_SUFFIX = /-[A-Z\d]{8}$/;
/** Captures the package and the first folder or file below its `dist` or `src`. */
const OWN_MODULE = /(?:^|:)(?:packages|apps)\/([^/]+)\/(?:dist|src)\/([^/.]+)/;
/** Captures the name of the innermost package, with its scope. */
const LIBRARY_MODULE = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/;

/**
 * Maps the name of each output to its new name, both without the extension. An entry point keeps its name. Where chunks
 * would share a name, the largest gets it, and the others get a number too.
 * @param mainPackage a package that shares its chunk with many others, and that this chunk is named after all the same
 */
export function chunkNames(outputs: Metafile["outputs"], mainPackage?: string): ReadonlyMap<string, string> {
  const chunks = Object.entries(outputs)
    .map(([path, { bytes, inputs }]) => ({ name: parse(path).name, bytes, inputs }))
    .toSorted((left, right) => right.bytes - left.bytes);
  const names = new Map(chunks.filter(({ name }) => !HASH_SUFFIX.test(name)).map(({ name }) => [name, name]));
  const taken = new Set(names.values());
  const [main] = chunks.toSorted(
    (left, right) => bytesOf(right.inputs, mainPackage) - bytesOf(left.inputs, mainPackage),
  );
  for (const { name, inputs } of chunks) {
    if (names.has(name)) continue;
    const origin = (name === main?.name ? mainPackage : undefined) ?? largestOrigin(inputs);
    const stem = origin ?? name.replace(HASH_SUFFIX, "").toLowerCase();
    let unique = stem;
    for (let number = 2; taken.has(unique); number += 1) unique = `${stem}-${number}`;
    taken.add(unique);
    names.set(name, unique);
  }
  return names;
}

/** Makes the imports of other chunks in this code use their new names, with the given extension. */
export function withChunkNames(code: string, names: ReadonlyMap<string, string>, extension: "js" | "cjs"): string {
  return code.replaceAll(/"\.\/([\w.-]+)\.c?js"/g, (whole, name: string) =>
    names.has(name) ? `"./${names.get(name)}.${extension}"` : whole,
  );
}

function bytesOf(inputs: Inputs, packageName: string | undefined): number {
  return Object.entries(inputs)
    .filter(([path]) => OWN_MODULE.exec(path)?.[1] === packageName)
    .reduce((sum, [, { bytesInOutput }]) => sum + bytesInOutput, 0);
}

/** Returns the folder or library that contributes the most bytes, or `undefined` for a chunk that only re-exports. */
function largestOrigin(inputs: Inputs): string | undefined {
  const bytesByOrigin = new Map<string, number>();
  for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
    const origin = originOf(path);
    if (origin === undefined || bytesInOutput === 0) continue;
    bytesByOrigin.set(origin, (bytesByOrigin.get(origin) ?? 0) + bytesInOutput);
  }
  return [...bytesByOrigin].toSorted(([, left], [, right]) => right - left)[0]?.[0];
}

/** The parts are joined with hyphens, because some frameworks give names such as `*.client.js` a meaning. */
function originOf(path: string): string | undefined {
  const match = LIBRARY_MODULE.exec(path) ?? OWN_MODULE.exec(path);
  return match?.slice(1).join("-").replace("@", "").replaceAll(/[/.]/g, "-").toLowerCase();
}
