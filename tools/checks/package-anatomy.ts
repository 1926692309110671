import { tierOf } from "../support/test-runner/tiers.ts";
import { readmeExample, readmeInstallation } from "../support/helpers/readme-example.ts";
import { BROWSER_CONDITION, SOURCE_CONDITION, type ExportsMap, type Manifest } from "../support/helpers/workspace.ts";

/** The files and manifest of one package, read by the caller so that the rules below stay pure. */
export interface PackageView {
  /** `packages/ports`. */
  readonly folder: string;
  readonly manifest: Manifest;
  /** Every file of the package, relative to it. */
  readonly files: readonly string[];
  readonly readme: string | undefined;
  /** Text of every `index.ts`, `browser.ts`, `internal.ts` and `common-names.ts` under `src`, by path. */
  readonly indexes: Readonly<Record<string, string>>;
}

/** Values that the root states once for all packages. */
export interface CommonRules {
  readonly license: string;
  readonly nodeRange: string;
  /** The address of the repository. While the root names none, no package may name one. */
  readonly repositoryUrl?: string | undefined;
}

const VAGUE_NAMES = /(^|\/)(utils?|helpers?|common|shared|misc)(\/|\.|$)/;
const PREPACK = "node ../../tools/packaging/refuse-packing.mjs";
const LIBRARY_HEADINGS = ["## Install", "## Entry points", "## Dependencies"];

/** Describes each required part that this package lacks. The list is empty if the package is well formed. */
export function anatomyProblems(view: PackageView, rules: CommonRules): string[] {
  return [
    ...manifestProblems(view, rules),
    ...(view.folder.startsWith("apps/") ? [] : exportsProblems(view)),
    ...readmeProblems(view),
    ...fileProblems(view),
  ];
}

function manifestProblems({ folder, manifest, files }: PackageView, rules: CommonRules): string[] {
  const shortName = folder.slice(folder.indexOf("/") + 1);
  const problems: string[] = [];
  const demand = (isMet: boolean, problem: string): void => {
    if (!isMet) problems.push(`package.json: ${problem}`);
  };
  if (folder.startsWith("packages/")) {
    demand(manifest.name === `@aspenjs/${shortName}`, `name must be @aspenjs/${shortName}`);
    demand(manifest.sideEffects === false, "sideEffects must be false");
  }
  demand(manifest.type === "module", 'type must be "module"');
  demand(manifest.license === rules.license, `license must be ${rules.license}`);
  demand(manifest.engines?.["node"] === rules.nodeRange, `engines.node must be ${rules.nodeRange}`);
  if (manifest.private === true) return problems;
  demand((manifest.description ?? "").length >= 20, "description must say in a line what the package is for");
  const { repository, scripts = {} } = manifest;
  demand(repository?.url === rules.repositoryUrl, "repository.url must be the same as in the root's package.json");
  demand(repository === undefined || repository.directory === folder, `repository.directory must be ${folder}`);
  demand(scripts["test"] !== undefined, "scripts.test is missing, so Turbo would leave out the package's tests");
  demand(scripts["lint"] !== undefined, "scripts.lint is missing, so pnpm check would not lint the package");
  demand(scripts["prepack"] === PREPACK, `scripts.prepack must be "${PREPACK}", or its tarball could be empty`);
  const hasUnitTest = files.some((path) => path.endsWith(".test.ts") && tierOf(path) === "unit");
  demand(hasUnitTest, "scripts.test would fail, because the package has no unit test");
  demand(manifest.files?.includes("dist") === true, "files must list dist");
  return problems;
}

/** Checks that each entry of `exports` resolves to a source file in the workspace. */
function exportsProblems({ manifest, files }: PackageView): string[] {
  const exports = manifest.exports ?? {};
  const problems: string[] = [];
  if (exports["./package.json"] === undefined) problems.push("package.json: exports must offer ./package.json");
  for (const [subpath, target] of Object.entries(exports)) {
    if (typeof target !== "string") problems.push(...conditionProblems(`exports["${subpath}"]`, target, files));
  }
  return problems;
}

/** Checks the order of export conditions. The first match wins, so `browser` comes first, and then the source. */
function conditionProblems(name: string, target: ExportsMap, files: readonly string[]): string[] {
  const { [BROWSER_CONDITION]: forPages, ...others } = target;
  if (forPages !== undefined) {
    if (typeof forPages === "string" || Object.keys(target)[0] !== BROWSER_CONDITION) {
      return [`package.json: ${name} must have ${BROWSER_CONDITION} first, with conditions of its own`];
    }
    const inner = conditionProblems(`${name}.${BROWSER_CONDITION}`, forPages, files);
    return [...inner, ...conditionProblems(name, others, files)];
  }
  const source = target[SOURCE_CONDITION];
  if (typeof source !== "string" || Object.keys(target)[0] !== SOURCE_CONDITION) {
    return [`package.json: ${name} must start with the condition ${SOURCE_CONDITION}`];
  }
  return files.includes(source.slice(2)) ? [] : [`package.json: ${name} names ${source}, which is not there`];
}

function readmeProblems({ folder, manifest, readme }: PackageView): string[] {
  if (readme === undefined) return ["README.md is missing"];
  const problems: string[] = [];
  if (!readme.startsWith("# ")) problems.push("README.md must start with a title");
  if (!readmeInstallation(readme).includes(manifest.name ?? "")) {
    problems.push(`README.md needs a sh block with "npm install ${manifest.name}"`);
  }
  if (!folder.startsWith("packages/")) return problems;
  const missing = LIBRARY_HEADINGS.filter((heading) => !readme.split(/\r?\n/).includes(heading));
  problems.push(...missing.map((heading) => `README.md needs the heading "${heading}"`));
  if (readmeExample(readme) === undefined) problems.push("README.md needs a ```ts block that runs");
  return problems;
}

function fileProblems({ files, indexes }: PackageView): string[] {
  const vague = files
    .filter((path) => VAGUE_NAMES.test(path))
    .map((path) => `${path}: a file or folder is named after its noun`);
  const busy = Object.entries(indexes)
    .filter(([, text]) => !isNamedExportsOnly(text))
    .map(([path]) => `${path}: an index holds a doc block and named re-exports, nothing else`);
  return [...vague, ...busy, ...(files.includes("tsconfig.json") ? [] : ["tsconfig.json is missing"])];
}

/**
 * Whether the text has only comments and `export { … } from "…"`, with or without `type`. `export *` is allowed from a
 * few modules that keep the same rule: `common-names.ts`, and the entries of the client and of coordination.
 */
export function isNamedExportsOnly(text: string): boolean {
  const code = text.replaceAll(/\/\*[\s\S]*?\*\//g, "").replaceAll(/\/\/.*$/gm, "");
  return (
    code
      .replaceAll(
        /export (type )?(\{[^}]*\}|\* as \w+) from "[^"]+";|export (type )?\* from "(\.\/common-names\.ts|@aspenjs\/(client\/libp2p|coordination))";/g,
        "",
      )
      .trim() === ""
  );
}
