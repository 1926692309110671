/** A command takes most of its time to load itself. A count of what it loads shows growth on any machine. */
import { execFile } from "node:child_process";
import { mkdtemp, readdir, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { buildPrograms } from "../../../support/test-runner/bundle-programs.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const PRINT_LOADED = fileURLToPath(new URL("programs/print-loaded-modules.ts", import.meta.url));
const BUILTIN_MAX = 75;

const run = promisify(execFile);

async function keptCode(cache: string): Promise<readonly string[]> {
  const names = await readdir(cache, { recursive: true });
  return names.filter((name) => name.endsWith(".code")).map((name) => join(cache, name));
}

test("aspen kv get loads one file with the program, and keeps its compiled code for the next command", async () => {
  const directory = join(await buildPrograms(), "node_modules/@aspenjs/cli");
  const cluster = await ProcessCluster.form(1);
  onTestFinished(() => cluster.close());
  const main = join(directory, "dist/main.cjs");
  const cache = await mkdtemp(join(tmpdir(), "aspen-cache-"));
  onTestFinished(() => rm(cache, { recursive: true }));
  const aspen = (...words: readonly string[]) =>
    run(process.execPath, ["--require", PRINT_LOADED, main, ...words], {
      env: { ASPEN_TICKET: cluster.ticket(), XDG_CACHE_HOME: cache },
    });

  await aspen("kv", "put", "greeting", "hello");
  const [codeFile = ""] = await keptCode(cache);
  await rm(codeFile);
  await aspen("kv", "put", "greeting", "hello");
  expect(await keptCode(cache)).toEqual([codeFile]);
  const { ino } = await stat(codeFile);

  const { stdout, stderr } = await aspen("kv", "get", "greeting", "-o", "raw");
  expect(stdout).toBe("hello");
  // A new file would mean that V8 has refused the code.
  expect((await stat(codeFile)).ino).toBe(ino);
  const loaded = JSON.parse(stderr) as { readonly builtin: readonly string[]; readonly files: readonly string[] };
  expect(loaded.files.map((path) => basename(path))).toEqual(["main.cjs", "process.cjs"]);
  expect(loaded.builtin.length, loaded.builtin.join(" ")).toBeLessThanOrEqual(BUILTIN_MAX);
  const program = (await readdir(join(directory, "dist"))).find((name) => name.startsWith("program-")) ?? "";
  const code = await readFile(join(directory, "dist", program), "utf8");
  expect(code.includes("createRemoteClient"), "the file has the client").toBe(true);
  expect(code.includes("createQueue"), "the file has the primitives").toBe(false);
}, 180_000);
