/**
 * Runs `changeset version`, and does what that cannot do. It gives the new version to the root too, which is no member of
 * the workspace, to spans, and to the commands in the manual. It writes the summaries into the root's changelog instead of
 * one for each package.
 *
 *     pnpm tool version-packages [--keep-version]
 *
 * `--keep-version` adds the summaries to a version that has its number already, but is not yet released.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { requireCommand } from "../support/helpers/run-command.ts";
import { readManifest, readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { withAdditions, withRelease, type Changeset } from "./changelog.ts";

/** The `id` is the name of the file, without `.md`. */
type ChangesetFile = Changeset & { readonly id: string };

const { values } = parseArgs({ options: { "keep-version": { type: "boolean", default: false } } });
const current = readManifest(ROOT_DIRECTORY).version ?? "";
const record = `tools/suites/compatibility/releases/${current}`;
const isReleased = existsSync(join(ROOT_DIRECTORY, record));
if (isReleased === values["keep-version"]) {
  console.error(
    isReleased
      ? `${current} is released, so it takes no more changes. Leave out --keep-version.`
      : `If ${current} is not yet released, add to it with --keep-version. Otherwise record it first, in ${record}.`,
  );
  process.exit(1);
}
const changesets = await readChangesets();
if (changesets.every(({ releases }) => releases.length === 0)) {
  console.error("No changeset asks for a new version. Add one with: pnpm changeset");
  process.exit(1);
}
if (isReleased) await raiseVersion();
else addToCurrentVersion();

function addToCurrentVersion(): void {
  rewrite("CHANGELOG.md", (text) => withAdditions(text, current, changesets));
  for (const { id } of changesets) rmSync(join(ROOT_DIRECTORY, ".changeset", `${id}.md`));
  console.log(`The changesets are now part of ${current}. Read its section in CHANGELOG.md, and commit.`);
}

async function raiseVersion(): Promise<void> {
  await requireCommand("changeset", ["version"], { cwd: ROOT_DIRECTORY });
  // The packages are one fixed group, so any of them has the new version.
  const version = readWorkspace()[0]?.manifest.version;
  if (version === undefined) throw new Error("the workspace has no package with a version");
  rewrite("package.json", (text) => text.replace(/"version": "[^"]+"/, `"version": "${version}"`));
  const readmes = readWorkspace().map(({ folder }) => `${folder}/README.md`);
  for (const page of ["README.md", "docs/operations/install.md", "docs/operations/deploy.md", ...readmes]) {
    rewrite(page, (text) => text.replaceAll(/(?<=\baspen-|\baspen-node:)\d+\.\d+\.\d+/g, version));
  }
  rewrite("packages/client/src/tracing/scope-version.ts", (text) => text.replace(/(?<= = ")[^"]+/, version));
  rewrite("CHANGELOG.md", (text) => withRelease(text, version, changesets));
  console.log(`The root and all packages have version ${version}. Read its section in CHANGELOG.md, and commit.`);
}

async function readChangesets(): Promise<readonly ChangesetFile[]> {
  const scratch = mkdtempSync(join(tmpdir(), "aspen-changesets-"));
  try {
    const plan = join(scratch, "plan.json");
    await requireCommand("changeset", ["status", "--output", plan], { cwd: ROOT_DIRECTORY });
    return (JSON.parse(readFileSync(plan, "utf8")) as { readonly changesets: ChangesetFile[] }).changesets;
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

function rewrite(name: string, change: (text: string) => string): void {
  const path = join(ROOT_DIRECTORY, name);
  writeFileSync(path, change(readFileSync(path, "utf8")));
}
