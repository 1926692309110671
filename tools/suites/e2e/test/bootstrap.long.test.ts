/** Hosts that know only the cluster secret, or one other host, form a cluster by themselves. */
import { writeFile } from "node:fs/promises";
import { NameServer } from "@aspenjs/discovery/testing";
import type { NodeId } from "@aspenjs/ports";
import { describe, expect, onTestFinished, test } from "vitest";
import { timeUntil } from "../src/bounded-wait.ts";
import { EVERYWHERE, NamespacedCluster } from "../src/namespaced-cluster.ts";
import { namespaceProblem } from "../src/network-namespaces.ts";

const TOGETHER_MS_MAX = 60_000;
/** From the new address until the node takes part again. */
const BACK_MS_MAX = 30_000;
const ATTEMPT_MS_MAX = 5_000;
const FIVE: readonly NodeId[] = [1, 2, 3, 4, 5];
const FOUNDERS = FIVE.slice(0, 3);
const LATE = FIVE.slice(3);
const bytes = (text: string) => new TextEncoder().encode(text);

const problem = namespaceProblem();
if (problem !== undefined) console.log(`gathering skipped: ${problem}`);

async function createHosts(): Promise<NamespacedCluster> {
  const hosts = await NamespacedCluster.create(FIVE);
  onTestFinished(() => hosts.close());
  return hosts;
}

describe.skipIf(problem !== undefined)("hosts that know only the secret", { timeout: 300_000 }, () => {
  test("find each other by mDNS, found a cluster of all five, and follow one that moves", async () => {
    const moved: NodeId = 2;
    const made = await createHosts();
    const { network, processes } = made;
    const flags = ["--mdns", "--founding-nodes", "5"];
    await Promise.all(FIVE.map((nodeId) => made.start(nodeId, { flags, listen: EVERYWHERE })));
    const client = await made.connect(1, TOGETHER_MS_MAX);
    const votersMs = await made.formed(client, { voters: FIVE }, TOGETHER_MS_MAX);
    // It goes to the leader, which takes the write while the moved node is away.
    const writer = await processes.connect({ ticket: processes.ticket(FIVE.map((nodeId) => made.address(nodeId))) });
    const movedAtMs = performance.now();
    network.move(moved);
    await writer.store.write({ kind: "set", key: "moved", value: bytes("yes") }, { deadlineMs: BACK_MS_MAX });
    await timeUntil(BACK_MS_MAX, "the moved node takes part", async () => {
      // An attempt that began too early ends soon, so that the next can begin.
      const asked = await made.connect(moved, ATTEMPT_MS_MAX);
      try {
        return (await asked.store.get({ key: "moved" }, { deadlineMs: 2_000 })).entry !== undefined;
      } finally {
        await processes.disconnect(asked);
      }
    });
    const backMs = Math.round(performance.now() - movedAtMs);
    expect(backMs).toBeLessThan(BACK_MS_MAX);
    console.log(`gathering by mDNS: cluster after ${votersMs} ms, moved node after ${backMs} ms`);
  });

  test("find each other by DNS alone: three by service records found a cluster, two join by text records", async () => {
    const made = await createHosts();
    const resolver = await NameServer.listen(made.network.clientHost);
    try {
      const hostOf = (nodeId: NodeId): string => `host${nodeId}.orchard.test`;
      for (const nodeId of FOUNDERS) resolver.setHosts(hostOf(nodeId), [made.network.host(nodeId)]);
      const service = "_aspen._tcp.orchard.test";
      resolver.setServices(
        service,
        FOUNDERS.map((nodeId) => ({ host: hostOf(nodeId), port: 7_600 })),
      );
      const start = (nodeId: NodeId, ...names: readonly string[]) =>
        made.start(nodeId, { flags: ["--dns-servers", resolver.address, ...names], listen: EVERYWHERE });
      await Promise.all(FOUNDERS.map((nodeId) => start(nodeId, "--dns-services", service, "--founding-nodes", "3")));
      const client = await made.connect(1, TOGETHER_MS_MAX);
      const votersMs = await made.formed(client, { voters: FOUNDERS }, TOGETHER_MS_MAX);
      const texts = FOUNDERS.map((nodeId) => `dnsaddr=${made.address(nodeId)}`);
      resolver.setTexts("_dnsaddr.orchard.test", texts);
      await Promise.all(LATE.map((nodeId) => start(nodeId, "--dns-names", "orchard.test")));
      const learnersMs = await made.formed(client, { voters: FOUNDERS, learners: LATE }, TOGETHER_MS_MAX);
      console.log(`gathering by DNS: cluster after ${votersMs} ms, two more after ${learnersMs} ms`);
    } finally {
      resolver.close();
    }
  });
});

describe.skipIf(problem !== undefined)("hosts that know one other", { timeout: 300_000 }, () => {
  test("find all through the DHT, which each entered through one other host, and found a cluster of five", async () => {
    const made = await createHosts();
    const dht = (nodeId: NodeId): string => `/ip4/${made.network.host(nodeId)}/tcp/7601`;
    const start = (nodeId: NodeId) => {
      const entrance = nodeId === 1 ? [] : ["--dht-peers", dht(nodeId - 1)];
      const flags = ["--dht", "/ip4/0.0.0.0/tcp/7601", ...entrance, "--founding-nodes", "5"];
      return made.start(nodeId, { flags, listen: EVERYWHERE });
    };
    await Promise.all(FIVE.map(start));
    const client = await made.connect(1, TOGETHER_MS_MAX);
    const votersMs = await made.formed(client, { voters: FIVE }, TOGETHER_MS_MAX);
    console.log(`gathering by a DHT: cluster after ${votersMs} ms`);
  });
});

describe.skipIf(problem !== undefined)("hosts that know one ticket", { timeout: 300_000 }, () => {
  test("hear of each other from the host that it names, and found one cluster of all five", async () => {
    const made = await createHosts();
    await made.start(1, { flags: ["--founding-nodes", "5"], listen: EVERYWHERE });
    const client = await made.connect(1, TOGETHER_MS_MAX);
    const ticketFile = `${made.processes.directory}/join.ticket`;
    await writeFile(ticketFile, await client.joinTicket());
    const flags = ["--join-ticket-file", ticketFile, "--founding-nodes", "5"];
    const options = { flags, listen: EVERYWHERE, isGivenSecret: false };
    await Promise.all(FIVE.slice(1).map((nodeId) => made.start(nodeId, options)));
    const votersMs = await made.formed(client, { voters: FIVE }, TOGETHER_MS_MAX);
    console.log(`gathering by one ticket: cluster after ${votersMs} ms`);
  });
});
