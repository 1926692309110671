import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";

/**
 * The code of a module that offers all that another one does. `export *` alone leaves out a default export.
 * @param file the other module's source or build, relative to the root; `undefined` if it has no default export
 */
export function reexportOf(file: string | undefined, specifier: string): string {
  const hasDefault = file !== undefined && /\w as default\b/.test(readFileSync(join(ROOT_DIRECTORY, file), "utf8"));
  const from = JSON.stringify(specifier);
  return `export * from ${from};\n${hasDefault ? `export { default } from ${from};\n` : ""}`;
}
