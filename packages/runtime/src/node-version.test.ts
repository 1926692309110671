import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { NODE_VERSION_MIN, nodeVersionProblem } from "./node-version.ts";

test("the message names the version that is needed", () => {
  expect(nodeVersionProblem("20.20.2")).toContain("26.0.0 or newer");
  expect(nodeVersionProblem("24.21.0")).toContain("24.21.0");
  for (const version of ["26.0.0", "26.15.1", "27.0.0"]) expect(nodeVersionProblem(version)).toBeUndefined();
});

test("the package requires the same version", () => {
  const manifest: unknown = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
  expect(manifest).toMatchObject({ engines: { node: `>=${NODE_VERSION_MIN}` } });
});
