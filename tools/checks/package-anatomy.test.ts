import { describe, expect, test } from "vitest";
import type { ExportsMap } from "../support/helpers/workspace.ts";
import { anatomyProblems, isNamedExportsOnly, type PackageView } from "./package-anatomy.ts";

const lint = "node ../../tools/checks/verify.ts --only format,lint,layers .";
const rules = { license: "Apache-2.0 OR MIT", nodeRange: ">=26.0.0" };

const prepack = "node ../../tools/packaging/refuse-packing.mjs";
const testScript = "node ../../tools/support/test-runner/run-tests.ts";
const wellFormed: PackageView = {
  folder: "packages/queue",
  manifest: {
    name: "@aspenjs/queue",
    description: "A queue that keeps what it was given",
    type: "module",
    license: rules.license,
    sideEffects: false,
    files: ["dist"],
    engines: { node: rules.nodeRange },
    scripts: { lint, prepack, test: testScript },
    exports: {
      ".": { "@aspenjs/source": "./src/index.ts", types: "./dist/index.d.ts", default: "./dist/index.js" },
      "./package.json": "./package.json",
    },
  },
  files: ["README.md", "src/index.ts", "src/queue.ts", "src/queue.test.ts", "tsconfig.json"],
  readme:
    "# Queue\n## Install\n```sh\nnpm install @aspenjs/queue\n```\n```ts\n1;\n```\n## Entry points\n## Dependencies",
  indexes: { "src/index.ts": 'export { Queue } from "./queue.ts";\n' },
};

const withManifest = (changes: Partial<PackageView["manifest"]>): PackageView => ({
  ...wellFormed,
  manifest: { ...wellFormed.manifest, ...changes },
});

const SOURCE = { "@aspenjs/source": "./src/index.ts" };
const withEntry = (entry: ExportsMap): PackageView => withManifest({ exports: { ".": entry } });

test("a well-formed package has no problem", () => {
  expect(anatomyProblems(wellFormed, rules)).toEqual([]);
});

test.each<[string, PackageView, string]>([
  ["another license", withManifest({ license: "MIT" }), "license must be"],
  ["another Node", withManifest({ engines: { node: ">=20" } }), "engines.node must be"],
  ["another name", withManifest({ name: "queue" }), "name must be @aspenjs/queue"],
  ["CommonJS", withManifest({ type: "commonjs" }), "type must be"],
  ["no description", withManifest({ description: "" }), "description must say"],
  ["sources in the tarball only", withManifest({ files: ["src"] }), "files must list dist"],
  ["another directory", withManifest({ repository: { directory: "packages/log" } }), "repository.directory"],
  [
    "an address that the root lacks",
    withManifest({ repository: { url: "x", directory: "packages/queue" } }),
    "repository.url",
  ],
  ["no test script", withManifest({ scripts: { lint, prepack } }), "scripts.test is missing"],
  ["no lint script", withManifest({ scripts: { prepack, test: testScript } }), "scripts.lint is missing"],
  ["no prepack script", withManifest({ scripts: { lint, test: testScript } }), "scripts.prepack must be"],
  ["no unit test", { ...wellFormed, files: ["test/queue.system.test.ts"] }, "has no unit test"],
  ["no ./package.json", withManifest({ exports: {} }), "exports must offer ./package.json"],
  ["an entry without source", { ...wellFormed, files: ["tsconfig.json"] }, "which is not there"],
  ["an entry for pages that never matches", withEntry({ ...SOURCE, browser: SOURCE }), "must have browser first"],
  [
    "an entry for pages without source",
    withEntry({ browser: { default: "./a.js" }, ...SOURCE }),
    ".browser must start",
  ],
  ["no README", { ...wellFormed, readme: undefined }, "README.md is missing"],
  ["no example", { ...wellFormed, readme: "# Queue" }, "```ts block"],
  ["no installation", { ...wellFormed, readme: "# Queue" }, "npm install @aspenjs/queue"],
  ["no entry points", { ...wellFormed, readme: "# Queue" }, "## Entry points"],
  ["a utils folder", { ...wellFormed, files: [...wellFormed.files, "src/utils/x.ts"] }, "src/utils/x.ts: "],
  ["a helpers file", { ...wellFormed, files: [...wellFormed.files, "test/helpers.ts"] }, "test/helpers.ts: "],
  ["a busy index", { ...wellFormed, indexes: { "src/index.ts": "export const a = 1;" } }, "src/index.ts: an index"],
])("%s is reported", (_name, view, problem) => {
  expect(anatomyProblems(view, rules).join("\n")).toContain(problem);
});

test("names that merely contain a banned word are fine", () => {
  const files = [...wellFormed.files, "src/shared-lock.ts", "src/commonwealth.ts"];
  expect(anatomyProblems({ ...wellFormed, files }, rules)).toEqual([]);
});

describe("isNamedExportsOnly", () => {
  test.each([
    ['/** Doc. */\nexport { a,\n b } from "./a.ts";\nexport type { C } from "./c.ts";\n', true],
    ['export * as a from "./a.ts";', true],
    ['export * from "./a.ts";', false],
    ['import { a } from "./a.ts";', false],
    ["export interface A {}", false],
    ["export {};", false],
  ])("%j is %s", (text, expected) => {
    expect(isNamedExportsOnly(text)).toBe(expected);
  });
});
