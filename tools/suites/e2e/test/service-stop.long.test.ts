/** What a supervisor does: it stops each node with SIGTERM while clients write, and starts it again. */
import { expect, test } from "vitest";
import { CountingWriter, readCounter } from "../src/counting-writer.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

/** `TimeoutStopSec` of the unit that `aspen-node service systemd` prints. */
const STOP_MS_MAX = 60_000;

test("SIGTERM under load costs no write, and each node ends within its time", async () => {
  const cluster = await ProcessCluster.form(3);
  try {
    const client = await cluster.connect({ deadlineMs: 60_000 });
    const writers = ["a", "b", "c", "d"].map((key) => new CountingWriter(client.store, key));
    await Promise.all(writers.map((writer) => writer.start()));
    // Always the node that leads.
    for (let round = 0; round < 3; round += 1) {
      const leader = await cluster.leader(client);
      const startedAtMs = performance.now();
      await leader.stop();
      expect(performance.now() - startedAtMs).toBeLessThan(STOP_MS_MAX);
      await Promise.all(writers.map((writer) => writer.advancedBy(50)));
      await leader.start();
    }
    for (const [position, writer] of writers.entries()) {
      const { acknowledged, errors } = await writer.stop();
      expect(errors).toEqual([]);
      expect(await readCounter(client.store, "abcd".charAt(position))).toBe(acknowledged);
    }
  } finally {
    await cluster.close();
  }
});
