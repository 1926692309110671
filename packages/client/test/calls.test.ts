import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

describe("a client", () => {
  test("writes and reads through the leader, after one hello", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    const { clock } = cluster;
    expect(client.clusterId).toBe("scripted");
    expect(await clock.settle(client.store.write(set("a")))).toEqual({ kind: "set", revision: 1 });
    expect(await clock.settle(client.store.write(set("a", "w")))).toMatchObject({ revision: 2 });
    const { entry, revision } = await clock.settle(client.store.get({ key: "a" }));
    expect(entry).toMatchObject({ key: "a", version: 2, modRevision: 2 });
    expect(revision).toBe(2);
    expect(cluster.seenOf("openSession")).toHaveLength(1);
    const asked = cluster.seen.filter(({ call }) => call.request.kind !== "hello").map(({ nodeId }) => nodeId);
    expect(new Set(asked)).toEqual(new Set([1]));
    expect(cluster.seenOf("hello").filter(({ nodeId }) => nodeId === 1)).toHaveLength(1);
  });

  test("numbers its writes and acknowledges answered ones", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    for (const key of ["a", "b", "c"]) await cluster.clock.settle(client.store.write(set(key)));
    const sessions = cluster.seenOf("write").map(({ call }) => call.request.kind === "write" && call.request.session);
    const first = sessions[0].sequence;
    expect(sessions).toEqual([
      { sessionId: 1, sequence: first, acknowledgedThrough: first - 1 },
      { sessionId: 1, sequence: first + 1, acknowledgedThrough: first },
      { sessionId: 1, sequence: first + 2, acknowledgedThrough: first + 1 },
    ]);
  });

  test("sends the remaining time of a call", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.get({ key: "a" }, { deadlineMs: 700 }));
    expect(cluster.seenOf("get")[0]?.call.deadlineMs).toBe(700);
  });

  test("rejects invalid arguments without sending a request", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const { store, cluster: controller, issueTicket } = await cluster.connect();
    const before = cluster.seen.length;
    const refused: readonly (readonly [string, () => Promise<unknown>])[] = [
      ["invalid_request", () => store.write(set(""))],
      ["invalid_request", () => store.write(set("\u0000system"))],
      ["key_too_large", () => store.get({ key: "k".repeat(1_025) })],
      ["invalid_request", () => store.scan({ range: { kind: "prefix", prefix: "" }, limit: 10_001 })],
      ["invalid_request", () => store.scan({ range: { kind: "prefix", prefix: "\ud800" } })],
      ["invalid_request", () => store.get({ key: "k" }, { deadlineMs: 0 })],
      ["invalid_request", () => store.get({ key: "k" }, { deadlineMs: Number.NaN })],
      ["invalid_request", () => controller.removeNode(0)],
      ["invalid_request", () => controller.addLearner({ nodeId: 1, peerId: "", addresses: [] })],
    ];
    for (const [code, call] of refused) await expect(call()).rejects.toMatchObject({ code });
    expect(issueTicket).toBeTypeOf("function");
    expect(cluster.seen).toHaveLength(before);
  });

  test.each([
    ["does not know the exchange of features", new AspenError("invalid_request", "not a request of this protocol")],
    ["lists too few features", ["largeValues", "writeLevel1"]],
  ])("says at once that a node is too old if it %s", async (_name, features) => {
    const cluster = await new ScriptedCluster().start(2);
    cluster.features = features;
    await expect(cluster.connect()).rejects.toMatchObject({
      code: "unsupported",
      message: expect.stringContaining("upgrade the nodes"),
    });
    expect(cluster.clock.nowMs()).toBeLessThan(100);
  });

  test("advises an upgrade if a node does not know a request", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.faultOf = () => ({ refuse: new AspenError("invalid_request", "not a request of this protocol") });
    await expect(cluster.clock.settle(client.observe())).rejects.toThrow("upgrade the nodes");
  });

  test("passes a node's refusal on unchanged and at once", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    const refuse = new AspenError("forbidden", "outside of the ticket", { details: { prefix: "app/" } });
    cluster.faultOf = ({ kind }) => (kind === "get" ? { refuse } : undefined);
    await expect(cluster.clock.settle(client.store.get({ key: "a" }))).rejects.toMatchObject({
      code: "forbidden",
      message: "outside of the ticket",
      details: { prefix: "app/" },
    });
    expect(cluster.seenOf("get")).toHaveLength(1);
  });

  test("a client that may not write can still read", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    const refuse = new AspenError("forbidden", "read only");
    cluster.faultOf = ({ kind }) => (kind === "openSession" ? { refuse } : undefined);
    await expect(cluster.clock.settle(client.store.write(set("a")))).rejects.toMatchObject({ code: "forbidden" });
    await cluster.clock.settle(client.store.get({ key: "a" }));
  });

  test("issues tickets", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    const text = await cluster.clock.settle(client.issueTicket({ access: "read", keyPrefixes: ["a/"] }));
    expect(text).toMatch(/^aspenclient/);
    expect(await cluster.clock.settle(client.joinTicket())).toBe("aspenq");
    await expect(client.issueTicket({ access: "read", ttlMs: 0 })).rejects.toMatchObject({ code: "invalid_request" });
  });
});

describe("bounds", () => {
  test("a thousand calls run, ten thousand wait, and one more is rejected until slots are released", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.faultOf = ({ kind }) => (kind.startsWith("get") ? { delayMs: 50 } : undefined);
    const calls = Array.from({ length: 11_000 }, () => client.store.get({ key: "a" }, { deadlineMs: 60_000 }));
    await expect(client.store.get({ key: "a" })).rejects.toMatchObject({ code: "resource_exhausted", retryable: true });
    await cluster.clock.advance(10);
    expect(cluster.askedKeys).toHaveLength(1_000);
    await cluster.clock.settle(Promise.all(calls));
    expect(cluster.askedKeys).toHaveLength(11_000);
    await cluster.clock.settle(client.store.get({ key: "a" }));
  });

  test("calls that were aborted or timed out release their slots", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.faultOf = ({ kind }) => (kind.startsWith("get") ? { isUnanswered: true } : undefined);
    const controller = new AbortController();
    const aborted = Array.from({ length: 900 }, () => client.store.get({ key: "a" }, { signal: controller.signal }));
    const late = Array.from({ length: 600 }, () => client.store.get({ key: "a" }, { deadlineMs: 30 }));
    const ended = Promise.allSettled([...aborted, ...late]);
    await cluster.clock.advance(5);
    controller.abort();
    const outcomes = await cluster.clock.settle(ended);
    expect(outcomes.every(({ status }) => status === "rejected")).toBe(true);
    expect(cluster.clock.nowMs()).toBeLessThan(100);
    cluster.faultOf = () => undefined;
    await cluster.clock.settle(Promise.all(Array.from({ length: 1_500 }, () => client.store.get({ key: "a" }))));
  });

  test("a thousand writes of one tick share one session and finish in one round trip", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    const writes = Array.from({ length: 1_000 }, (_, index) => client.store.write(set(`k${index}`)));
    await cluster.clock.settle(Promise.all(writes));
    expect(cluster.log.sessionsOpened).toBe(1);
    expect([...cluster.log.setCounts.values()].every((count) => count === 1)).toBe(true);
    expect(cluster.seenOf("write")).toHaveLength(1_000);
  });
});

describe("the end of a call", () => {
  test("comes exactly at its deadline, and says whether the write may have taken effect", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.faultOf = ({ kind }) => (kind === "write" ? { isUnanswered: true } : undefined);
    const startedAtMs = cluster.clock.nowMs();
    await expect(cluster.clock.settle(client.store.write(set("b"), { deadlineMs: 250 }))).rejects.toMatchObject({
      code: "timeout",
      details: { deadlineMs: 250, outcome: "unknown" },
    });
    expect(cluster.clock.nowMs() - startedAtMs).toBe(250);

    await cluster.crash(1);
    await cluster.clock.advance(5);
    await expect(cluster.clock.settle(client.store.write(set("c"), { deadlineMs: 250 }))).rejects.toMatchObject({
      code: "unavailable",
      details: { outcome: "not_applied" },
      cause: { code: "unavailable" },
    });
  });

  test("comes with the caller's abort, with the reason if that is an AspenError", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.faultOf = ({ kind }) => (kind.startsWith("get") ? { isUnanswered: true } : undefined);
    const first = new AbortController();
    const second = new AbortController();
    const calls = Promise.allSettled([first, second].map(({ signal }) => client.store.get({ key: "a" }, { signal })));
    await cluster.clock.advance(5);
    first.abort();
    second.abort(new AspenError("shutting_down", "the program ends"));
    const [plain, reasoned] = await calls;
    expect(plain).toMatchObject({ status: "rejected", reason: { code: "timeout", retryable: false } });
    expect(reasoned).toMatchObject({ status: "rejected", reason: { code: "shutting_down" } });
    await expect(client.store.get({ key: "a" }, { signal: first.signal })).rejects.toMatchObject({ code: "timeout" });
  });

  test("comes 5 s after close, for running, waiting and later calls", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.faultOf = ({ kind }) => (kind.startsWith("get") ? { isUnanswered: true } : undefined);
    const calls = Promise.allSettled(Array.from({ length: 2_000 }, () => client.store.get({ key: "a" })));
    await cluster.clock.advance(5);
    const startMs = cluster.clock.nowMs();
    const closed = client.close();
    await cluster.clock.advance(4_999);
    const sentCount = cluster.askedKeys.length;
    await cluster.clock.settle(closed);
    expect(cluster.clock.nowMs() - startMs).toBeCloseTo(5_000, -2);
    for (const outcome of await calls) {
      expect(outcome).toMatchObject({ status: "rejected", reason: { code: "shutting_down" } });
    }
    expect(cluster.askedKeys).toHaveLength(sentCount);
    await expect(client.store.get({ key: "a" })).rejects.toMatchObject({ code: "shutting_down" });
    expect(cluster.log.sessions.size).toBe(0);
    await client.close();
  });

  test("close ends the connections that the client opened, and stops an owned transport", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const transport = await cluster.transport("owned");
    {
      await using client = await cluster.connect({ transport, ownsTransport: true });
      await cluster.clock.settle(client.store.get({ key: "a" }));
    }
    await cluster.clock.advance(5);
    expect(cluster.network.connectionCount).toBe(0);
    await expect(transport.connect("/memory/peer-1", { deadlineMs: 10 })).rejects.toMatchObject({
      code: "shutting_down",
    });
  });
});
