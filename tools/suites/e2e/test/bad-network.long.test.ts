/** Five hosts with slow, lossy links, some of which are cut now and then. */
import type { NodeId } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { searchMs, searchSeed } from "@aspenjs/seeds";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { historyViolations } from "../src/history/history-check.ts";
import { recordHistory } from "../src/history/recorded-history.ts";
import { NamespacedCluster, PORT } from "../src/namespaced-cluster.ts";
import { namespaceProblem } from "../src/network-namespaces.ts";
import type { ProcessCluster } from "../src/process-cluster.ts";
import { SlowLinks } from "../src/slow-links.ts";

const NODE_IDS: readonly NodeId[] = [1, 2, 3, 4, 5];
/** A short history has too few answers to mean anything. */
const LOAD_MS = Math.max(10_000, searchMs);
/** A call takes several round trips, and the leader may change meanwhile. */
const CALL_MS = 15_000;
const ANSWERED_MIN = (2 * LOAD_MS) / 1_000;
const QUALITY = { delayMsMin: 150, delayMsMax: 250, lossPercent: 5 };
/** Settings for a round trip of 0.4 s. */
const FAR_APART = ["--heartbeat-ms", "300", "--election-ms-min", "3000", "--election-ms-max", "6000"];
const FLAPS = 8;
/** Peers that dialled each other at the same time keep one of two connections. */
const SETTLE_MS = 5_000;

const problem = namespaceProblem();
if (problem !== undefined) console.log(`bad network skipped: ${problem}`);

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

async function form(random: Random): Promise<readonly [ProcessCluster, SlowLinks]> {
  const made = await NamespacedCluster.create(NODE_IDS);
  onTestFinished(() => made.close());
  const { network, processes } = made;
  const hosts = new Map(NODE_IDS.map((nodeId) => [nodeId, network.host(nodeId)]));
  const links = await SlowLinks.open({ host: network.clientHost, hosts, port: PORT, quality: QUALITY, random });
  onTestFinished(() => links.close());
  await made.form((nodeId) => ["--log-level", "warn", ...FAR_APART, "--announce", links.addressOf(nodeId)]);
  return [processes, links];
}

const TROUBLES = ["halves", "leader alone", "leader deaf", "bridge", "flapping"] as const;

/** Cuts links, waits, and restores them. */
async function worsen(bad: SlowLinks, leader: NodeId, random: Random): Promise<string> {
  const others = NODE_IDS.filter((nodeId) => nodeId !== leader);
  const [first = 0, second = 0, third = 0, fourth = 0] = random.below(2) === 0 ? others : others.toReversed();
  const cut = (left: readonly NodeId[], right: readonly NodeId[]): void => {
    for (const one of left) for (const other of right) bad.cut(one, other);
  };
  const trouble = TROUBLES[random.below(TROUBLES.length)] ?? "halves";
  switch (trouble) {
    case "halves":
      cut([leader, first], [second, third, fourth]);
      break;
    case "leader alone":
      cut([leader], others);
      break;
    case "leader deaf":
      for (const other of others) bad.cutOneWay(other, leader);
      break;
    case "bridge":
      // Two pairs that reach each other only through the fifth host.
      cut([leader, first], [second, third]);
      break;
    case "flapping":
      for (let flap = 0; flap < FLAPS; flap += 1) {
        cut([leader], [first, second]);
        await pause(100 + random.below(400));
        bad.heal();
        await pause(100 + random.below(400));
      }
      return trouble;
  }
  await pause(1_000 + random.below(7_000));
  bad.heal();
  return trouble;
}

const total = (counts: readonly number[]) => counts.reduce((sum, count) => sum + count, 0);
const socketCounts = (of: ProcessCluster) => Promise.all([...of.nodes.values()].map((node) => node.socketCount()));

describe.skipIf(problem !== undefined)("a bad network", () => {
  test(
    "linearizable at 200 ms and 5 % loss while links are cut, one way too, and flap; no connection is left behind",
    { timeout: LOAD_MS * 2 + 240_000 },
    async () => {
      console.log(`bad network: seed ${searchSeed}`);
      const random = new SeededRandom(searchSeed);
      const [formed, bad] = await form(random);
      const countSockets = async (): Promise<readonly number[]> => {
        await formed.leader(await formed.connect({ deadlineMs: 60_000 }));
        // A client holds one connection, or two when its first node does not lead.
        await formed.disconnectAll();
        await pause(SETTLE_MS);
        return socketCounts(formed);
      };
      const before = await countSockets();
      const administrator = await formed.connect({ deadlineMs: 60_000 });
      const history = await recordHistory({
        cluster: formed,
        clients: [...NODE_IDS.map((nodeId) => ({ endpoint: formed.node(nodeId).address, deadlineMs: CALL_MS })), {}],
        consistencies: ["linearizable"],
        seed: searchSeed,
        loadMs: LOAD_MS,
        answeredMin: ANSWERED_MIN,
        disturb: async () => {
          await pause(500 + random.below(4_000));
          const leader = await formed.leader(administrator, 60_000);
          return worsen(bad, leader.nodeId, random);
        },
      });
      const { operations, answeredCount, disturbances } = history;
      const troubles = TROUBLES.map(
        (trouble) => `${disturbances.filter((name) => name === trouble).length} ${trouble}`,
      );
      console.log(`bad network: ${answeredCount} answers of ${operations.length} calls; ${troubles.join(", ")}`);
      expect(historyViolations(operations)).toEqual([]);
      expect(history.lastScans).toHaveLength(1);
      expect(answeredCount).toBeGreaterThan(ANSWERED_MIN);
      await formed.disconnectAll();
      const after = await vi.waitFor(
        async () => {
          const counts = await countSockets();
          expect(total(counts)).toBeLessThanOrEqual(total(before));
          return counts;
        },
        { timeout: 60_000, interval: 500 },
      );
      console.log(`bad network: sockets of each node before ${before.join(", ")}, after ${after.join(", ")}`);
    },
  );
});
