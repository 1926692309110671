import { test } from "vitest";
import { hasRelease, installRelease, LAST_RELEASE, RELEASE_0_4_0, RELEASE_0_5_0 } from "../src/earlier-release.ts";
import { CURRENT, expectUndisturbedService } from "./visitors.ts";

const RELEASES = { "0.4.0": RELEASE_0_4_0, "0.5.0": RELEASE_0_5_0, last: LAST_RELEASE };

function modulesOf(names: readonly (keyof typeof RELEASES | "current")[]): Promise<string[]> {
  return Promise.all(
    names.map(async (name) => (name === "current" ? CURRENT : (await installRelease(RELEASES[name])).embedded)),
  );
}

test.for([
  ["on one node", 500, ["current"], ["current", "0.4.0"]],
  ["at a follower of three", 500, ["current", "current", "current"], ["current", "0.4.0"]],
  ["under a leader of the last release", 40, ["current", "last", "last"], ["current", "0.4.0"]],
  ["at a follower of the last release", 40, ["last", "current", "current"], ["current"]],
  ["at a follower of release 0.5.0", 40, ["0.5.0", "current", "current"], ["current"]],
] as const)(
  "a service %s is not disturbed by %i visits of other processes",
  { timeout: 3_600_000 },
  async ([, visitCount, nodes, visitors], { skip }) => {
    skip(!(await hasRelease(RELEASE_0_4_0)), `this clone lacks the commit ${RELEASE_0_4_0.commit}`);
    await expectUndisturbedService({
      nodes: await modulesOf(nodes),
      visitors: await modulesOf(visitors),
      visitCount,
      processCount: visitCount / 20,
    });
  },
);
