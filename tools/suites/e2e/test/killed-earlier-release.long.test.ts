/** A node of the last release is killed under load. It runs alone, so no other node can make up for what is lost. */
import { setTimeout as sleep } from "node:timers/promises";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeed } from "@aspenjs/seeds";
import { test } from "vitest";
import { timeUntil } from "../src/bounded-wait.ts";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";
import { VersionedWrites, type Write } from "../src/ext4-cuts/versioned-writes.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

/** Little log is kept, so most writes must come from the state's own files. */
const FLAGS = ["--compaction-entries", "200", "--retained-entries-min", "10"];
const DEADLINE_MS = 120_000;
const TEST_MS_MAX = 600_000;

async function killUnderLoad(cluster: ProcessCluster, writes: VersionedWrites): Promise<void> {
  const random = new SeededRandom(searchSeed);
  const node = cluster.node(1);
  const client = await cluster.connect({ deadlineMs: DEADLINE_MS });
  const write: Write = (key, value) =>
    client.store.write(value === undefined ? { kind: "delete", key } : { kind: "set", key, value });
  let isKilled = false;
  const load = writes.run(write, random.child("load"), () => isKilled);
  const loaded = timeUntil(DEADLINE_MS, "the log is purged under load", async () => {
    return (await client.cluster.getMetrics()).purgedLogId.index > 3_000;
  });
  await Promise.race([load, loaded]);
  await sleep(random.below(300));
  isKilled = true;
  await node.kill();
  await cluster.disconnectAll();
  await load;
}

test(
  `a directory of ${LAST_RELEASE.version} opens whole after kill -9`,
  { timeout: 2 * TEST_MS_MAX },
  async ({ skip }) => {
    skip(!(await hasRelease(LAST_RELEASE)), `this clone lacks the commit ${LAST_RELEASE.commit}`);
    const cluster = await ProcessCluster.form(1, FLAGS, [], (await installRelease(LAST_RELEASE)).node);
    try {
      const writes = new VersionedWrites({ name: "key", writerCount: 32, keysPerWriter: 20, valueBytes: 300 });
      await killUnderLoad(cluster, writes);
      const old = cluster.node(1);
      const { dataDirectory, secretFile } = old.options;
      const node = new NodeProcess({ nodeId: 1, dataDirectory, secretFile, flags: FLAGS, listen: old.listen ?? "" });
      cluster.nodes.set(1, node);
      for (const start of ["the first start", "the start after another kill"]) {
        await node.start();
        const values = new Map((await cluster.entriesAt(1)).map(({ key, value }) => [key, value]));
        for (const key of writes.keys) writes.check(key, values.get(key), `seed ${searchSeed}: ${start}`);
        await node.kill();
      }
    } finally {
      await cluster.close();
    }
  },
);
