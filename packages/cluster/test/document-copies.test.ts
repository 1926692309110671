import { SharedDocument } from "@aspenjs/docs-crdt";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import type { Partition } from "@aspenjs/transport/memory";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const RESET: Partition = { how: "reset", direction: "both" };
/** Questions to a member take longer than they may. */
const SLOW_MS = 600;

let cluster: MemoryCluster;
/** Writes to the document, and is not connected to the leader. */
let writer: number;
let copier: number;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  const { leader = 1 } = await cluster.node(1).controller.currentState();
  [writer = 0, copier = 0] = [1, 2, 3].filter((nodeId) => nodeId !== leader);
  await (await cluster.connectTo(leader)).documents.create("notes");
  const { documents } = await cluster.connectTo(writer);
  await documents.open("notes").put("title", "Trees");
  await copiedTitle();
  cluster.network.partition(`peer-${writer}`, `peer-${leader}`, RESET);
  cluster.network.partition(`peer-${writer}`, `peer-${copier}`, RESET);
  await documents.open("notes").put("title", "Forests");
});

afterEach(() => cluster.close());

async function copiedTitle(): Promise<string | undefined> {
  const { copies } = cluster.documentFilesOf(copier);
  copies.clear();
  await cluster.node(copier).copyDocuments("copies");
  const [rows] = copies.values();
  const copy = new MemoryStore();
  for (const { key, value } of rows) copy.put(key, value);
  return await new SharedDocument(copy).readText("title");
}

function setDelay(ms: number): void {
  cluster.network.setDelay({ kind: "fixed", ms }, `peer-${writer}`, `peer-${copier}`);
  cluster.network.setDelay({ kind: "fixed", ms }, `peer-${copier}`, `peer-${writer}`);
}

describe("DP2: a copy of the documents has what a member has written", () => {
  test("that was not connected, but can be reached", async () => {
    cluster.network.heal(`peer-${writer}`, `peer-${copier}`);
    expect(await copiedTitle()).toBe("Forests");
  });

  test("that responds late", async () => {
    setDelay(SLOW_MS);
    cluster.network.heal(`peer-${writer}`, `peer-${copier}`);
    const title = copiedTitle();
    await cluster.pass(4 * SLOW_MS);
    setDelay(0);
    expect(await title).toBe("Forests");
  });

  test("or there is no copy, if that member responds too late", async () => {
    setDelay(SLOW_MS);
    cluster.network.heal(`peer-${writer}`, `peer-${copier}`);
    await expect(copiedTitle()).rejects.toMatchObject({
      code: "unavailable",
      message: expect.stringContaining(`node ${writer} may have changes of the document "notes"`),
    });
  });

  test("unless that member cannot be reached", async () => {
    expect(await copiedTitle()).toBe("Trees");
  });
});
