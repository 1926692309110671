import type { Manifest } from "../support/helpers/workspace.ts";

/** The tools that build the package after `npm install git+https://…`, which installs all `devDependencies`. */
const BUILD_TOOLS = ["@types/node", "@typescript/native", "esbuild", "tsup", "typescript"];
/** The package whose build contains its `devDependencies`, so that an installation from git needs them too. */
const CONTAINS_LIBRARIES = "@aspenjs/runtime";

/**
 * Describes each problem that would break an installation of the root from git. npm knows nothing of the workspace, so
 * the root must repeat the dependencies of all packages in the same versions, and all packages must have the root's
 * version. A library that users get only inside the bundles belongs to the root's `devDependencies`, so that it is
 * installed only for the build.
 */
export function installProblems(
  root: Manifest,
  packages: readonly Manifest[],
  catalog: ReadonlyMap<string, string>,
): string[] {
  const versionOf = (name: string, version: string): string =>
    version === "catalog:" ? (catalog.get(name) ?? version) : version;
  const needed = new Map<string, string>();
  for (const manifest of packages) {
    const contained = manifest.name === CONTAINS_LIBRARIES ? manifest.devDependencies : {};
    for (const [name, version] of Object.entries({ ...manifest.dependencies, ...contained })) {
      if (!version.startsWith("workspace:")) needed.set(name, versionOf(name, version));
    }
  }
  const { dependencies = {}, devDependencies = {} } = root;
  const missing = [...needed].filter(([name, version]) => (dependencies[name] ?? devDependencies[name]) !== version);
  const surplus = Object.keys(dependencies).filter((name) => !needed.has(name));
  const tools = Object.keys(devDependencies).filter((name) => !BUILD_TOOLS.includes(name) && !needed.has(name));
  const otherVersions = packages.filter(({ version }) => version !== root.version);
  return [
    ...otherVersions.map(({ name, version }) => `version is ${root.version}, but that of ${name} is ${version}`),
    ...missing.map(
      ([name, version]) => `dependencies or devDependencies must have "${name}": "${version}", as the packages do`,
    ),
    ...surplus.map((name) => `dependencies must not have "${name}", which no package needs`),
    ...tools.map((name) => `"${name}" belongs to tools/package.json: the package is built without it`),
  ];
}

/** The versions below `catalog:` in pnpm-workspace.yaml. */
export function readCatalog(workspaceFile: string): ReadonlyMap<string, string> {
  const block = /^catalog:\n(?<lines>(?: {2}.+\n)*)/m.exec(workspaceFile)?.groups?.["lines"] ?? "";
  return new Map(
    block
      .trim()
      .split("\n")
      .map((line) => line.replaceAll('"', "").trim().split(": "))
      .map(([name = "", version = ""]) => [name, version]),
  );
}
