/** Hosts on one network, each with a process, an interface and an address of its own, find each other. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { NameServer } from "@aspenjs/discovery/testing";
import type { FoundPeer, NodeId } from "@aspenjs/ports";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { eventually } from "../src/bounded-wait.ts";
import { namespaceProblem, NetworkNamespaces } from "../src/network-namespaces.ts";

const HOST_PROGRAM = fileURLToPath(new URL("programs/seeking-host.ts", import.meta.url));
const NODE_IDS: readonly NodeId[] = [1, 2, 3];
/** Another cluster, on the same network. */
const STRANGER_IDS: readonly NodeId[] = [4, 5];
/** Belongs to the first cluster but listens on loopback alone: it hears of the others, and they do not hear of it. */
const LOOPBACK_ID: NodeId = 6;
const CLUSTER = "orchard.test";
const OTHER_CLUSTER = "meadow.test";
/** For processes to start and to find each other, on a busy machine. */
const FIRST_MS_MAX = 90_000;
/** The longest time that a new address may stay unknown. */
const MOVED_MS_MAX = 30_000;

const problem = namespaceProblem();
if (problem !== undefined) console.log(`discovery between machines skipped: ${problem}`);

const peerIdOf = (nodeId: NodeId): string => `peer${nodeId}`;

class SeekingHost {
  readonly nodeId: NodeId;
  readonly heard: FoundPeer[] = [];
  readonly #child: ChildProcess;

  constructor(nodeId: NodeId, network: NetworkNamespaces, words: readonly string[]) {
    this.nodeId = nodeId;
    const command = [...network.wrapper(nodeId), process.execPath, "--conditions=@aspenjs/source", HOST_PROGRAM];
    this.#child = spawn(command[0] ?? "", [...command.slice(1), peerIdOf(nodeId), ...words], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    if (this.#child.stdout === null) throw new Error("the output is a pipe");
    createInterface(this.#child.stdout).on("line", (line) => this.heard.push(JSON.parse(line) as FoundPeer));
  }

  /** Whether the last hint about the other host has its current address. */
  knows(nodeId: NodeId, network: NetworkNamespaces): boolean {
    const last = this.heard.findLast(({ peerId }) => peerId === peerIdOf(nodeId));
    return last?.addresses.join(" ") === `/ip4/${network.host(nodeId)}/tcp/7600`;
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null) return;
    const exited = once(this.#child, "exit");
    this.#child.stdin?.end();
    await exited;
  }
}

describe.skipIf(problem !== undefined)("machines on one network", { timeout: 240_000 }, () => {
  let network: NetworkNamespaces;
  let hosts: SeekingHost[];

  beforeEach(() => {
    network = new NetworkNamespaces([...NODE_IDS, ...STRANGER_IDS, LOOPBACK_ID]);
    hosts = [];
  });

  afterEach(async () => {
    for (const host of hosts) await host.stop();
    network.close();
  });

  function start(nodeId: NodeId, ...words: readonly string[]): SeekingHost {
    const host = new SeekingHost(nodeId, network, words);
    hosts.push(host);
    return host;
  }

  const allKnow = (cluster: readonly SeekingHost[]): boolean =>
    cluster.every((host) => cluster.every((other) => other === host || host.knows(other.nodeId, network)));

  /** Changes the address of one host. @returns after how many milliseconds the others knew it */
  async function timeMove(cluster: readonly SeekingHost[], move: (nodeId: NodeId) => void): Promise<number> {
    const movedAtMs = performance.now();
    move(2);
    await eventually(MOVED_MS_MAX, "the others know where it went", () => allKnow(cluster));
    return Math.round(performance.now() - movedAtMs);
  }

  test("find each other by mDNS, not those of another cluster, and a changed address within 30 s", async () => {
    const cluster = NODE_IDS.map((nodeId) => start(nodeId, CLUSTER, "mdns"));
    const strangers = STRANGER_IDS.map((nodeId) => start(nodeId, OTHER_CLUSTER, "mdns"));
    const hidden = start(LOOPBACK_ID, CLUSTER, "loopback");
    const doesHiddenKnow = (): boolean => cluster.every(({ nodeId }) => hidden.knows(nodeId, network));
    const areComplete = (): boolean => allKnow(cluster) && allKnow(strangers) && doesHiddenKnow();
    await eventually(FIRST_MS_MAX, "both clusters are complete", areComplete);
    const movedMs = await timeMove(cluster, (nodeId) => network.move(nodeId));
    console.log(`mDNS: a new address was known after ${movedMs} ms`);
    const heardBy = (group: readonly SeekingHost[]): Set<string> =>
      new Set(group.flatMap(({ heard }) => heard.map(({ peerId }) => peerId)));
    expect(heardBy(cluster)).toEqual(new Set(NODE_IDS.map(peerIdOf)));
    expect(heardBy(strangers)).toEqual(new Set(STRANGER_IDS.map(peerIdOf)));
  });

  test("find each other by mDNS again after an interface was replaced by another one with its address", async () => {
    const cluster = NODE_IDS.map((nodeId) => start(nodeId, CLUSTER, "mdns"));
    await eventually(FIRST_MS_MAX, "all know each other", () => allKnow(cluster));
    network.replaceInterface(3);
    const movedMs = await timeMove(cluster, (nodeId) => network.move(nodeId));
    console.log(`mDNS: after ${movedMs} ms on a new interface`);
  });

  test("find each other by a resolver on their network, and a changed address within 30 s", async () => {
    const resolver = await NameServer.listen(network.clientHost);
    const publish = (): void => {
      const texts = NODE_IDS.map((nodeId) => `dnsaddr=/ip4/${network.host(nodeId)}/tcp/7600/p2p/${peerIdOf(nodeId)}`);
      resolver.setTexts(`_dnsaddr.${CLUSTER}`, texts);
    };
    try {
      publish();
      const cluster = NODE_IDS.map((nodeId) => start(nodeId, CLUSTER, "dns", resolver.address));
      await eventually(FIRST_MS_MAX, "all know each other", () => allKnow(cluster));
      const movedMs = await timeMove(cluster, (nodeId) => {
        network.move(nodeId);
        publish();
      });
      console.log(`DNS: a new address was known after ${movedMs} ms`);
    } finally {
      resolver.close();
    }
  });
});
