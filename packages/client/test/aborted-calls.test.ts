import type { CallOptions } from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { json, listNamespaces, scanPages, type AspenClient } from "../src/index.ts";
import { RemoteClusterController } from "../src/remote-cluster-controller.ts";
import { KeyRequests } from "../src/keys/key-requests.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

type Calls<Methods> = Readonly<
  Record<keyof Methods & string, (client: AspenClient, options: CallOptions) => Promise<unknown>>
>;

const node: NodeRecord = { nodeId: 9, peerId: "peer-9", addresses: ["/memory/peer-9"] };
const set = { kind: "set", key: "a", value: new Uint8Array() } as const;
const range = { kind: "prefix", prefix: "" } as const;
const absent = { kind: "absent" } as const;
const hash = "0".repeat(64);

/** Every asynchronous method of every part of a client. Add a new method by hand, because tests are not type-checked. */
const store: Calls<AspenClient["store"]> = {
  write: (client, options) => client.store.write(set, options),
  get: (client, options) => client.store.get({ key: "a" }, options),
  getMulti: (client, options) => client.store.getMulti({ keys: ["a"] }, options),
  scan: (client, options) => client.store.scan({ range }, options),
  keepLeaseAlive: (client, options) => client.store.keepLeaseAlive(1, options),
  getLease: (client, options) => client.store.getLease({ leaseId: 1 }, options),
  clusterTime: (client, options) => client.store.clusterTime(options),
  listLeases: (client, options) => client.store.listLeases({}, options),
  watch: (client, options) => client.store.watch({ filter: range }, options),
  getStream: (client, options) => client.store.getStream({ key: "a" }, options),
  putStream: (client, options) => client.store.putStream({ key: "a", source: new Uint8Array() }, options),
  readBlob: (client, options) => client.store.readBlob({ hash, byteLength: 1 }, options),
};
const blobs: Calls<Omit<AspenClient["blobs"], "tags">> = {
  add: (client, options) => client.blobs.add(new Uint8Array(), options),
  get: (client, options) => client.blobs.get(hash, {}, options),
  getDirectory: (client, options) => client.blobs.getDirectory(hash, {}, options),
  list: (client, options) => client.blobs.list({}, options),
  status: (client, options) => client.blobs.status(hash, options),
  delete: (client, options) => client.blobs.delete(hash, options),
  collect: (client, options) => client.blobs.collect({}, options),
  startVerification: (client, options) => client.blobs.startVerification(options),
  verification: (client, options) => client.blobs.verification(options),
  ticket: (client, options) => client.blobs.ticket(hash, options),
};
const tags: Calls<AspenClient["blobs"]["tags"]> = {
  set: (client, options) => client.blobs.tags.set("a", hash, options),
  get: (client, options) => client.blobs.tags.get("a", options),
  list: (client, options) => client.blobs.tags.list({}, options),
  delete: (client, options) => client.blobs.tags.delete("a", options),
};
const documents: Calls<Omit<AspenClient["documents"], "open">> = {
  list: (client, options) => client.documents.list(options),
  create: (client, options) => client.documents.create("notes", options),
  ensure: (client, options) => client.documents.ensure("notes", options),
  change: (client, options) => client.documents.change("notes", {}, options),
  remove: (client, options) => client.documents.remove("notes", options),
  originOf: (client, options) => client.documents.originOf("a", options),
};
const notes = (client: AspenClient) => client.documents.open("notes");
const document: Calls<Omit<ReturnType<typeof notes>, "name">> = {
  get: (client, options) => notes(client).get("a", options),
  put: (client, options) => notes(client).put("a", "b", options),
  delete: (client, options) => notes(client).delete("a", options),
  write: (client, options) => notes(client).write([{ kind: "delete", key: "a" }], options),
  list: (client, options) => notes(client).list({}, options),
  changes: (client, options) => notes(client).changes(options).next(),
  createTicket: (client, options) => notes(client).createTicket(options),
  synchronize: (client, options) => notes(client).synchronize(options),
};
const controller: Calls<AspenClient["cluster"]> = {
  init: (client, options) => client.cluster.init([node], options),
  addLearner: (client, options) => client.cluster.addLearner(node, { ...options, waitForCatchUp: true }),
  promoteLearner: (client, options) => client.cluster.promoteLearner(9, options),
  changeMembership: (client, options) => client.cluster.changeMembership([9], options),
  removeNode: (client, options) => client.cluster.removeNode(9, options),
  transferLeadership: (client, options) => client.cluster.transferLeadership(9, options),
  currentState: (client, options) => client.cluster.currentState(options),
  getMetrics: (client, options) => client.cluster.getMetrics(options),
  triggerSnapshot: (client, options) => client.cluster.triggerSnapshot(options),
  getLeader: (client, options) => client.cluster.getLeader(options),
};
type Later = Omit<
  AspenClient,
  | "store"
  | "blobs"
  | "documents"
  | "sql"
  | "log"
  | "cluster"
  | "clusterId"
  | "namespace"
  | "withCodec"
  | "close"
  | symbol
>;
const own: Calls<Later> = {
  activity: (client, options) => client.activity(options),
  backup: (client, options) => client.backup(options).next(),
  issueTicket: (client, options) => client.issueTicket({ access: "read", ...options }),
  joinTicket: (client, options) => client.joinTicket(options),
  checkState: (client, options) => client.checkState(options),
  listNodes: (client, options) => client.listNodes(options),
  observe: (client, options) => client.observe(options),
  revokeTicket: (client, options) => client.revokeTicket("0".repeat(32), options),
  rotateSecret: (client, options) => client.rotateSecret({ step: "look" }, options),
  scanAll: (client, options) => client.scanAll({ range }, options).next(),
};
const sql: Calls<AspenClient["sql"]> = {
  query: (client, options) => client.sql.query({ sql: "SELECT 1" }, options),
};
const log: Calls<AspenClient["log"]> = {
  subscribe: (client, options) => client.log.subscribe({}, options),
};
type Namespaced = Omit<ReturnType<AspenClient["namespace"]>, "name" | "prefix" | "namespace">;
const namespaced: Calls<Namespaced> = {
  write: (client, options) => client.namespace("n").write(set, options),
  get: (client, options) => client.namespace("n").get({ key: "a" }, options),
  getMulti: (client, options) => client.namespace("n").getMulti({ keys: ["a"] }, options),
  scan: (client, options) => client.namespace("n").scan({ range }, options),
  keepLeaseAlive: (client, options) => client.namespace("n").keepLeaseAlive(1, options),
  getLease: (client, options) => client.namespace("n").getLease({ leaseId: 1 }, options),
  listLeases: (client, options) => client.namespace("n").listLeases({}, options),
  watch: (client, options) => client.namespace("n").watch({ filter: range }, options),
};
const typed = (client: AspenClient) => client.withCodec(json());
type Typed = Omit<ReturnType<typeof typed>, "store" | "codec">;
const typedStore: Calls<Typed> = {
  get: (client, options) => typed(client).get({ key: "a" }, options),
  getMulti: (client, options) => typed(client).getMulti({ keys: ["a"] }, options),
  scan: (client, options) => typed(client).scan({ range }, options),
  scanAll: (client, options) => typed(client).scanAll({ range }, options).next(),
  put: (client, options) => typed(client).put({ key: "a", value: 1 }, options),
  putMulti: (client, options) => typed(client).putMulti([{ key: "a", value: 1 }], options),
  watch: (client, options) => typed(client).watch({ filter: range }, options),
  delete: (client, options) => typed(client).delete({ key: "a" }, options),
  compareAndSwap: (client, options) => typed(client).compareAndSwap({ key: "a", value: 1, expected: absent }, options),
  compareAndDelete: (client, options) => typed(client).compareAndDelete({ key: "a", expected: absent }, options),
};
const free = {
  listNamespaces: (client: AspenClient, options: CallOptions) => listNamespaces(client.store, {}, options).next(),
  scanPages: (client: AspenClient, options: CallOptions) => scanPages(client.store, { range }, options).next(),
};

const parts = {
  store,
  documents,
  document,
  blobs,
  tags,
  sql,
  log,
  cluster: controller,
  client: own,
  namespace: namespaced,
  typed: typedStore,
  view: free,
};
const calls = Object.entries(parts).flatMap(([part, methods]) =>
  Object.entries(methods).map(([method, call]) => [`${part}.${method}`, call] as const),
);

describe.each(calls)("%s", (_name, call) => {
  test("ends immediately when its caller aborts, and sends nothing afterwards", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    cluster.faultOf = () => ({ isUnanswered: true });
    const { clock } = cluster;
    const abort = new AbortController();
    clock.setTimer(130, () => abort.abort("enough"));
    const startedAtMs = clock.nowMs();
    const outcome = clock.settle(call(client, { signal: abort.signal }));
    await expect(outcome).rejects.toMatchObject({ code: "timeout", retryable: false, cause: "enough" });
    expect(clock.nowMs() - startedAtMs).toBe(130);
    // A session is opened for all writes, and may need further hellos.
    const shared = new Set(["openSession", "hello"]);
    const requestsOf = () => cluster.seen.filter((seen) => !shared.has(seen.call.request.kind)).length;
    const before = requestsOf();
    await clock.advance(20_000);
    expect(requestsOf()).toBe(before);
  });

  test("is not sent when its signal is already aborted, and fails with the reason of the signal", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    const before = cluster.seen.length;
    const reason = new AspenError("shutting_down", "the program ends");
    await expect(call(client, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
    await cluster.clock.advance(100);
    expect(cluster.seen).toHaveLength(before);
  });

  test("ends at its deadline", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    cluster.faultOf = () => ({ isUnanswered: true });
    const startedAtMs = cluster.clock.nowMs();
    await expect(cluster.clock.settle(call(client, { deadlineMs: 130 }))).rejects.toMatchObject({ code: "timeout" });
    expect(cluster.clock.nowMs() - startedAtMs).toBe(130);
  });
});

test("the tables contain every method", () => {
  const methodsOf = (prototype: object) =>
    Object.getOwnPropertyNames(prototype).filter((name) => !["constructor", "__v_skip"].includes(name));
  expect(Object.keys(store).sort()).toEqual(methodsOf(KeyRequests.prototype).sort());
  expect(Object.keys(controller).sort()).toEqual(methodsOf(RemoteClusterController.prototype).sort());
});

describe("connecting", () => {
  test("ends immediately when its caller aborts, and leaves no connection open", async () => {
    for (const failure of ["no answer", "no node"] as const) {
      const cluster = await new ScriptedCluster().start(2);
      cluster.faultOf = () => (failure === "no answer" ? { isUnanswered: true } : undefined);
      if (failure === "no node") for (const nodeId of [1, 2]) await cluster.crash(nodeId);
      const transport = await cluster.transport("client");
      const abort = new AbortController();
      cluster.clock.setTimer(70, () => abort.abort("enough"));
      const startedAtMs = cluster.clock.nowMs();
      const connecting = cluster.connect({ transport, ownsTransport: true, signal: abort.signal });
      await expect(connecting).rejects.toMatchObject({ code: "timeout", retryable: false, cause: "enough" });
      expect(cluster.clock.nowMs() - startedAtMs).toBe(70);
      await cluster.clock.advance(10_000);
      expect(cluster.network.connectionCount).toBe(0);
      await expect(transport.connect("/memory/peer-1", { deadlineMs: 10 })).rejects.toMatchObject({
        code: "shutting_down",
      });
    }
  });

  test("does not start when its signal is already aborted", async () => {
    const cluster = await new ScriptedCluster().start(1);
    await expect(cluster.connect({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "timeout" });
    await cluster.clock.advance(100);
    expect(cluster.seen).toEqual([]);
  });

  test("waits until its transport has stopped, unless its caller aborts", async () => {
    for (const [ending, tookMs] of [
      [{ deadlineMs: 70 }, 90],
      [{ signal: AbortSignal.abort() }, 0],
    ] as const) {
      const cluster = await new ScriptedCluster().start(1);
      await cluster.crash(1);
      const transport = await cluster.transport("client");
      const stop = transport.stop.bind(transport);
      let isStopped = false;
      transport.stop = async () => {
        await new Promise<void>((resolve) => cluster.clock.setTimer(20, resolve));
        await stop();
        isStopped = true;
      };
      const startedAtMs = cluster.clock.nowMs();
      await expect(cluster.connect({ transport, ownsTransport: true, ...ending })).rejects.toBeInstanceOf(AspenError);
      expect([cluster.clock.nowMs() - startedAtMs, isStopped]).toEqual([tookMs, tookMs > 0]);
      await cluster.clock.advance(20);
      expect(isStopped).toBe(true);
    }
  });

  test("is not affected by its signal after it has succeeded", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const abort = new AbortController();
    const client = await cluster.connect({ signal: abort.signal });
    abort.abort();
    await cluster.clock.settle(client.store.get({ key: "a" }));
  });
});

test("a scan ends with its last page", async () => {
  const cluster = await new ScriptedCluster().start(1);
  await using client = await cluster.connect();
  const read = async (): Promise<void> => {
    for await (const page of scanPages(client.store, { range })) expect(page.entries).toEqual([]);
  };
  await cluster.clock.settle(read());
  expect(cluster.seenOf("scan")).toHaveLength(1);
});

test("a node is skipped when aborted calls show that it is silent, but not after one that was aborted at once", async () => {
  const cluster = await new ScriptedCluster().start(3);
  const client = await cluster.connect();
  const { clock } = cluster;
  const write = (options = {}) =>
    clock.settle(client.store.write({ kind: "set", key: "a", value: Uint8Array.of(1) }, options));
  const abortAfter = (delayMs: number) => {
    const abort = new AbortController();
    clock.setTimer(delayMs, () => abort.abort());
    return expect(write({ signal: abort.signal })).rejects.toMatchObject({ code: "timeout" });
  };
  await write();
  await clock.advance(10);
  const { faultOf } = cluster;
  cluster.faultOf = () => ({ isUnanswered: true });
  await abortAfter(5);
  cluster.faultOf = faultOf;
  await write({ deadlineMs: 100 });

  cluster.faultOf = () => ({ isUnanswered: true });
  for (let count = 0; count < 8; count += 1) await abortAfter(50);
  const asked = cluster.seenOf("write").map(({ nodeId }) => nodeId);
  expect(asked.at(-1)).not.toBe(asked.at(-8));
});
