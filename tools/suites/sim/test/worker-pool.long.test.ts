import { expect, test } from "vitest";
import { searchCanary, searchText } from "../src/canary-search.ts";
import { CANARIES } from "../src/canaries.ts";
import { collectResults } from "../src/worker-pool.ts";
import { UNSEEDED } from "./pool-canaries.ts";

test("two runs of one seed that differ are a violation", async () => {
  const choices = { chaosMs: 500, everydayMs: 0, nodeCount: 3, clientCount: 1, faults: [] };
  const [result] = await collectResults({ seeds: [3], choices, workerCount: 1, isTwice: true, canary: UNSEEDED });
  expect(result?.violation?.checker).toBe("determinism");
});

test.each(CANARIES.filter(({ name }) => name === "barrier-opens-early"))(
  "a search for $name names the checker, and a harmless change is reported as a miss",
  async (canary) => {
    const { finds } = await searchCanary(canary, { workerCount: 1 });
    expect(finds.map(({ violation }) => violation?.checker)).toEqual(["barrier"]);
    const miss = await searchCanary({ ...canary, replace: `${canary.find} + 0` }, { seedsMax: 2, workerCount: 1 });
    expect(miss).toMatchObject({ seedCount: 2, finds: [] });
    expect(searchText(miss)).toContain(`pnpm sim canaries --only ${canary.name}`);
  },
);
