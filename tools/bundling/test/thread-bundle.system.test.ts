/** `open` with the thread of its node bundled as in the installed `aspen`. */
import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, test } from "vitest";
import { linkInstalledPackages } from "../../packaging/built-project.ts";
import { BUNDLE_OPTIONS } from "../bundle-options.ts";
import { NODE_THREAD_SOURCE } from "../bundled-scripts.ts";
import { SCRIPTS } from "../program-bundle.ts";
import { bundleNodeThread } from "../thread-bundle.ts";

const PROGRAM = `
  import { open } from "./index.js";
  const aspen = await open({ directory: process.argv[2], callDeadlineMs: 60_000, ...JSON.parse(process.argv[3]) });
  await aspen.put("greeting", "hello");
  if (process.env.USE_ALL) {
    await aspen.store.write({ kind: "set", key: "large", value: new Uint8Array(9_000_000) });
    console.log((await aspen.sql.query({ sql: "select count(*) from kv" })).rows[0][0]);
  }
  if (process.env.STAY) await new Promise((resolve) => process.stdin.on("end", resolve).resume());
  await aspen.close();`;

let root: string;
beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "aspen-thread-"));
  const entryPoints = ["packages/embedded/src/index.ts", "packages/embedded/src/system/bundled-scripts.ts", ...SCRIPTS];
  const banner = { js: `const require = process.getBuiltinModule;` };
  await Promise.all([
    bundleNodeThread(NODE_THREAD_SOURCE, BUNDLE_OPTIONS, root),
    build({
      ...BUNDLE_OPTIONS,
      entryPoints,
      entryNames: "[name]",
      outdir: root,
      format: "esm",
      splitting: true,
      banner,
    }),
  ]);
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
