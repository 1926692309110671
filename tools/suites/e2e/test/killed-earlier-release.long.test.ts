/** A node of an earlier release is killed under load. It runs alone, so no other node can make up for what is lost. */
import { readdir, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeed } from "@aspenjs/seeds";
import { beforeAll, describe, expect, test } from "vitest";
import { timeUntil } from "../src/bounded-wait.ts";
import {
  hasRelease,
  installRelease,
  LAST_RELEASE,
  RELEASE_0_1_0,
  RELEASE_0_3_0,
  RELEASE_0_4_0,
  RELEASE_0_5_0,
  RELEASE_0_6_0,
  RELEASE_OF_FORMAT_2,
} from "../src/earlier-release.ts";
import { VersionedWrites, type Write } from "../src/ext4-cuts/versioned-writes.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

/** Little log is kept, so most writes must come from the state's own files. */
const FLAGS = ["--compaction-entries", "200", "--retained-entries-min", "10"];
const DEADLINE_MS = 120_000;
const TEST_MS_MAX = 600_000;
const BLOCK_BYTES = 4_096;

const RELEASES = [
  { release: RELEASE_0_1_0, endings: ["kill -9"], hasChangeFiles: false },
  { release: RELEASE_OF_FORMAT_2, endings: ["kill -9", "a tail of zeros"], hasChangeFiles: true },
  { release: RELEASE_0_3_0, endings: ["kill -9"], hasChangeFiles: false },
  { release: RELEASE_0_4_0, endings: ["kill -9"], hasChangeFiles: false },
  { release: RELEASE_0_5_0, endings: ["kill -9"], hasChangeFiles: false },
  { release: RELEASE_0_6_0, endings: ["kill -9"], hasChangeFiles: false },
  { release: LAST_RELEASE, endings: ["kill -9"], hasChangeFiles: false },
];

/** The newest comes last. */
async function changeFiles({ options }: NodeProcess): Promise<readonly string[]> {
  const state = join(options.dataDirectory, "state");
  const names = (await readdir(state)).filter((name) => /\.changes-\d+$/.test(name));
  return names.toSorted(new Intl.Collator("en", { numeric: true }).compare).map((name) => join(state, name));
}

/** What ext4 leaves when the length of an append was durable and its bytes were not. */
async function appendZeros(path: string | undefined): Promise<void> {
  if (path === undefined) throw new Error("the node has left no file of changes");
  await truncate(path, (Math.ceil((await stat(path)).size / BLOCK_BYTES) + 1) * BLOCK_BYTES);
}

async function killUnderLoad(cluster: ProcessCluster, writes: VersionedWrites, hasChangeFiles: boolean): Promise<void> {
  const random = new SeededRandom(searchSeed);
  const node = cluster.node(1);
  const client = await cluster.connect({ deadlineMs: DEADLINE_MS });
  const write: Write = (key, value) =>
    client.store.write(value === undefined ? { kind: "delete", key } : { kind: "set", key, value });
  let isKilled = false;
  const load = writes.run(write, random.child("load"), () => isKilled);
  const loaded = timeUntil(DEADLINE_MS, "the log is purged under load", async () => {
    const isPurged = (await client.cluster.getMetrics()).purgedLogId.index > 3_000;
    return isPurged && (!hasChangeFiles || (await changeFiles(node)).length > 0);
  });
  await Promise.race([load, loaded]);
  await sleep(random.below(300));
  isKilled = true;
  await node.kill();
  await cluster.disconnectAll();
  await load;
}

for (const { release, endings, hasChangeFiles } of RELEASES) {
  const isInstallable = await hasRelease(release);
  if (!isInstallable) console.warn(`SKIPPED: this clone lacks the commit ${release.commit} of ${release.version}`);

  describe.skipIf(!isInstallable)(`a directory of ${release.version}`, () => {
    let main: string;

    beforeAll(async () => {
      main = (await installRelease(release)).node;
    }, TEST_MS_MAX);

    test.each(endings)("opens whole after %s", { timeout: TEST_MS_MAX }, async (ending) => {
      const cluster = await ProcessCluster.form(1, FLAGS, [], main);
      try {
        const writes = new VersionedWrites({ name: "key", writerCount: 32, keysPerWriter: 20, valueBytes: 300 });
        await killUnderLoad(cluster, writes, hasChangeFiles);
        const old = cluster.node(1);
        if (ending === "a tail of zeros") await appendZeros((await changeFiles(old)).at(-1));

        const { dataDirectory, secretFile } = old.options;
        const node = new NodeProcess({ nodeId: 1, dataDirectory, secretFile, flags: FLAGS, listen: old.listen ?? "" });
        cluster.nodes.set(1, node);
        for (const start of ["the first start", "the start after another kill"]) {
          await node.start();
          const values = new Map((await cluster.entriesAt(1)).map(({ key, value }) => [key, value]));
          for (const key of writes.keys) writes.check(key, values.get(key), `seed ${searchSeed}: ${start}`);
          await node.kill();
        }
        expect(await changeFiles(node)).toEqual([]);
      } finally {
        await cluster.close();
      }
    });
  });
}
