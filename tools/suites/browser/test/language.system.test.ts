/**
 * The repository is compiled with the library of Node.js 26, but the oldest supported browsers (Chrome 119, Firefox 124 and
 * Safari 17.4) have only ES2024. This test compiles the modules that reach a page again, with that older library.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import {
  BROWSER_CONDITION,
  entrySources,
  readWorkspace,
  ROOT_DIRECTORY,
  SOURCE_CONDITION,
} from "../../../support/helpers/workspace.ts";

const PAGE_ENTRIES = [
  ...[
    "embedded",
    "connect",
    "connect/core",
    "client/libp2p",
    "client/core",
    "coordination",
    "queue",
    "store-kit",
    "kv",
  ],
  ...[
    "runtime",
    "runtime/deterministic",
    "runtime/system",
    "kv-rules/memory",
    "transport/memory",
    "blobs",
    "blobs/memory",
  ],
  ...["docs-crdt", "docs-crdt/indexeddb", "docs-crdt/memory", "docs-crdt/yjs"],
];

async function modulesOfPages(): Promise<string[]> {
  const sources = new Map(
    readWorkspace().flatMap((each) => [...entrySources(each), ...entrySources(each, BROWSER_CONDITION)]),
  );
  const { metafile } = await build({
    absWorkingDir: ROOT_DIRECTORY,
    entryPoints: PAGE_ENTRIES.map((name) => sources.get(`@aspenjs/${name}`) ?? expect.fail(`no entry ${name}`)),
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "browser",
    conditions: [SOURCE_CONDITION],
    outdir: "unused",
    write: false,
    metafile: true,
    logLevel: "silent",
  });
  return Object.keys(metafile.inputs).filter((path) => path.startsWith("packages/"));
}

test("code that runs in pages uses nothing newer than ES2024", { timeout: 300_000 }, async () => {
  const directory = mkdtempSync(join(ROOT_DIRECTORY, "node_modules/.pages-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // The compiler must report this file, or a dependency's types have brought in a newer library.
  writeFileSync(join(directory, "newer.mts"), "new Map().getOrInsert(1, 1);\n[1].values().toArray();\n");
  const modules = await modulesOfPages();
  const project = {
    extends: "../../tsconfig.base.json",
    compilerOptions: { target: "ES2024", lib: ["ES2024"] },
    files: ["newer.mts", ...modules.map((path) => `../../${path}`)],
  };
  writeFileSync(join(directory, "tsconfig.json"), JSON.stringify(project));
  const words = ["node_modules/@typescript/native/bin/tsc", "--pretty", "false", "-p", directory];
  const lines = spawnSync(process.execPath, words, { cwd: ROOT_DIRECTORY, encoding: "utf8" }).stdout.split("\n");
  expect(lines.filter((line) => line.includes("newer.mts("))).toHaveLength(2);
  // The compiler also follows imports of types into modules that only Node.js loads. Those may use its newer library.
  const errors = lines.filter((line) => modules.some((path) => line.startsWith(`${path}(`)));
  // TS4113 reports a class that overrides a newer method, which is harmless where the method is missing.
  expect(errors.filter((line) => !line.includes("error TS4113"))).toEqual([]);
});
