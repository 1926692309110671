/**
 * Runs one tour of the installed package on each supported line of Node.js, under Wine, and on arm64 under qemu.
 * It needs Linux 6.7 or newer on x64, with apt, `ip` and user namespaces, and fails elsewhere.
 * The first run fills `~/.cache/aspen-platforms`.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { requireCommand } from "../../../support/helpers/run-command.ts";
import { readManifest, ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { NPM_FLAGS } from "../../checks.ts";
import { commitCurrentFiles } from "../../git-installation.ts";
import { EMBEDDED_TOUR, tourCode } from "../../runtimes.ts";
import { blockOf, readmeSteps, userEnvironment } from "../../user-shell.ts";
import { downloadNode } from "./downloads.ts";
import { nodeUnderQemu, nodeUnderWine } from "./emulators.ts";

/** The oldest and the newest release of each supported line. Raise the newest ones before a release of Aspen. */
const NODE_VERSIONS = ["26.0.0", "26.15.1"];
const EMULATED_VERSION = "26.15.0";
const EMULATED = [
  { name: "Windows under Wine", os: "win32", cpu: "x64", prepareNode: nodeUnderWine },
  { name: "arm64 under qemu", os: "linux", cpu: "arm64", prepareNode: nodeUnderQemu },
];

/** In these namespaces all ports are free, no other host can be reached, and every process ends with the tour. */
const NAMESPACES = ["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const PEERS = [7601, 7602, 7603].map((port) => `--peer=127.0.0.1:${port}`);
const COMMAND_MS_MAX = 900_000;
const { version: aspenVersion, engines } = readManifest(ROOT_DIRECTORY);

const scratch = mkdtempSync(join(tmpdir(), "aspen-platforms-"));
const repository = join(scratch, "repository");
/** A project with the tarball of `aspen`. The emulated platforms install that, because a build would take them too long. */
let packedProject = process.env["ASPEN_HOSTS_PROJECT"];

beforeAll(async () => {
  if (process.platform !== "linux" || process.arch !== "x64") throw new Error("the tour needs Linux on x64");
  await requireCommand("unshare", [...NAMESPACES, "true"]);
  await commitCurrentFiles(repository);
});
// Removing four installations takes minutes on a busy disk.
afterAll(() => rmSync(scratch, { recursive: true }), COMMAND_MS_MAX);

test("the tour begins with the oldest Node.js that the package accepts", () => {
  expect(engines?.["node"]).toBe(`>=${NODE_VERSIONS[0]}`);
});

test.each(NODE_VERSIONS)("Node.js %s packs Aspen, and passes the tour", async (version) => {
  const node = await downloadNode("linux-x64", version);
  const project = await installByReadme(node);
  packedProject ??= project;
  await expectTour(project, node, `linux x64 v${version}`);
});

test.each(EMULATED)("$name passes the tour", async ({ os, cpu, prepareNode }) => {
  packedProject ??= await installByReadme(process.execPath);
  const cwd = newProject();
  const flags = [...NPM_FLAGS, "--ignore-scripts", `--os=${os}`, `--cpu=${cpu}`];
  await requireCommand("npm", ["install", ...flags, join(packedProject, `aspen-${aspenVersion}.tgz`)], { cwd });
  await expectTour(cwd, await prepareNode(cwd, EMULATED_VERSION), `${os} ${cpu} v${EMULATED_VERSION}`);
});

function newProject(): string {
  const project = mkdtempSync(join(scratch, "project-"));
  writeFileSync(join(project, "package.json"), "{}");
  writeFileSync(join(project, "main.mjs"), blockOf("README.md", "js", "open("));
  writeFileSync(join(project, "tour.mjs"), stripTypeScriptTypes(tourCode(EMBEDDED_TOUR, "aspen")));
  return project;
}

async function installByReadme(node: string): Promise<string> {
  const cwd = newProject();
  // npm 11 is the one that comes with Node.js 26.
  const env = userEnvironment(scratch, { npm: 11, node });
  await requireCommand("sh", ["-ec", readmeSteps(repository)], { cwd, env, timeoutMs: COMMAND_MS_MAX });
  return cwd;
}

/** @param platform what the tour must report, which shows that the intended Node.js has run it */
async function expectTour(cwd: string, node: string, platform: string): Promise<void> {
  const home = mkdtempSync(join(scratch, "home-"));
  // The tour inherits no variable, because those of the test runner would make it load files of the checkout.
  const environment = ["--ignore-environment", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", `HOME=${home}`, `TMPDIR=${home}`];
  const shell = ["sh", "-ec", 'ip link set lo up; "$@"', "sh"];
  const words = [...environment, "unshare", ...NAMESPACES, ...shell, node, "tour.mjs", ...PEERS, "stores"];
  const output = await requireCommand("env", words, { cwd, timeoutMs: COMMAND_MS_MAX });
  console.log(output);
  expect(output.split("\n")).toEqual(expect.arrayContaining([platform, "done"]));
}
