import { execFile } from "node:child_process";
import { mkdir, mkdtemp, realpath, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT_DIRECTORY } from "@aspenjs/helpers";
import { build } from "esbuild";
import { expect, onTestFinished } from "vitest";
import { withScriptTexts } from "../../../../packaging/bundling/script-text.ts";

/** The modules that the frameworks guide tells users to leave out of the bundle, and a package that has each. */
const NATIVE = { "better-sqlite3": "state-machine", lmdb: "log-store", "@chainsafe/libp2p-quic": "transport" };

/** Bundles `programs/bundled.ts` as a user does, and runs it where there is nothing but the native modules. */
export async function expectWorkingBundle(format: "esm" | "cjs"): Promise<void> {
  const root = await mkdtemp(join(tmpdir(), "aspen-bundle-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const outfile = join(root, format === "esm" ? "app/main.mjs" : "app/main.cjs");
  await build({
    entryPoints: [join(import.meta.dirname, "../programs/bundled.ts")],
    outfile,
    format,
    external: Object.keys(NATIVE),
    bundle: true,
    platform: "node",
    conditions: ["@aspenjs/source"],
    plugins: [withScriptTexts],
    logLevel: "error",
  });
  await mkdir(join(root, "app/node_modules/@chainsafe"), { recursive: true });
  for (const [name, owner] of Object.entries(NATIVE)) {
    const installed = await realpath(join(ROOT_DIRECTORY, "packages", owner, "node_modules", name));
    await symlink(installed, join(root, "app/node_modules", name), "junction");
  }
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [outfile], {
    cwd: root,
    env: { PATH: process.env["PATH"] },
    timeout: 170_000,
  });
  const [seen, listeners, failure] = stdout.split("\n");
  expect({ seen, listeners, stderr }).toEqual({ seen: '{"rows":[[1]],"members":1}', listeners: "0,0,0", stderr: "" });
  // Without `prlimit`, the program cannot make its disk fail.
  expect(failure).toMatch(/^$|^the node in .* has stopped: .*EFBIG/);
}
