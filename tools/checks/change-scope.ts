/** What `pnpm check` looks at. All paths are relative to the root. */
export interface ChangeScope {
  /** The changed packages and apps, which Turbo lints and tests. */
  readonly packages: readonly string[];
  /** The paths to lint besides those packages. */
  readonly otherPaths: readonly string[];
  /** The changed folders of `tools`, each with a slash at its end. */
  readonly toolFolders: readonly string[];
}

/** A change to one of these files or folders can make any other file break a rule. */
const RULES = [
  ".oxfmtrc.json",
  ".oxlintrc.json",
  ".dependency-cruiser.mjs",
  "tools/checks/client-layers.mjs",
  "tools/checks/cluster-layers.mjs",
  "tools/checks/lint-plugin.ts",
  "tools/checks/lint-rules/",
  "tsconfig.base.json",
];
/** A longer list of paths may not fit into a command line on Windows. */
const PATHS_MAX = 200;

export function scopeOf(changedFiles: readonly string[], packageFolders: readonly string[]): ChangeScope {
  const packages = packageFolders.filter((folder) => changedFiles.some((file) => file.startsWith(`${folder}/`)));
  const others = changedFiles.filter((file) => !packages.some((folder) => file.startsWith(`${folder}/`)));
  const toolFolders = others.flatMap((file) => /^tools\/((docs|suites|support)\/)?[^/]+\//.exec(file)?.[0] ?? []);
  const isWhole = others.length > PATHS_MAX || others.some((file) => RULES.some((rule) => file.startsWith(rule)));
  return { packages, otherPaths: isWhole ? ["."] : others, toolFolders: [...new Set(toolFolders)] };
}
