import { expect, test } from "vitest";
import { installProblems, readCatalog } from "./install-manifest.ts";

const catalog = readCatalog('packages:\n  - apps/*\ncatalog:\n  hash: 1.2.3\n  "@scope/b": 4.5.6\nnodeVersion: 24\n');
const packages = [
  { dependencies: { "@aspenjs/ports": "workspace:^", hash: "catalog:", log: "1.0.0" } },
  { name: "@aspenjs/runtime", devDependencies: { "@scope/b": "catalog:" } },
  { devDependencies: { lint: "1.0.0" } },
].map((manifest) => ({ version: "1.1.0", ...manifest }));

test("the root has the dependencies of all packages, in their versions", () => {
  const dependencies = { "@scope/b": "4.5.6", hash: "1.2.3" };
  expect(
    installProblems({ version: "1.1.0", dependencies, devDependencies: { log: "1.0.0" } }, packages, catalog),
  ).toEqual([]);
});

test("every difference is named", () => {
  const root = {
    version: "1.1.0",
    dependencies: { "@scope/b": "4.5.6", hash: "1.2.4", old: "1.0.0" },
    devDependencies: { lint: "1.0.0", tsup: "9.0.0" },
  };
  expect(installProblems(root, [...packages, { name: "@aspenjs/raft", version: "1.1.1" }], catalog)).toEqual([
    "version is 1.1.0, but that of @aspenjs/raft is 1.1.1",
    'dependencies or devDependencies must have "hash": "1.2.3", as the packages do',
    'dependencies or devDependencies must have "log": "1.0.0", as the packages do',
    'dependencies must not have "old", which no package needs',
    '"lint" belongs to tools/package.json: the package is built without it',
  ]);
});
