/**
 * `unequal-tails.tar.gz` has the directories of a cluster of release 0.1.0, each copied while its node ran:
 *
 * - Node 3 has 15 entries, with the keys `all/*`.
 * - Node 2 has 10,079 entries, and has applied them. They open 10,050 sessions, which is more than that release kept,
 *   add the keys `two/*`, and delete `all/0`.
 * - Node 1 led. It also has entries with the keys `one/*`, which were never committed.
 *
 * Every key with an odd number has a time to live of ten years. So today's code applies entries on node 3 that the old
 * code has applied on the others, and must follow the old rules for sessions and for the leases of keys.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { NodeBuilder, readOrCreateSecretFile } from "@aspenjs/cluster/default";
import { examineDataDirectory } from "@aspenjs/data-directory/fs";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { readIdentity } from "@aspenjs/transport/libp2p";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { expect, onTestFinished, test, vi } from "vitest";
import { unpack } from "./releases.ts";

const WAIT = { timeout: 120_000, interval: 100 };
const CALL = { deadlineMs: WAIT.timeout };
const keysOf = (group: string): string[] => Array.from({ length: 10 }, (_, item) => `${group}/${item}`);

test.for([
  { first: [2, 3], last: 1, uncommitted: [], outcome: "is overwritten" },
  { first: [1, 3], last: 2, uncommitted: keysOf("one"), outcome: "is committed" },
])(
  "release 0.1.0: a cluster whose uncommitted tail $outcome comes up with equal replicas",
  { timeout: 300_000 },
  async ({ first, last, uncommitted }) => {
    const root = unpack("0.1.0", "unequal-tails.tar.gz");
    const random = createSystemRandom();
    const secret = await readOrCreateSecretFile(join(root, "cluster.secret"), random);
    const network = createMemoryNetwork({ clock: createSystemClock(), random });
    const messages: string[] = [];
    const logger = { log: (_level: string, message: string) => void messages.push(message), child: () => logger };
    const start = async (nodeId: number) => {
      const dataDirectory = join(root, `node-${nodeId}`);
      // The log is kept, so that no snapshot can hide a difference between the replicas.
      const config = { compactionEntries: 50_000, retainedEntriesMin: 50_000 };
      const node = await new NodeBuilder({ dataDirectory, secret, config, logger })
        .withTransport(async ({ privateKey, gate }) =>
          network.createTransport(readIdentity(privateKey).peerId, { gate }),
        )
        .open();
      onTestFinished(() => node.stop());
      const { machine } = captureState(node);
      await node.start();
      return { node, machine, dataDirectory };
    };

    const replicas = await Promise.all(first.map(start));
    const { store } = replicas[0]?.node ?? expect.fail("a node runs");
    await store.write({ kind: "set", key: "new", value: Uint8Array.of(1), ttlMs: 3_600_000 }, CALL);
    expect(replicas[0]?.machine.get("\0write-level")?.value[0]).toBe(6);
    replicas.push(await start(last));

    const { entries } = await store.scan({ range: { kind: "prefix", prefix: "" } }, CALL);
    expect(entries.map(({ key }) => key)).toEqual([...keysOf("all").slice(1), "new", ...uncommitted, ...keysOf("two")]);
    const checksums = await vi.waitFor(() => {
      expect(new Set(replicas.map(({ machine }) => machine.appliedState.lastApplied.index)).size).toBe(1);
      return Promise.all(replicas.map(({ machine }) => machine.checksum()));
    }, WAIT);
    expect(new Set(checksums).size).toBe(1);
    expect(messages).not.toContain("a snapshot was installed");

    for (const { node } of replicas) await node.stop();
    for (const { dataDirectory } of replicas) {
      expect(await examineDataDirectory({ directory: dataDirectory })).toMatchObject({ version: 6, findings: [] });
      expect(JSON.parse(readFileSync(join(dataDirectory, "identity.json"), "utf8"))).toMatchObject({
        logStore: "lmdb",
      });
    }
  },
);

/** Takes the state machine of a node through the hook with which other threads read it. */
function captureState(node: Awaited<ReturnType<NodeBuilder["open"]>>) {
  const machines: Parameters<Parameters<typeof node.shareState>[0]>[0][] = [];
  node.shareState((machine) => {
    machines.push(machine);
    return { setAlone() {}, setClockOffset() {}, readCount: 0 };
  });
  return { machine: machines[0] ?? expect.fail("the node has a state machine") };
}
