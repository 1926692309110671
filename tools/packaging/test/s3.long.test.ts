/** Each way to install Aspen finds the optional package for S3 and its client, from any working directory. */
import { copyFileSync, existsSync, globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startFakeS3 } from "../../support/helpers/fake-s3.ts";
import { requireCommand } from "../../support/helpers/run-command.ts";
import { readManifest, ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { NPM_FLAGS } from "../checks.ts";
import { installFromGit } from "../git-installation.ts";

const LIMIT = { timeout: 1_200_000 };
const { peerDependencies = {} } = readManifest(join(ROOT_DIRECTORY, "packages/s3"));
const CLIENT = `@aws-sdk/client-s3@${peerDependencies["@aws-sdk/client-s3"]}`;
/** Every bundle needs this next to it, and pnpm shows a project only the packages that it names. */
const SQLITE = `better-sqlite3@${readManifest(ROOT_DIRECTORY).dependencies?.["better-sqlite3"]}`;
const NPM_INSTALL = `npm install --ignore-scripts ${NPM_FLAGS.join(" ")}`;
const PROGRAM = `
  import { openBackupDestination } from "aspen/data-directory/fs";
  async function main() {
    const destination = await openBackupDestination("s3://backups/shop");
    console.log((await destination.list("", new AbortController().signal))[0].name);
    await destination.close();
  }
  main().catch((error) => console.log(error.code, error.message));`;

const server = await startFakeS3();
const scratch = mkdtempSync(join(tmpdir(), "aspen-s3-"));
let installed: string;

beforeAll(async () => {
  // A project that has `aspen` and its tarball already saves minutes.
  const project = process.env["ASPEN_S3_PROJECT"] ?? (await installFromGit(scratch));
  if (project === undefined) throw new Error("the installation from git has failed");
  installed = project;
  server.objects.set("shop/found", Buffer.from("text"));
  for (const [name, value] of Object.entries({ ...server.env, NODE_OPTIONS: "", NODE_PATH: "" })) {
    vi.stubEnv(name, value);
  }
}, LIMIT.timeout);
afterAll(async () => {
  vi.unstubAllEnvs();
  await server.stop();
  rmSync(scratch, { recursive: true });
}, LIMIT.timeout);

/** Makes a project with the tarball, the program and two bundles of it, and returns a shell in it. */
async function newProject() {
  const cwd = mkdtempSync(join(scratch, "project-"));
  writeFileSync(join(cwd, "package.json"), "{}");
  writeFileSync(join(cwd, "main.mjs"), PROGRAM);
  copyFileSync(globSync(join(installed, "aspen-*.tgz"))[0] ?? "", join(cwd, "aspen.tgz"));
  for (const [format, file] of [
    ["esm", "bundle.mjs"],
    ["cjs", "bundle.cjs"],
  ] as const) {
    const stdin = { contents: PROGRAM, resolveDir: installed };
    const external = ["better-sqlite3", "lmdb", "@chainsafe/libp2p-quic"];
    await build({
      stdin,
      bundle: true,
      platform: "node",
      format,
      external,
      outfile: join(cwd, file),
      logLevel: "error",
    });
  }
  return {
    shell: (command: string) => requireCommand("sh", ["-ec", command], { cwd, timeoutMs: LIMIT.timeout }),
    run: async (file: string) => (await requireCommand(process.execPath, [join(cwd, file)], { cwd: "/" })).trim(),
  };
}

test("Aspen alone installs nothing of the client", () => {
  expect(existsSync(join(installed, "node_modules/@aws-sdk"))).toBe(false);
});

test.for([NPM_INSTALL, "pnpm add --ignore-scripts"])("%s: the command in the error helps", LIMIT, async (install) => {
  const { shell, run } = await newProject();
  await shell(`${install} ./aspen.tgz ${SQLITE}`);
  expect(await run("main.mjs")).toMatch(new RegExp(`^unsupported .*npm install ${CLIENT}`));
  await shell(`${install} ${CLIENT}`);
  for (const file of ["main.mjs", "bundle.mjs", "bundle.cjs"]) expect(await run(file)).toBe("found");
});

test("a bundle works with the single package in place of aspen", LIMIT, async () => {
  const { shell, run } = await newProject();
  await shell(`${NPM_INSTALL} ${SQLITE}`);
  expect(await run("bundle.mjs")).toMatch(/^unsupported .*"@aspenjs\/s3" next to this program/);
  await shell(`'${installed}/node_modules/.bin/aspen-pack' s3; ${NPM_INSTALL} ./aspen-packages/*.tgz`);
  for (const file of ["bundle.mjs", "bundle.cjs"]) expect(await run(file)).toBe("found");
});
