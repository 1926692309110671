/** The installation from git offers each package below the name `aspen`. */
const MAIN_ENTRY = "@aspenjs/embedded";

/** `aspen/client` for `@aspenjs/client`. */
export function installedName(entryPoint: string): string {
  return entryPoint === MAIN_ENTRY ? "aspen" : entryPoint.replace(/^@aspenjs\//, "aspen/");
}
