import { expect, test } from "vitest";
import { scopeOf } from "./change-scope.ts";

const PACKAGES = ["apps/cli", "packages/kv", "packages/kv-rules"];

test("a change in a package selects no other package and no tool", () => {
  expect(scopeOf(["packages/kv-rules/src/index.ts"], PACKAGES)).toEqual({
    packages: ["packages/kv-rules"],
    otherPaths: [],
    toolFolders: [],
  });
});

test("files outside the packages are linted, and select the tests of their tools", () => {
  const files = ["README.md", "tools/suites/sim/src/main.ts", "tools/bench/src/main.ts"];
  expect(scopeOf(files, PACKAGES)).toEqual({
    packages: [],
    otherPaths: files,
    toolFolders: ["tools/suites/sim/", "tools/bench/"],
  });
});

test("a changed rule applies to every file", () => {
  expect(scopeOf([".oxlintrc.json"], PACKAGES).otherPaths).toEqual(["."]);
});
