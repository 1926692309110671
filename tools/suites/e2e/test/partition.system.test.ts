import type { ReadConsistency } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { searchMs, searchSeed } from "@aspenjs/seeds";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { describe, expect, onTestFinished, test } from "vitest";
import { historyViolations } from "../src/history/history-check.ts";
import { recordHistory } from "../src/history/recorded-history.ts";
import { NamespacedCluster } from "../src/namespaced-cluster.ts";
import { namespaceProblem, type NetworkNamespaces } from "../src/network-namespaces.ts";

const NODE_IDS: readonly NodeId[] = [1, 2, 3];
/** Two cases share the time; a short history has too few answers to mean anything. */
const LOAD_MS = Math.max(8_000, searchMs / 2);
const ANSWERED_MIN = 300;

const problem = namespaceProblem();
if (problem !== undefined) console.log(`partitions skipped: ${problem}`);

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Cuts links, mostly around the leader, waits, and restores them. */
async function cutOnce(namespaces: NetworkNamespaces, leader: NodeId, random: Random): Promise<string> {
  const others = NODE_IDS.filter((nodeId) => nodeId !== leader);
  const [first = 1, second = 1] = random.below(2) === 0 ? others : others.toReversed();
  const kind = random.below(5);
  if (kind <= 1) namespaces.isolate(leader);
  else if (kind === 2) namespaces.isolate(first);
  else if (kind === 3) namespaces.cutOneWay(first, leader);
  else {
    // The leader hears both followers and reaches one; the followers reach each other.
    namespaces.cutOneWay(leader, first);
    namespaces.cutOneWay(second, first);
  }
  await pause(500 + random.below(2_500));
  namespaces.heal();
  return ["leader alone", "leader alone", "follower alone", "leader deaf to one", "follower deaf"][kind] ?? "";
}

describe.skipIf(problem !== undefined)("partitions", () => {
  test.each<readonly [string, readonly ReadConsistency[], readonly string[]]>([
    ["reads by a round of heartbeats", ["linearizable"], []],
    ["reads by lease", ["lease", "linearizable"], ["--lease-drift-ms", "50"]],
  ])(
    "linearizable while packets vanish between nodes that clients still reach: %s",
    { timeout: LOAD_MS + 240_000 },
    async (_, reads, flags) => {
      const made = await NamespacedCluster.create(NODE_IDS);
      onTestFinished(() => made.close());
      await made.form(() => ["--log-level", "warn", ...flags]);
      const { processes: formed, network: namespaces } = made;
      console.log(`partitions: seed ${searchSeed}`);
      const administrator = await formed.connect({ deadlineMs: 30_000 });
      const random = new SeededRandom(searchSeed);
      const history = await recordHistory({
        cluster: formed,
        // Clients that use one node each, even when it is cut off; and one client that follows the leader.
        clients: [...NODE_IDS.map((nodeId) => ({ endpoint: formed.node(nodeId).address })), {}],
        consistencies: reads,
        seed: searchSeed,
        loadMs: LOAD_MS,
        answeredMin: ANSWERED_MIN,
        disturb: async () => {
          await pause(300 + random.below(500));
          const leader = await formed.leader(administrator);
          return cutOnce(namespaces, leader.nodeId, random);
        },
      });
      const { operations, answeredCount, disturbances } = history;
      console.log(`partitions: ${answeredCount} answers of ${operations.length} calls; ${disturbances.join(", ")}`);
      expect(historyViolations(operations)).toEqual([]);
      expect(history.lastScans).toHaveLength(1);
      expect(answeredCount).toBeGreaterThan(ANSWERED_MIN);
    },
  );
});
