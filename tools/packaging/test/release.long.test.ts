/** `pnpm release` to a registry of the test's own, and then each package alone. It needs pnpm on the PATH, as scripts have it. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { onFreePorts } from "../../manual/free-ports.ts";
import { freePort } from "../../workspace/free-ports.ts";
import { readmeExample, readmeInstallation } from "../../workspace/readme-example.ts";
import { requireCommand, runCommand } from "../../workspace/run-command.ts";
import { startTrialCluster, type TrialCluster } from "../../workspace/trial-cluster.ts";
import { readManifest, readWorkspace, ROOT_DIRECTORY, SOURCE_CONDITION } from "../../workspace/workspace.ts";
import { NPM_FLAGS, PROGRAM_TIMEOUT_MS } from "../checks.ts";
import { footprintOf } from "../footprint.ts";

const NAMESPACES = ["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const SETUP_MS_MAX = 1_200_000;
/** Large dependencies, which these packages once had and do not need. */
const UNNEEDED: Readonly<Record<string, string>> = {
  "@aspenjs/cli": "libp2p",
  "@aspenjs/client": "better-sqlite3",
  "@aspenjs/replicate": "lmdb",
};
/** Without uplinks it asks no other registry. It runs the command in its arguments, or else until it is stopped. */
const registryProgram = (port: number): string => `
  const packages = { "@aspenjs/*": { access: "$all", publish: "$all" } };
  const settings = { self_path: __filename, storage: __dirname + "/storage", uplinks: {}, packages, max_body_size: "50mb" };
  const [command, ...words] = process.argv.slice(2);
  require("verdaccio").runServer({ ...settings, web: { enable: false }, log: { type: "stderr", level: "error" } }).then((server) =>
    server.listen(${port}, "127.0.0.1", () => {
      if (command === undefined) console.log("ready");
      else require("node:child_process").spawn(command, words, { stdio: "inherit" }).on("exit", (code) => process.exit(code ?? 1));
    }));`;

describe.skipIf(spawnSync("unshare", [...NAMESPACES, "true"]).status !== 0)("a release, in namespaces of Linux", () => {
  const table: Record<string, object> = {};
  let scratch: string;
  let scope: string;
  let registry: ReturnType<typeof spawn> | undefined;
  let cluster: TrialCluster | undefined;

  const newProject = (): string => {
    const project = mkdtempSync(join(scratch, "project "));
    writeFileSync(join(project, "package.json"), '{ "type": "module" }');
    return project;
  };

  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), "aspen-release-"));
    const home = newProject();
    const port = await freePort();
    const program = join(home, "registry.cjs");
    scope = `@aspenjs:registry=http://127.0.0.1:${port}/\n`;
    writeFileSync(program, registryProgram(port));
    writeFileSync(join(home, ".npmrc"), `${scope}//127.0.0.1:${port}/:_authToken=none\n`);
    await requireCommand("npm", ["install", ...NPM_FLAGS, "--ignore-scripts", "verdaccio@6.10.4"], { cwd: home });
    // Nothing can be published elsewhere: this network has only a loopback of its own, and the user's tokens stay outside.
    const settings = [
      "pnpm_config_provenance=false",
      "pnpm_config_verify_deps_before_run=false",
      "TURBO_TELEMETRY_DISABLED=1",
    ];
    const environment = ["env", "-i", `PATH=${process.env["PATH"]}`, `HOME=${home}`, ...settings];
    const release = ["sh", "-c", 'ip link set lo up && node "$0" pnpm release --no-git-tag', program];
    await requireCommand("unshare", [...NAMESPACES, ...environment, ...release], { cwd: ROOT_DIRECTORY });

    const server = (registry = spawn(process.execPath, [program], { stdio: ["ignore", "pipe", "inherit"] }));
    await once(server.stdout, "readable");
    const aspen = [`--conditions=${SOURCE_CONDITION}`, join(ROOT_DIRECTORY, "apps/cli/src/main.ts")];
    cluster = await startTrialCluster(aspen, join(scratch, "cluster"), 1);
  }, SETUP_MS_MAX);

  afterAll(async () => {
    console.table(table);
    registry?.kill("SIGKILL");
    await cluster?.stop();
    rmSync(scratch, { recursive: true });
  });

  test.each(readWorkspace())("$folder installs by its name, and its example runs", async ({ directory, manifest }) => {
    const { name = "", bin = {} } = manifest;
    const readme = readFileSync(join(directory, "README.md"), "utf8");
    const cwd = newProject();
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    writeFileSync(join(cwd, ".npmrc"), scope);
    // npm's cache may know this version from an earlier run on the same port.
    const flags = [...NPM_FLAGS.filter((flag) => flag !== "--prefer-offline"), "--ignore-scripts"];
    await requireCommand("npm", ["install", ...flags, ...readmeInstallation(readme)], { cwd });
    const { packages, bytes } = footprintOf(cwd);
    const row = (table[name] = { packages: packages.length, MB: Math.round(bytes / 1e5) / 10, result: "failed" });
    expect(packages).toContain(name);
    expect(packages).not.toContain(UNNEEDED[name]);
    expect(readFileSync(join(cwd, "node_modules", name, "package.json"), "utf8")).not.toContain(SOURCE_CONDITION);

    const options = {
      cwd,
      env: { ASPEN_TICKET: cluster?.ticket ?? "", NODE_OPTIONS: "" },
      timeoutMs: PROGRAM_TIMEOUT_MS,
    };
    for (const program of Object.keys(bin)) {
      await requireCommand(join(cwd, "node_modules/.bin", program), ["--help"], options);
    }
    if (name === "@aspenjs/cli") {
      await (await startTrialCluster([join(cwd, "node_modules/.bin/aspen")], join(cwd, "up"), 1)).stop();
    }
    if (manifest.bin === undefined) {
      writeFileSync(
        join(cwd, "example.ts"),
        await onFreePorts(readmeExample(readme) ?? expect.fail("it has no example")),
      );
      await requireCommand(process.execPath, ["example.ts"], options);
    }
    row.result = "ok";
  });

  test("pnpm installs the tarballs of pack-package without a registry, and they have the published files", async () => {
    const packed = newProject();
    const published = newProject();
    writeFileSync(join(published, ".npmrc"), scope);
    await requireCommand("npm", ["install", "--no-audit", "@aspenjs/raft", "@aspenjs/connect"], { cwd: published });
    writeFileSync(join(packed, "pnpm-lock.yaml"), "");
    const output = await requireCommand("pnpm", ["pack-package", "raft", "connect", "--out", packed], {
      cwd: ROOT_DIRECTORY,
    });
    await requireCommand("sh", ["-c", `${/^pnpm add .*/m.exec(output)?.[0]} --offline`], { cwd: packed });
    await requireCommand(process.execPath, ["-e", 'import "@aspenjs/raft"'], { cwd: packed });
    const scopes = [packed, published].map((project) => join(project, "node_modules/@aspenjs"));
    expect(await runCommand("diff", ["-r", "-x", "package.json", ...scopes])).toMatchObject({
      output: "",
      exitCode: 0,
    });
  });

  test("a project keeps its own versions of a driver and of bull-board, and Aspen gets the driver that it pins", async () => {
    const cwd = newProject();
    const own = { "better-sqlite3": "12.11.1", "@bull-board/api": "6.21.3" };
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ dependencies: own }));
    const pack = ["pack-package", "blobs", "adapters", "--out", cwd];
    const install = /^npm install .*/m.exec(await requireCommand("pnpm", pack, { cwd: ROOT_DIRECTORY }))?.[0];
    await requireCommand("sh", ["-c", `${install} --ignore-scripts ${NPM_FLAGS.join(" ")}`], { cwd });
    expect(readManifest(cwd).dependencies).toMatchObject(own);
    const driver = readManifest(join(cwd, "node_modules/@aspenjs/blobs/node_modules/better-sqlite3"));
    expect(driver.version).toBe(readManifest(ROOT_DIRECTORY).dependencies?.["better-sqlite3"]);
  });
});
