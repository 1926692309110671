import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { canaryLaunch } from "@aspenjs/canary";
import { expect, test } from "vitest";
import { GARBAGE_CANARIES } from "./garbage-canaries.ts";

const PROGRAM = fileURLToPath(new URL("./programs/collect-garbage.ts", import.meta.url));
/** The search stops at the first find. One of the first five seeds usually finds each bug. */
const SEED_BUDGET = 200;

test.each(GARBAGE_CANARIES)("WG1, WG2: the search finds this bug: $name", (canary) => {
  const { execArgv, env } = canaryLaunch(canary);
  const outcome = spawnSync(process.execPath, [...execArgv, ...process.execArgv, PROGRAM, String(SEED_BUDGET)], {
    env: { ...process.env, ...env },
    encoding: "utf8",
  });
  const advice = `check that the change to ${canary.file} is still a bug, and that garbage.ts provokes it`;
  expect(outcome.stderr, advice).toMatch(/\(WG[12]\)/);
  expect(outcome.status).not.toBe(0);
});
