import type { Metafile } from "esbuild";

/**
 * Returns the `first` outputs and all that they import, directly or not. esbuild can write more than these, because it
 * also makes an output for an `import()` in code that it has dropped.
 */
export function reachedOutputs({ outputs }: Metafile, first: readonly string[]): Metafile["outputs"] {
  const reached = new Set(first);
  for (const output of reached) for (const { path } of outputs[output]?.imports ?? []) reached.add(path);
  return Object.fromEntries(Object.entries(outputs).filter(([path]) => reached.has(path)));
}
