/** `open` with the thread of its node as text, as in a built package. */
import { execFile } from "node:child_process";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { linkInstalledPackages } from "../../built-project.ts";
import { BUNDLE_OPTIONS } from "../bundle-options.ts";
import { withScriptTexts } from "../script-text.ts";

const PROGRAM = `
  import { writeFile } from "node:fs/promises";
  import { open } from "./index.js";
  const aspen = await open({ directory: process.argv[2], callDeadlineMs: 60_000, ...JSON.parse(process.argv[3]) });
  await aspen.put("greeting", "hello");
  if (process.env.USE_ALL) {
    await aspen.store.write({ kind: "set", key: "large", value: new Uint8Array(9_000_000) });
    console.log((await aspen.sql.query({ sql: "select count(*) from kv" })).rows[0][0]);
    const path = process.argv[2] + "/../" + Math.random() + ".backup";
    await ("permission" in process ? writeFile(path, aspen.backup()) : aspen.backup(path));
  }
  if (process.env.STAY) await new Promise((resolve) => process.stdin.on("end", resolve).resume());
  await aspen.close();`;

let root: string;
beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "aspen-thread-"));
  const entryPoints = ["packages/embedded/src/index.ts"];
  await build({
    ...BUNDLE_OPTIONS,
    entryPoints,
    outdir: root,
    format: "esm",
    splitting: true,
    plugins: [withScriptTexts],
  });
  linkInstalledPackages(root);
  writeFileSync(join(root, "package.json"), `{ "type": "module" }`);
  writeFileSync(join(root, "main.js"), PROGRAM);
});
afterAll(() => rmSync(root, { recursive: true }));

/** A user with a new home. */
function newUser() {
  const home = mkdtempSync(join(root, "home-"));
  const cache = join(home, ".cache/aspen");
  const start = (env: NodeJS.ProcessEnv = {}, options: object = {}) =>
    promisify(execFile)(process.execPath, ["main.js", mkdtempSync(join(root, "data-")), JSON.stringify(options)], {
      cwd: root,
      env: { HOME: home, ...env },
    });
  /** A start that has not used a file replaces it, which gives it another inode. */
  const kept = (): Record<string, number> =>
    Object.fromEntries(readdirSync(cache).map((name) => [name, statSync(join(cache, name)).ino]));
  return { home, cache, start, kept };
}

test("starts at the same time leave code that the next start uses, also for what they have not run", async () => {
  const { start, kept } = newUser();
  await Promise.all([start(), start(), start(), start()]);
  const files = kept();
  // The first part only requires the one with the node. Libp2p is not among them.
  expect(Object.keys(files)).toEqual(Array(2).fill(expect.stringMatching(/^node-thread-.*\.code$/)));
  expect(await start({ USE_ALL: "1" })).toEqual({ stdout: "2\n", stderr: "" });
  expect(kept()).toEqual(files);
});

test("a deploy into another folder uses the code of the last one", async () => {
  const { home, start, kept } = newUser();
  await start();
  const files = kept();
  const cwd = mkdtempSync(join(root, "release-"));
  for (const name of readdirSync(root)) if (name.endsWith(".js")) cpSync(join(root, name), join(cwd, name));
  const env = { HOME: home, USE_ALL: "1" };
  const { stdout } = await promisify(execFile)(process.execPath, ["main.js", join(cwd, "data"), "{}"], { cwd, env });
  expect([stdout, kept()]).toEqual(["2\n", files]);
});

test("a program that is never closed keeps its code too", async () => {
  const { start, kept } = newUser();
  const running = start({ STAY: "1" });
  await expect.poll(kept).not.toEqual({});
  running.child.stdin?.end();
  await running;
});

test("kept code can import a package on demand", async () => {
  const { start, kept } = newUser();
  const options = { listen: "/ip4/127.0.0.1/udp/0/quic-v1" };
  await start({}, options);
  const files = kept();
  expect((await start({}, options)).stderr).toBe("");
  expect(kept()).toEqual(files);
});

test("damaged code is replaced, and other flags of V8 get code of their own", async () => {
  const { cache, start, kept } = newUser();
  await start();
  const damaged = kept();
  for (const path of Object.keys(damaged).map((name) => join(cache, name))) {
    writeFileSync(path, readFileSync(path).fill(0xff, 100, 400));
  }
  await start();
  const files = kept();
  for (const [name, inode] of Object.entries(damaged)) expect(files[name]).not.toBe(inode);
  await start({ NODE_OPTIONS: "--expose-gc" });
  expect(kept()).toMatchObject(files);
  expect(Object.keys(kept())).toHaveLength(4);
});

test("no code is kept in a directory that others may write, without a home, or when the user forbids it", async () => {
  const { home, cache, start, kept } = newUser();
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  await start({ NODE_DISABLE_COMPILE_CACHE: "1" });
  chmodSync(cache, 0o777);
  await start();
  expect(kept()).toEqual({});
  writeFileSync(join(home, "file"), "");
  expect((await start({ HOME: join(home, "file") })).stderr).toBe("");
});

/** Runs the program with flags of Node.js, in a home and with a temporary folder of its own. */
function startWithFlags(flagsOf: (writable: string) => string[], options: object = {}) {
  const home = mkdtempSync(join(root, "home-"));
  const writable = mkdtempSync(join(root, "w-"));
  const words = ["--no-warnings", ...flagsOf(writable), "main.js", join(writable, "data"), JSON.stringify(options)];
  const env = { HOME: home, TMPDIR: home, USE_ALL: "1", STAY: "1" };
  return { home, writable, running: promisify(execFile)(process.execPath, words, { cwd: root, env }) };
}

const PERMISSIONS = ["--permission", "--allow-fs-read=*", "--allow-worker", "--allow-addons", "--allow-child-process"];

test("under --permission, a node works, and writes only where the program may", async () => {
  const flags = (path: string) => [...PERMISSIONS, "--allow-net", `--allow-fs-write=${path}`];
  const { home, writable, running } = startWithFlags(flags, { shared: true });
  await Promise.race([running, new Promise((resolve) => running.child.stdout?.once("data", resolve))]);
  expect(readFileSync(join(writable, "data/node.address"), "utf8")).toContain(` ${writable}/data/aspen-`);
  running.child.stdin?.end();
  expect((await running).stdout).toBe("2\n");
  expect(readdirSync(home)).toEqual([]);
  expect(readdirSync(writable).filter((name) => name.endsWith(".backup"))).toHaveLength(1);
});

test.each([
  [PERMISSIONS, /also needs --allow-fs-write=".*data\/\*"\n/],
  [
    ["--permission", "--allow-fs-read=*", "--allow-fs-write=*"],
    /needs --allow-worker --allow-addons --allow-child-process\n/,
  ],
  [["--disallow-code-generation-from-strings"], /start Node.js without --disallow-code-generation-from-strings/],
])("open names what to change in %j, and writes nothing", async (flags, remedy) => {
  const { writable, running } = startWithFlags(() => flags);
  running.child.stdin?.end();
  await expect(running).rejects.toThrow(remedy);
  expect(readdirSync(writable)).toEqual([]);
});

test("a bundle that was moved away from the native modules says where to install them", async () => {
  const elsewhere = mkdtempSync(join(tmpdir(), "aspen-moved-"));
  onTestFinished(() => rmSync(elsewhere, { recursive: true }));
  for (const name of readdirSync(root).filter((file) => /\.js(on)?$/.test(file))) {
    cpSync(join(root, name), join(elsewhere, name));
  }
  const running = promisify(execFile)(process.execPath, ["main.js", "data", "{}"], { cwd: elsewhere, env: {} });
  await expect(running).rejects.toThrow(`the package better-sqlite3 cannot be loaded: install it in ${elsewhere}`);
  await expect(running).rejects.toThrow("code: 'unsupported'");
});
