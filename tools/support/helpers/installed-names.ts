/** The package that an installation from git offers as plain `aspen`. The others become `aspen/NAME`. */
const MAIN_ENTRY = "@aspenjs/embedded";

/** `aspen/client` for `@aspenjs/client`. */
export function installedName(entryPoint: string): string {
  return entryPoint === MAIN_ENTRY ? "aspen" : entryPoint.replace(/^@aspenjs\//, "aspen/");
}
