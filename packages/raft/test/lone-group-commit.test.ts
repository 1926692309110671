import { expect, test } from "vitest";
import { runLoad } from "./lone-group-commit.ts";

const PUT_MS = 0.01;

test.each([
  { callers: 33, syncMs: 2, rounds: 20 },
  { callers: 64, syncMs: 2, rounds: 20 },
  { callers: 64, syncMs: 5, rounds: 1 },
  { callers: 64, syncMs: 20, rounds: 20 },
  { callers: 200, syncMs: 10, rounds: 20 },
  { callers: 500, syncMs: 20, rounds: 1 },
])("$rounds rounds of $callers puts take one sync of $syncMs ms each", async (load) => {
  const { syncs } = await runLoad({ ...load, slowSyncMs: load.syncMs, putMs: PUT_MS });
  expect(syncs).toBeLessThan(1.2);
});

test.each([2, 5, 20])(
  "with syncs of %i ms, collecting parts is not slower than proposing each at once",
  async (syncMs) => {
    for (const callers of [1, 32, 200, 1_000]) {
      const load = { callers, rounds: 20, syncMs, putMs: PUT_MS };
      const atOnce = await runLoad({ ...load, slowSyncMs: 0 });
      const collected = await runLoad({ ...load, slowSyncMs: syncMs });
      expect(collected.roundMs, `${callers} callers`).toBeLessThan(1.05 * atOnce.roundMs);
    }
  },
);
