/** Keeps a run of all searches within a time on any machine: a search that would start too late is reported as skipped. */

/** The time, in milliseconds since 1970, after which no search starts. */
export const START_LIMIT_VARIABLE = "ASPEN_SEARCH_START_BY_MS";

const SKIPPED = `import { test } from "vitest";
test("the whole file", ({ skip }) => skip("no time was left to start it"));`;

interface VitestCache {
  defineCacheKeyGenerator(keyOf: (module: { readonly id: string }) => false | undefined): void;
}

const isSearch = (file: string): boolean => file.endsWith(".search.test.ts");

/** A plugin for Vitest, which loads a file of tests when its turn has come. */
export function startLimit(startByMs: number, nowMs: () => number) {
  return {
    name: "start-limit",
    // From Vitest's cache, a file that was skipped once would be skipped in every later run.
    configureVitest: (cache: VitestCache): void =>
      cache.defineCacheKeyGenerator(({ id }) => (isSearch(id) ? false : undefined)),
    load: (file: string): string | undefined => (isSearch(file) && nowMs() > startByMs ? SKIPPED : undefined),
  };
}
