import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listFiles, type WorkspacePackage } from "../../support/helpers/workspace.ts";
import { namedImports } from "./imports.ts";
import { reportText } from "./report-text.ts";
import { isInternal, publicNames, type Entry } from "./surface.ts";

export interface Surface {
  readonly root: string;
  readonly packages: readonly WorkspacePackage[];
  readonly entries: readonly Entry[];
}

const REPORT_FILE = "api-report.md";
const SEARCHED_FOLDERS = ["apps", "docs", "packages", "tools"];

export function writeReports(surface: Surface): void {
  for (const { path, text } of reports(surface)) writeFileSync(join(surface.root, path), text);
}

/** What is wrong with the reports, the doc comments and the imports, in words. */
export function surfaceProblems(surface: Surface): string[] {
  const { root, entries } = surface;
  const read = (path: string): string => readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n");
  const outdated = reports(surface).filter(({ path, text }) => !existsSync(join(root, path)) || read(path) !== text);
  const files = SEARCHED_FOLDERS.flatMap((folder) => listFiles(join(root, folder)).map((path) => `${folder}/${path}`));
  const pages = ["README.md", ...files].filter((path) => path.endsWith(".md"));
  return [
    ...outdated.map(({ path }) => `${path} is outdated: run pnpm tool api-report, and review the difference`),
    ...entries.flatMap(undocumentedNames),
    ...pages.flatMap((path) => importProblems(path, read(path), entries)),
  ];
}

function reports({ packages, entries }: Surface): { readonly path: string; readonly text: string }[] {
  return packages
    .filter(({ folder }) => entries.some((entry) => entry.folder === folder))
    .map(({ folder, manifest }) => ({
      path: `${folder}/${REPORT_FILE}`,
      text: reportText(manifest.name ?? folder, folder, entries),
    }));
}

function undocumentedNames(entry: Entry): string[] {
  return publicNames(entry)
    .filter(({ declared }) => !declared.isDocumented)
    .map(({ name }) => `${entry.specifier}: ${name} is public and has no doc comment`);
}

function importProblems(path: string, text: string, entries: readonly Entry[]): string[] {
  return namedImports(text).flatMap(({ specifier, name }) => {
    const entry = importedEntry(specifier, entries);
    const isHidden = entry !== undefined && isInternal(entry) && !isReadmeOfInternalPackage(path, entry, entries);
    return isHidden ? [`${path} shows users ${name} of ${entry.specifier}`] : [];
  });
}

function importedEntry(specifier: string, entries: readonly Entry[]): Entry | undefined {
  // An installation from git is imported as `aspen` or `aspen/NAME`, which map to the scoped packages.
  const scoped = specifier === "aspen" ? "@aspenjs/embedded" : specifier.replace(/^aspen\//, "@aspenjs/");
  return entries.find((entry) => entry.specifier === scoped);
}

/**
 * Whether this is the README of a package without public names, which is for contributors and may show internal ones.
 */
function isReadmeOfInternalPackage(path: string, { folder }: Entry, entries: readonly Entry[]): boolean {
  const own = entries.filter((entry) => entry.folder === folder);
  return path === `${folder}/README.md` && own.flatMap(publicNames).length === 0;
}
