import { join } from "node:path";
import { searchMs, searchSeeds } from "@aspenjs/seeds";
import { expect, onTestFinished, test } from "vitest";
import { oldestNodeDirectory } from "../../help-examples/src/oldest-node.ts";
import type { SeedRequest, SeedResult } from "../src/worker-message.ts";
import { crashText, SimulationWorker } from "../src/worker-pool.ts";

/** One seed takes seconds, and tries more than one of any other search. */
const DURATION_MS = 8 * searchMs;

test("new seeds violate nothing, and are the same on another version of Node.js", async () => {
  const oldest = oldestNodeDirectory();
  if (oldest === undefined) console.log("seeds run twice on this Node.js instead: the oldest is pinned for Linux only");
  const worker = new SimulationWorker();
  const otherWorker = oldest === undefined ? undefined : new SimulationWorker({ nodePath: join(oldest, "node") });
  onTestFinished(() => {
    worker.stop();
    otherWorker?.stop();
  });
  await searchSeeds(async (seed) => {
    const stateKind = seed % 10 === 0 ? "sqlite" : "memory";
    const request = { seed, choices: {}, isTwice: otherWorker === undefined, stateKind } as const;
    const [result, otherResult] = await Promise.all([
      simulate(worker, request),
      otherWorker === undefined ? undefined : simulate(otherWorker, request),
    ]);
    expect(result.violation).toBeUndefined();
    if (otherResult !== undefined) expect(otherResult.traceHash).toBe(result.traceHash);
  }, DURATION_MS);
});

async function simulate(worker: SimulationWorker, request: SeedRequest): Promise<SeedResult> {
  const message = await worker.simulate(request);
  if (message.kind === "crashed") throw new Error(crashText(message.crash));
  return message.result;
}
