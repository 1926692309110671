import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { NODE_VERSION_MIN, nodeVersionProblem } from "./node-version.ts";

test("the message names the version that is needed", () => {
  expect(nodeVersionProblem("20.20.2")).toContain("22.18.0 or newer");
  expect(nodeVersionProblem("22.17.9")).toContain("22.17.9");
  for (const version of ["22.18.0", "22.19.0", "24.0.0"]) expect(nodeVersionProblem(version)).toBeUndefined();
});

test("the package requires the same version", () => {
  const manifest: unknown = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
  expect(manifest).toMatchObject({ engines: { node: `>=${NODE_VERSION_MIN}` } });
});
