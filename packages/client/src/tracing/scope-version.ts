/**
 * The release of Aspen, which spans show as the version of their instrumentation scope. `pnpm tool version-packages`
 * updates it. An import of package.json would put that whole file into the bundles of pages.
 */
export const SCOPE_VERSION = "0.9.0";
