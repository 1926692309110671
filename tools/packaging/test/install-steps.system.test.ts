/** The manual's commands on a tiny repository that is packed like Aspen. `installations.long.test.ts` has the real package. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { NPM_VERSIONS } from "../../suites/help-examples/src/pinned-npm.ts";
import { runCommand, type CommandOutcome } from "../../support/helpers/run-command.ts";
import { readManifest, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { commitFolder } from "../git-installation.ts";
import { blockOf, readmeSteps, userEnvironment, withRepository } from "../user-shell.ts";

const BUILD = `require("node:fs").writeFileSync("dist/exports/index.mjs", "export const open = 'built';");`;
const PROGRAM = `import { open } from "aspen"; console.log(open);`;

const scratch = mkdtempSync(join(tmpdir(), "aspen-steps-"));
const repository = join(scratch, "repository");
afterAll(() => rmSync(scratch, { recursive: true }));

beforeAll(async () => {
  const { name, version, files, exports, scripts = {} } = readManifest(ROOT_DIRECTORY);
  mkdirSync(repository);
  for (const file of [".gitignore", "dist/exports", "tools/packaging/refuse-packing.mjs"]) {
    cpSync(join(ROOT_DIRECTORY, file), join(repository, file), { recursive: true });
  }
  const manifest = {
    name,
    version,
    files,
    exports,
    scripts: { prepack: scripts["prepack"], prepare: "node build.cjs" },
  };
  writeFileSync(join(repository, "package.json"), JSON.stringify(manifest));
  writeFileSync(join(repository, "build.cjs"), BUILD);
  await commitFolder(repository);
});

describe.each(NPM_VERSIONS)("npm %i", (npm) => {
  const env = userEnvironment(scratch, { npm });
  const inNewProject = (commands: string): Promise<CommandOutcome> => {
    const cwd = mkdtempSync(join(scratch, "project "));
    writeFileSync(join(cwd, "package.json"), "{}");
    writeFileSync(join(cwd, "main.mjs"), PROGRAM);
    return runCommand("sh", ["-ec", commands], { cwd, env });
  };

  test.each([
    ["README's steps", readmeSteps(repository)],
    [
      "steps for a git dependency",
      withRepository(blockOf("docs/operations/install.md", "sh", "allow-git=root"), repository),
    ],
  ])("the %s install a built package", async (_name, steps) => {
    const outcome = await inNewProject(`${steps}\nnode main.mjs`);
    expect(outcome).toMatchObject({ exitCode: 0, output: expect.stringMatching(/^built\n$/m) });
  });

  test("a package whose build was skipped says so to import and to require", async () => {
    const steps = `export npm_config_ignore_scripts=true\n${readmeSteps(repository)}`;
    const { output } = await inNewProject(
      `${steps}\nnode main.mjs || node --no-experimental-require-module -e 'require("aspen")'`,
    );
    expect(output.match(/^Error.*Aspen was installed without its build/gm)).toHaveLength(2);
  });

  test.each([
    [".", "npm pack --allow-git=all git+file:"],
    ["packages/raft", "pack-package @aspenjs/raft"],
  ])("npm pack refuses the folder %s of a clone, and says what to do", async (folder, advice) => {
    const out = mkdtempSync(join(scratch, "packed-"));
    const outcome = await runCommand("npm", ["pack", "--pack-destination", out], {
      cwd: join(ROOT_DIRECTORY, folder),
      env,
    });
    expect(outcome).toMatchObject({ exitCode: 1, output: expect.stringContaining(advice) });
    expect(readdirSync(out)).toEqual([]);
  });
});
