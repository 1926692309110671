import { test } from "vitest";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";
import { CURRENT, expectUndisturbedService } from "./visitors.ts";

function modulesOf(names: readonly ("last" | "current")[]): Promise<string[]> {
  return Promise.all(
    names.map(async (name) => (name === "current" ? CURRENT : (await installRelease(LAST_RELEASE)).embedded)),
  );
}

test.for([
  ["on one node", 500, ["current"], ["current", "last"]],
  ["at a follower of three", 500, ["current", "current", "current"], ["current", "last"]],
  ["under a leader of the last release", 40, ["current", "last", "last"], ["current", "last"]],
  ["at a follower of the last release", 40, ["last", "current", "current"], ["current"]],
] as const)(
  "a service %s is not disturbed by %i visits of other processes",
  { timeout: 3_600_000 },
  async ([, visitCount, nodes, visitors], { skip }) => {
    skip(!(await hasRelease(LAST_RELEASE)), `this clone lacks the commit ${LAST_RELEASE.commit}`);
    await expectUndisturbedService({
      nodes: await modulesOf(nodes),
      visitors: await modulesOf(visitors),
      visitCount,
      processCount: visitCount / 20,
    });
  },
);
