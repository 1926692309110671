import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { requireCommand } from "../../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { NPM_FLAGS } from "../checks.ts";
import { installFromGit } from "../git-installation.ts";
import { DEPLOYS } from "./deploys.ts";
import { HOST_PACKAGES, HOSTS, SHELL_FUNCTIONS } from "./hosts.ts";

/** Next.js and PM2 look for updates, and PM2 leaves a daemon. Here they reach no network, and end with their script. */
const NAMESPACES = ["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const INSTALL_MS_MAX = 1_200_000;
const HOST_MS_MAX = 300_000;

const hasNamespaces = spawnSync("unshare", [...NAMESPACES, "true"]).status === 0;

describe.skipIf(!hasNamespaces)("the installed package, in namespaces of Linux", () => {
  let scratch: string;
  let project: string;
  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), "aspen-hosts-"));
    // A project that has `aspen` and `HOST_PACKAGES` already saves minutes.
    project = process.env["ASPEN_HOSTS_PROJECT"] ?? (await install(scratch));
  }, INSTALL_MS_MAX);
  afterAll(() => rmSync(scratch, { recursive: true }), INSTALL_MS_MAX);

  test.each(Object.entries({ ...HOSTS, ...DEPLOYS }))("works in %s", (_name, { files, script }) => {
    const cwd = mkdtempSync(join(project, "host-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    for (const [path, text] of Object.entries({ "package.json": "{}", ...files })) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text);
    }
    const home = mkdtempSync(join(scratch, "home-"));
    const env = {
      PATH: [join(project, "node_modules/.bin"), dirname(process.execPath), process.env["PATH"]].join(delimiter),
      HOME: home,
      DATA: join(cwd, "data"),
      ELSEWHERE: join(home, "build"),
      NEXT_TELEMETRY_DISABLED: "1",
      PM2_DISABLE_VERSION_CHECK: "true",
      NO_COLOR: "1",
      NUXT_TELEMETRY_DISABLED: "1",
      PROJECT: project,
      ESBUILD: join(ROOT_DIRECTORY, "node_modules/.bin/esbuild"),
    };
    const command = [...NAMESPACES, "bash", "-ec", `exec 2>&1; ip link set lo up ${SHELL_FUNCTIONS}\n${script}`];
    const { status, stdout } = spawnSync("unshare", command, { cwd, env, timeout: HOST_MS_MAX, killSignal: "SIGKILL" });
    expect(status === 0 ? "" : `ended with ${status}:\n${String(stdout).slice(0, 5_000)}`).toBe("");
  });
});

async function install(scratch: string): Promise<string> {
  const cwd = await installFromGit(scratch);
  if (cwd === undefined) throw new Error("the installation from git has failed");
  // SvelteKit names a newer TypeScript as its peer than NestJS is tested with.
  const flags = [...NPM_FLAGS, "--ignore-scripts", "--legacy-peer-deps"];
  await requireCommand("npm", ["install", ...flags, ...HOST_PACKAGES], { cwd, timeoutMs: INSTALL_MS_MAX });
  return cwd;
}
