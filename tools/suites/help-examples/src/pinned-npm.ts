import { join } from "node:path";

/** The major versions of npm with which every documented installation must work. */
export const NPM_VERSIONS = [11, 12] as const;
export type NpmVersion = (typeof NPM_VERSIONS)[number];

/** The script of the program `npm` or `npx` in a pinned version. */
export function pinnedNpm(version: NpmVersion, program: "npm" | "npx"): string {
  return join(import.meta.dirname, `../node_modules/npm-${version}/bin/${program}-cli.js`);
}
