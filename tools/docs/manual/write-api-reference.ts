/**
 * Writes the API reference of all public entry points to `docs/api`, with TypeDoc. It fails on any warning, and if a
 * public name has no page.
 *
 *     pnpm docs:api
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Application, TSConfigReader, type ProjectReflection } from "typedoc";
import { FOR_BROWSERS, publicNames, readEntries } from "../../checks/api-report/surface.ts";
import { installedName } from "../../support/helpers/installed-names.ts";
import { readWorkspace, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";

/** The output folder inside the site, which `pnpm docs:site` passes as an argument. */
const FOLDER_IN_SITE = process.argv[2];
const OUTPUT = FOLDER_IN_SITE ?? join(ROOT_DIRECTORY, "docs/api");

// A name is described in the first entry that exports it, so `aspen` comes first.
const entries = (await readEntries(ROOT_DIRECTORY, readWorkspace()))
  .filter((entry) => publicNames(entry).length > 0 && !entry.specifier.endsWith(FOR_BROWSERS))
  .map((entry) => ({ ...entry, name: installedName(entry.specifier), file: join(ROOT_DIRECTORY, entry.source) }))
  .toSorted((left, right) => left.name.localeCompare(right.name, "en"));

const scratch = mkdtempSync(join(tmpdir(), "aspen-reference-"));
try {
  const application = await createApplication();
  const project = await application.convert();
  if (project === undefined) throw new Error("TypeDoc cannot read the sources");
  application.validate(project);
  for (const name of namesWithoutPage(project)) application.logger.error(`${name} has no page`);
  await application.generateDocs(project, OUTPUT);
  process.exitCode = application.logger.hasErrors() || application.logger.hasWarnings() ? 1 : 0;
} finally {
  rmSync(scratch, { recursive: true });
}

async function createApplication(): Promise<Application> {
  const files = entries.map(writePublicModule);
  const compilerOptions = { typeRoots: [join(ROOT_DIRECTORY, "node_modules/@types")] };
  const tsconfig = join(scratch, "tsconfig.json");
  writeFileSync(
    tsconfig,
    JSON.stringify({ extends: join(ROOT_DIRECTORY, "tsconfig.base.json"), compilerOptions, files }),
  );
  const options = {
    name: "Aspen",
    entryPoints: files,
    tsconfig,
    readme: "none",
    disableSources: true,
    excludeInternal: true,
    navigationLinks: FOLDER_IN_SITE === undefined ? {} : { Manual: "/" },
    // The sources are not type-checked again, because `pnpm verify` does that with a faster compiler.
    skipErrorChecking: true,
    // Types that a public signature names without exporting them get a page too.
    plugin: ["typedoc-plugin-missing-exports"],
    excludeExternals: true,
    externalPattern: ["**/node_modules/**"],
  };
  return Application.bootstrapWithPlugins(options, [new TSConfigReader()]);
}

/** Writes a module with an entry's description and names, so that TypeDoc lists it under its installed name. */
function writePublicModule(entry: (typeof entries)[number], position: number): string {
  const description = /^\/\*\*(.*?)@packageDocumentation/s.exec(readFileSync(entry.file, "utf8"))?.[1] ?? "";
  const names = publicNames(entry).map(({ name }) => name);
  const file = join(scratch, `entry-${String(position).padStart(3, "0")}.mts`);
  const exports = `export { ${names.join(", ")} } from ${JSON.stringify(entry.file)};`;
  writeFileSync(file, `/**${description} @module ${entry.name}\n */\n${exports}\n`);
  return file;
}

function namesWithoutPage(project: ProjectReflection): string[] {
  return entries.flatMap((entry) =>
    publicNames(entry)
      .filter(({ name }) => project.getChildByName([entry.name, name]) === undefined)
      .map(({ name }) => `${name} of ${entry.name}`),
  );
}
