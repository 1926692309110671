import { World } from "@aspenjs/test-world";
import { expect, test } from "vitest";

const HOUR_MS = 3_600_000;

function setUp() {
  const world = new World();
  return { world, suspend: () => (world.suspendedMs = 8 * HOUR_MS), queue: world.client().co.queue("q") };
}

/** The lease outlasts the suspend, because a worker that has lost its lease looks for jobs anyway. */
const OPTIONS = { ttlMs: 12 * HOUR_MS };

test.each([
  ["runAt", (queue, nowMs) => queue.add("job", { runAt: nowMs + HOUR_MS })],
  [
    "a schedule",
    (queue, nowMs) =>
      queue.schedule(
        "daily",
        { cron: `0 ${new Date(nowMs + 2 * HOUR_MS).getUTCHours()} * * *`, timeZone: "UTC" },
        "job",
      ),
  ],
])("a job that %s made due while the machine was suspended runs soon after the machine resumes", async (_, add) => {
  const { world, queue, suspend } = setUp();
  await world.settle(add(queue, world.clock.wallMs()));
  const runs = [];
  queue.work((job) => void runs.push(job), OPTIONS);
  await world.advance(60_000);
  expect(runs).toEqual([]);
  suspend();
  await world.advance(6_000);
  expect(runs).toEqual(["job"]);
});

test("a worker that claimed just before the machine was suspended does not mistake the next job for a delayed job", async () => {
  const { world, queue, suspend } = setUp();
  const runs = [];
  queue.work((job) => void runs.push(job), OPTIONS);
  await world.advance(1_000);
  suspend();
  await world.settle(queue.add("job"));
  await world.advance(10_000);
  expect(runs).toEqual(["job"]);
});
