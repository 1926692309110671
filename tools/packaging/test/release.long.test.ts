/** `pnpm release` to a registry of the test's own, and then each package alone. It needs pnpm on the PATH, as scripts have it. */
import { globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { onFreePorts } from "../../docs/manual/free-ports.ts";
import { NPM_VERSIONS } from "../../suites/help-examples/src/pinned-npm.ts";
import { readmeExample, readmeInstallation } from "../../support/helpers/readme-example.ts";
import { requireCommand, runCommand, type CommandOutcome } from "../../support/helpers/run-command.ts";
import { startTrialCluster, type TrialCluster } from "../../support/helpers/trial-cluster.ts";
import { readManifest, readWorkspace, ROOT_DIRECTORY, SOURCE_CONDITION } from "../../support/helpers/workspace.ts";
import { NPM_FLAGS, PROGRAM_TIMEOUT_MS } from "../checks.ts";
import { footprintOf } from "../footprint.ts";
import { blockOf, userEnvironment } from "../user-shell.ts";
import { createRegistry, hasNamespaces, type LoopbackRegistry } from "./loopback-registry.ts";

const SETUP_MS_MAX = 1_200_000;
/** Large dependencies, which these packages once had and do not need. */
const UNNEEDED: Readonly<Record<string, string>> = {
  "@aspenjs/cli": "libp2p",
  "@aspenjs/client": "better-sqlite3",
  "@aspenjs/replicate": "lmdb",
};
/** The registry refuses this package in the first run. Other packages depend on it. */
const REFUSED = "@aspenjs/cluster";
/** Leftovers of an earlier build. */
const STALE_FILES = [
  "packages/raft/dist/stale.js",
  "dist/release/raft/dist/stale.js",
  "dist/release/aspen/dist/stale.js",
];

describe.skipIf(!hasNamespaces)("a release, in namespaces of Linux", () => {
  const table: Record<string, object> = {};
  let scratch: string;
  let scope: string;
  let registry: LoopbackRegistry;
  let runs: Record<"failed" | "repeated", CommandOutcome>;
  let stopRegistry: (() => void) | undefined;
  let cluster: TrialCluster | undefined;

  const newProject = (): string => {
    const project = mkdtempSync(join(scratch, "project "));
    writeFileSync(join(project, "package.json"), '{ "type": "module" }');
    return project;
  };

  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), "aspen-release-"));
    registry = await createRegistry(scratch);
    scope = `@aspenjs:registry=${registry.url}\n`;
    for (const file of STALE_FILES) {
      mkdirSync(dirname(join(ROOT_DIRECTORY, file)), { recursive: true });
      writeFileSync(join(ROOT_DIRECTORY, file), "");
    }
    const failed = await registry.runIsolated("pnpm release --no-git-checks", ROOT_DIRECTORY, REFUSED);
    // The second run leaves out the build, which takes a minute and starts from nothing in every run.
    const publish = readManifest(ROOT_DIRECTORY).scripts?.["release"]?.split("&&").at(-1);
    runs = { failed, repeated: await registry.runIsolated(`${publish} --no-git-checks`, ROOT_DIRECTORY) };
    if (runs.repeated.exitCode !== 0) {
      throw new Error(`the release has failed:\n${failed.output}\n${runs.repeated.output}`);
    }

    stopRegistry = await registry.serve();
    const aspen = [`--conditions=${SOURCE_CONDITION}`, join(ROOT_DIRECTORY, "apps/cli/src/main.ts")];
    cluster = await startTrialCluster(aspen, join(scratch, "cluster"), 1);
  }, SETUP_MS_MAX);

  afterAll(async () => {
    console.table(table);
    stopRegistry?.();
    await cluster?.stop();
    rmSync(scratch, { recursive: true });
  }, SETUP_MS_MAX);

  test("a run that fails halfway reports that, and the next publishes the rest", () => {
    const [first = [], second = []] = [runs.failed, runs.repeated].map(({ output }) =>
      Array.from(output.matchAll(/Published package (\S+)@/g), ([, name = ""]) => name),
    );
    expect(runs.failed.exitCode).toBe(1);
    expect(first).toContain("@aspenjs/raft");
    // No package is published before one that it depends on.
    expect(second).toEqual(expect.arrayContaining([REFUSED, "@aspenjs/embedded"]));
    const names = ["aspen", ...readWorkspace().map(({ manifest }) => manifest.name ?? "")];
    expect([...first, ...second].toSorted()).toEqual(names.toSorted());
  });

  describe.each(NPM_VERSIONS)("with npm %i and no compiler", (npm) => {
    const installAndRun = async (name: string, file: string, program: string): Promise<[string, string]> => {
      const cwd = newProject();
      onTestFinished(() => rmSync(cwd, { recursive: true }), SETUP_MS_MAX);
      const settings = { npm_config_registry: registry.url, npm_config_cache: join(scratch, "cache") };
      const env = { ...userEnvironment(scratch, { npm, hasGit: false }), ...settings };
      writeFileSync(join(cwd, file), program);
      await requireCommand("npm", ["install", name], { cwd, env });
      const installed = join(cwd, "node_modules", name);
      expect(readdirSync(installed)).toEqual(expect.arrayContaining(["LICENSE.apache", "LICENSE.mit", "README.md"]));
      expect(globSync("**/stale.js", { cwd: installed })).toEqual([]);
      return [installed, await requireCommand("node", [file], { cwd, env, timeoutMs: PROGRAM_TIMEOUT_MS })];
    };

    test("aspen installs by its name, has a clean manifest, and runs the README's first program", async () => {
      const [installed, output] = await installAndRun("aspen", "main.mjs", blockOf("README.md", "js", "open("));
      expect(output).toBe("signed in\n1\n");
      const manifest = readManifest(installed);
      expect(manifest).toMatchObject({ description: expect.any(String), keywords: expect.arrayContaining(["raft"]) });
      for (const field of ["private", "scripts", "devDependencies"]) {
        expect(manifest).not.toHaveProperty(field);
      }
      for (const program of Object.keys(manifest.bin ?? {})) {
        await requireCommand(join(installed, "../.bin", program), ["--help"], { env: { NODE_OPTIONS: "" } });
      }
    });

    test("@aspenjs/raft installs alone, and runs its README's example", async () => {
      const example = blockOf("packages/raft/README.md", "ts", "RaftCore");
      const [, output] = await installAndRun("@aspenjs/raft", "example.ts", example);
      expect(output).not.toBe("");
    });
  });

  test.each([".", "packages/raft"])("the folder %s of a clone is neither packed nor published", async (folder) => {
    const out = mkdtempSync(join(scratch, "packed-"));
    const advice = {
      [`pnpm pack --pack-destination '${out}'`]: "To build its tarball",
      [`pnpm pack --pack-destination '${out}' --config.ignore-scripts=true`]: "has only the sources",
      "pnpm publish --no-git-checks --force": "To build and publish all packages",
      "npm publish": "To build and publish all packages",
    };
    for (const [command, text] of Object.entries(advice)) {
      const outcome = await registry.runIsolated(command, join(ROOT_DIRECTORY, folder));
      expect(outcome, command).toMatchObject({ exitCode: 1, output: expect.stringContaining(text) });
    }
    expect(readdirSync(out)).toEqual([]);
  });

  test.each(readWorkspace())("$folder installs by its name, and its example runs", async ({ directory, manifest }) => {
    const { name = "", bin = {} } = manifest;
    const readme = readFileSync(join(directory, "README.md"), "utf8");
    const cwd = newProject();
    onTestFinished(() => rmSync(cwd, { recursive: true }), SETUP_MS_MAX);
    writeFileSync(join(cwd, ".npmrc"), scope);
    // npm's cache may know this version from an earlier run on the same port.
    const flags = [...NPM_FLAGS, "--prefer-online", "--ignore-scripts"];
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
