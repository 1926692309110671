/**
 * Runs `changeset version`, and does what that cannot do. It gives the new version to the root too, which is no member of
 * the workspace, and to the commands in the manual. It writes the summaries into the root's changelog instead of one for each
 * package.
 *
 *     pnpm tool version-packages
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { requireCommand } from "../support/helpers/run-command.ts";
import { readWorkspace, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";
import { withRelease, type Changeset } from "./changelog.ts";

const changesets = await readChangesets();
if (changesets.every(({ releases }) => releases.length === 0)) {
  console.error("No changeset asks for a new version. Add one with: pnpm changeset");
  process.exit(1);
}
await requireCommand("changeset", ["version"], { cwd: ROOT_DIRECTORY });
// The packages are one fixed group, so any of them has the new version.
const version = readWorkspace()[0]?.manifest.version;
if (version === undefined) throw new Error("the workspace has no package with a version");
rewrite("package.json", (text) => text.replace(/"version": "[^"]+"/, `"version": "${version}"`));
for (const page of ["README.md", "docs/operations/install.md", "docs/operations/deploy.md"]) {
  rewrite(page, (text) => text.replaceAll(/(?<=\baspen-|\baspen-node:)\d+\.\d+\.\d+/g, version));
}
rewrite("CHANGELOG.md", (text) => withRelease(text, version, changesets));
console.log(`The root and all packages have version ${version}. Read its section in CHANGELOG.md, and commit.`);

async function readChangesets(): Promise<readonly Changeset[]> {
  const scratch = mkdtempSync(join(tmpdir(), "aspen-changesets-"));
  try {
    const plan = join(scratch, "plan.json");
    await requireCommand("changeset", ["status", "--output", plan], { cwd: ROOT_DIRECTORY });
    return (JSON.parse(readFileSync(plan, "utf8")) as { readonly changesets: Changeset[] }).changesets;
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

function rewrite(name: string, change: (text: string) => string): void {
  const path = join(ROOT_DIRECTORY, name);
  writeFileSync(path, change(readFileSync(path, "utf8")));
}
