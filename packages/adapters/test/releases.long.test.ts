/**
 * Repeats the tests of the adapters with other releases of their libraries than those in the lockfile. Each run copies this
 * package to a folder outside the checkout, and installs the libraries there from the registry.
 */
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { ROOT_DIRECTORY } from "@aspenjs/helpers";
import { expect, onTestFinished, test } from "vitest";

const PACKAGE = join(import.meta.dirname, "..");
const STEP_MS_MAX = 1_000_000;

/** Returns what the program has printed. A failure has that text in its message. */
async function run(cwd, program, words) {
  const options = { cwd, timeout: STEP_MS_MAX, maxBuffer: 2 ** 26, env: { ...process.env, NO_COLOR: "1" } };
  const { stdout } = await promisify(execFile)(program, words, options).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
  return stdout;
}

const readJson = (...path) => JSON.parse(readFileSync(join(...path), "utf8"));
const { dependencies, devDependencies } = readJson(PACKAGE, "package.json");
const isOwn = (name) => name.startsWith("@aspenjs/");

/** Keyv's suite must share the Vitest of the checkout, and would install one of its own. */
const LINKED = ["@keyv/test-suite", ...Object.keys({ ...dependencies, ...devDependencies }).filter(isOwn)];
const LIBRARIES = Object.keys(devDependencies).filter((name) => !LINKED.includes(name));

/** These tests use the SDK 2 of OpenTelemetry, which accepts no later API. Those in `tools/suites/e2e` use the SDK 3. */
const SDK_2 = { "@opentelemetry/api": "1.9", "@opentelemetry/sdk-trace-node": "2" };

/** Two major releases of Keyv are supported, and the tests import each by a name of its own. */
const NEWEST = {
  ...Object.fromEntries(LIBRARIES.map((name) => [name, "latest"])),
  ...SDK_2,
  keyv: "5",
  "keyv-6": "npm:keyv@latest",
};

const nest = (range) => ({
  ...Object.fromEntries(
    ["bullmq", "common", "core", "platform-express", "platform-fastify"].map((name) => [`@nestjs/${name}`, range]),
  ),
  ...SDK_2,
  bullmq: "5",
  "reflect-metadata": "latest",
  rxjs: "7",
});

const CONFIGURATION = `export default {
  ssr: { resolve: { conditions: ["@aspenjs/source", "node", "default"] } },
  test: {
    include: ["test/*.test.ts"],
    // The test of the upgrade needs the history of the repository.
    exclude: ["test/*.long.test.ts"],
    execArgv: ["--conditions=@aspenjs/source"],
    server: { deps: { external: [/\\/packages\\/[^/]+\\/src\\//] } },
    maxWorkers: 1,
    testTimeout: 180_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 30_000 } },
  },
};`;

test.for([
  { title: "the newest release of each library", libraries: NEWEST, files: "test/" },
  { title: "the newest NestJS 10", libraries: nest("10"), files: "test/nestjs" },
  { title: "the newest NestJS 11", libraries: nest("11"), files: "test/nestjs" },
  // This is the last release that sorts hooks by their distance alone.
  { title: "NestJS 12.7", libraries: { ...nest("12"), "@nestjs/core": "12.7" }, files: "test/nestjs" },
])("the tests pass with $title", async ({ libraries, files }, { annotate }) => {
  const cwd = await installCopy(libraries);
  const installed = Object.keys(libraries).map(
    (name) => `${name} ${readJson(cwd, "node_modules", name, "package.json").version}`,
  );
  await annotate(installed.join(", "));
  const output = await run(cwd, process.execPath, [
    join(ROOT_DIRECTORY, "node_modules/vitest/vitest.mjs"),
    "run",
    files,
  ]);
  // A skipped test would appear in this line too.
  const [summary] = output.match(/Tests .*/g).slice(-1);
  await annotate(summary);
  expect(summary).toMatch(/^Tests +(\d+) passed \(\1\)$/);
});

async function installCopy(libraries) {
  const cwd = mkdtempSync(join(tmpdir(), "aspen-adapters-"));
  onTestFinished(() => rm(cwd, { recursive: true }));
  for (const folder of ["src", "test"]) cpSync(join(PACKAGE, folder), join(cwd, folder), { recursive: true });
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ type: "module", dependencies: libraries }));
  writeFileSync(join(cwd, "vitest.config.js"), CONFIGURATION);
  // A library may not name the newest release of another as its peer yet, which says nothing about the adapters.
  const flags = ["--prefer-online", "--legacy-peer-deps", "--ignore-scripts", "--no-audit", "--no-fund"];
  await run(cwd, "npm", ["install", ...flags]);
  const link = (from, name) => {
    const path = join(cwd, "node_modules", name);
    mkdirSync(dirname(path), { recursive: true });
    symlinkSync(realpathSync(join(from, "node_modules", name)), path, "junction");
  };
  for (const name of LINKED) link(PACKAGE, name);
  for (const name of ["@aspenjs/helpers", "vitest"]) link(ROOT_DIRECTORY, name);
  return cwd;
}
