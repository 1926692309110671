/** Runs each scenario on BullMQ with a real Redis, and on an instance of Aspen, with the code of the guide's table. */
import { expect, onTestFinished, test, vi } from "vitest";
import { startRedis } from "../from-redis/redis-server.ts";
import { startInstances } from "../from-redis/setup.ts";
import { AspenSide } from "./aspen-side.ts";
import { BullmqSide } from "./bullmq-side.ts";
import { SCENARIOS } from "./scenarios.ts";

for (const scenario of SCENARIOS) {
  const isEqual = "both" in scenario;
  test(`${scenario.row}: ${isEqual ? scenario.title : `differs: ${scenario.difference}`}`, async () => {
    // In UTC, a row that ignores the time zone of the process would pass.
    vi.stubEnv("TZ", "Asia/Tokyo");
    onTestFinished(() => void vi.unstubAllEnvs());
    const sides = [new BullmqSide(await startRedis()), new AspenSide(await startInstances(1))];
    const [bullmq, aspen] = await Promise.all(sides.map((side) => scenario.run(side)));

    expect({ bullmq, aspen }).toEqual(
      isEqual ? { bullmq: scenario.both, aspen: scenario.both } : { bullmq: scenario.bullmq, aspen: scenario.aspen },
    );
    for (const side of sides) expect(side.usedRows).toContain(scenario.row);
  }, 300_000);
}
