import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { AspenClient } from "@aspenjs/client";
import { clusterControllerCases, keyValueStoreCases } from "@aspenjs/store-tests";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { ProcessCluster } from "../src/process-cluster.ts";

/** The acceptance suites of both contracts against real processes: log files, SQLite, libp2p and the real client. */
const members = [1, 2, 3];
let cluster: ProcessCluster;
let client: AspenClient;
let nextNodeId = 10;

beforeAll(async () => {
  cluster = await ProcessCluster.form(members.length, ["--value-bytes-max", "1048576"]);
  client = await cluster.connect({ deadlineMs: 30_000 });
}, 180_000);

afterAll(async () => {
  await cluster.close();
}, 60_000);

/** The nodes write their registry about once a minute: a case that counts revisions meanwhile runs again. */
async function undisturbed(run: () => Promise<void>): Promise<void> {
  const before = await client.listNodes();
  try {
    await run();
  } catch (error) {
    // A linearizable read: afterwards the node that is asked has applied the write that disturbed the case.
    await client.store.get({ key: "disturbed" });
    if (isDeepStrictEqual(await client.listNodes(), before)) throw error;
    console.log("the nodes wrote in the registry meanwhile: once more");
    await run();
  }
}

describe("the key-value store of three processes", () => {
  for (const { name, run } of keyValueStoreCases) {
    test(name, () => undisturbed(() => run({ store: client.store, pass: sleep })), 120_000);
  }

  test("a read at any node sees the write that was acknowledged before it", async () => {
    const readers = await Promise.all(members.map((id) => cluster.connect({ endpoint: cluster.node(id).address })));
    for (let count = 0; count < 20; count += 1) {
      const value = new TextEncoder().encode(String(count));
      await client.store.write({ kind: "set", key: "fresh", value });
      const read = await Promise.all(readers.map((reader) => reader.store.get({ key: "fresh" })));
      expect(read.map(({ entry }) => entry?.value)).toEqual(readers.map(() => value));
    }
    await Promise.all(readers.map((reader) => cluster.disconnect(reader)));
  }, 120_000);
});

describe("the controller of three processes", () => {
  const others: ProcessCluster[] = [];

  /** Nodes that no case uses any more would slow down the next ones. */
  afterEach(async () => {
    const unused = [...cluster.nodes.values()].filter(({ nodeId }) => !members.includes(nodeId));
    for (const { nodeId } of unused) cluster.nodes.delete(nodeId);
    await Promise.all([...unused.map((node) => node.kill()), ...others.splice(0).map((other) => other.close())]);
  });

  const subject = {
    get controller() {
      return client.cluster;
    },
    newNode: async () => {
      nextNodeId += 1;
      return (await cluster.startNode(nextNodeId)).record;
    },
    newCluster: async () => {
      const other = await ProcessCluster.create();
      others.push(other);
      const [first, second] = await Promise.all([other.startNode(1), other.startNode(2)]);
      const founder = await other.connect({ endpoint: first.address, deadlineMs: 30_000 });
      return { controller: founder.cluster, members: [first.record, second.record] };
    },
    pause: (delayMs: number) => new Promise<void>((resolve) => setTimeout(resolve, delayMs)),
  };
  for (const { name, run } of clusterControllerCases) test(name, () => run(subject), 240_000);
});
