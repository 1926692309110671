/** The single packages, packed by the commands of the installation from git, and installed with npm. */
import { globSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { amount } from "../support/helpers/amount.ts";
import { requireCommand } from "../support/helpers/run-command.ts";
import { startTrialCluster } from "../support/helpers/trial-cluster.ts";
import { entryPoints, listFiles, readManifest, readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { check, NPM_FLAGS, PROGRAM_TIMEOUT_MS, record } from "./checks.ts";
import { footprintOf, footprintProblems } from "./footprint.ts";
import { linkedFiles } from "./packed-pages.ts";
import { checkClientSize } from "./page-bundles.ts";

/**
 * For each package, the one other package of which its build may contain a copy. Any other copy comes from a missing
 * dependency, or from an inferred type that needs an annotation.
 */
const INLINED: Readonly<Record<string, string>> = { raft: "codec" };
/** The entry points that have only types. Any other that exports no value was built wrongly. */
const ONLY_TYPES = ["@aspenjs/steps"];
const LIMITS = { connect: { packagesMax: 10 }, raft: { packagesMax: 3 } };

/**
 * Returns a new project in which the packed tarballs and the packages in `others` are installed.
 * @param pack a command that writes tarballs and prints their paths
 */
async function install(fromGit: string, pack: readonly string[], others: readonly string[] = []): Promise<string> {
  const cwd = mkdtempSync(join(dirname(fromGit), "single packages "));
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  const printed = await requireCommand("npx", ["--no", "--prefix", fromGit, ...pack], { cwd });
  const tarballs = printed.match(/\S+\.tgz/g) ?? [];
  await requireCommand("npm", ["install", "--ignore-scripts", ...NPM_FLAGS, ...tarballs, ...others], { cwd });
  return cwd;
}

/** Installs one package alone, checks that the installation is as small as promised, and returns the project. */
export async function installSmall(fromGit: string, name: keyof typeof LIMITS): Promise<string> {
  const project = await install(fromGit, name === "connect" ? ["aspen-pack-connect"] : ["aspen-pack", name]);
  const footprint = footprintOf(project);
  const size = `packages: ${footprint.packages.length}, ${(footprint.bytes / 1e6).toFixed(1)} MB`;
  record(`${name} alone, ${size}`, footprintProblems(footprint, LIMITS[name]));
  await checkEntryPoints(project, name === "connect" ? "standard" : "node");
  if (name === "connect") await checkClientSize(project, "@aspenjs/connect");
  return project;
}

/** Installs all packages and their peers, checks them, and returns the project. */
export async function installAll(fromGit: string): Promise<string> {
  const names = readWorkspace().map(({ manifest }) => manifest.name ?? "");
  // The peers have the versions that the tests use, so that a new release of one does not change the verdict on a commit.
  // `pnpm test:all` installs the newest that the ranges allow.
  const others = readWorkspace().flatMap(({ manifest }) =>
    Object.entries(manifest.peerDependencies ?? {})
      .filter(([name]) => !names.includes(name))
      .map(([name, range]) => `${name}@${amount({ small: manifest.devDependencies?.[name] ?? range, large: range })}`),
  );
  const project = await install(fromGit, ["aspen-pack", ...names], others);
  for (const name of names) record(`files of ${name}`, await fileProblems(join(project, "node_modules", name)));
  await checkEntryPoints(project, "node");
  await runReleasedExamples(project);
  return project;
}

async function fileProblems(pkgDir: string): Promise<string[]> {
  const files = [...listFiles(pkgDir), ...listFiles(join(pkgDir, "dist")).map((path) => `dist/${path}`)];
  const pages = files.filter((path) => path.endsWith(".md"));
  const linked = pages.flatMap((page) => linkedFiles(page, readFileSync(join(pkgDir, page), "utf8")));
  const missing = ["README.md", "LICENSE", ...linked].filter((path) => !files.includes(path));
  const surplus = files.filter((path) => /\.test\.|^src\/|^test\/|tsconfig/.test(path));
  const inlined = globSync("dist/inlined/@aspenjs/*", { cwd: pkgDir });
  if (!pkgDir.endsWith("connect")) {
    surplus.push(...inlined.filter((path) => basename(path) !== INLINED[basename(pkgDir)]));
  }
  const scripts = files.filter((path) => /\.c?js$/.test(path));
  const hooked = scripts.filter((path) => readFileSync(join(pkgDir, path), "utf8").includes("aspenFaultPoint?.("));
  const { messages, pkg } = await publint({ pkgDir, pack: false, strict: true, level: "error" });
  return [
    ...missing.map((path) => `${path} is not in the tarball`),
    ...surplus.map((path) => `${path} must not be in the tarball`),
    ...hooked.map((path) => `${path} still calls a fault point of the simulation`),
    ...messages.map((message) => formatMessage(message, pkg, { color: false }) ?? message.code),
  ];
}

/**
 * Imports each entry point, and type-checks it as a user would who has no `skipLibCheck` and no further types.
 * @param environment whether the types of Node.js are available, or only those that come with the compiler
 */
async function checkEntryPoints(project: string, environment: "node" | "standard"): Promise<void> {
  const folders = globSync("node_modules/@aspenjs/*", { cwd: project });
  const imported = folders.flatMap((folder) => entryPoints(readManifest(join(project, folder))));
  // Each entry gets a name, because a bare `import "…"` would compile even if the entry had no types.
  const lines = imported.map((name, position) => `export * as entry${position} from "${name}";\n`);
  writeFileSync(join(project, "types.mts"), lines.join(""));
  const nodeTypes = ["--types", "node", "--typeRoots", join(ROOT_DIRECTORY, "node_modules/@types")];
  const flags = ["--strict", "--noEmit", "--module", "nodenext", ...(environment === "node" ? nodeTypes : [])];
  const title = imported.length === 1 ? imported[0] : `${imported.length} entry points`;
  await check(`types of ${title}`, "tsc", [...flags, "types.mts"], { cwd: project });
  const code = `for (const name of ${JSON.stringify(imported)}) {
    const isEmpty = Object.keys(await import(name)).length === 0;
    if (isEmpty && !${JSON.stringify(ONLY_TYPES)}.includes(name)) throw new Error(name + " exports nothing");
  }`;
  await check(`import ${title}`, "node", ["--input-type=module", "--eval", code], { cwd: project });
}

/** Runs the unchanged README examples of the last release against the current packages. */
async function runReleasedExamples(project: string): Promise<void> {
  const releases = join(ROOT_DIRECTORY, "tools/suites/compatibility/releases");
  const files = globSync("*/examples/*.txt", { cwd: releases }).sort();
  if (files.length === 0) throw new Error(`${releases} has no examples`);
  const cluster = await startTrialCluster([join(project, "node_modules/.bin/aspen")], join(project, "cluster"), 1);
  try {
    for (const file of files) {
      const cwd = join(project, file.replaceAll("/", "-"));
      mkdirSync(cwd);
      writeFileSync(join(cwd, "example.ts"), readFileSync(join(releases, file)));
      const options = { cwd, env: { ASPEN_TICKET: cluster.ticket }, timeoutMs: PROGRAM_TIMEOUT_MS };
      await check(`example ${file}`, "node", ["example.ts"], options);
    }
  } finally {
    await cluster.stop();
  }
}
