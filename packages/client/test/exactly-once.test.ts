import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { firstRequests, ScriptedCluster, set } from "./scripted-cluster.ts";

const UNAVAILABLE = new AspenError("unavailable", "no quorum");

/** The sequence number of the client's first, second or later write. */
const nth = (cluster, position) => cluster.seenOf("write")[0].call.request.session.sequence + position - 1;

describe("exactly once", () => {
  test("a write whose response was lost takes effect once, and returns its first result", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.faultOf = firstRequests(1, "write", { loseAnswer: true });
    expect(await cluster.clock.settle(client.store.write(set("b")))).toEqual({ kind: "set", revision: 2 });
    expect(cluster.log.setCounts.get("b")).toBe(1);
    const [sent, again] = cluster.seenOf("write").slice(-2);
    expect(sent?.call.request).toMatchObject({ session: { sequence: nth(cluster, 2) } });
    expect(again?.call.request).toMatchObject({ session: { sequence: nth(cluster, 2) } });
  });

  test("a write that reaches the log twice takes effect once", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.faultOf = ({ kind }) => (kind === "write" ? { repeat: true } : undefined);
    expect(await cluster.clock.settle(client.store.write(set("a")))).toEqual({ kind: "set", revision: 1 });
    expect(cluster.log.setCounts.get("a")).toBe(1);
  });

  test("a session that expired between writes is opened again without an error", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.log.sessions.clear();
    const writes = ["b", "c", "d"].map((key) => client.store.write(set(key)));
    expect(await cluster.clock.settle(Promise.all(writes))).toHaveLength(3);
    expect(cluster.log.sessionsOpened).toBe(2);
    expect([...cluster.log.setCounts.values()]).toEqual([1, 1, 1, 1]);
  });

  test("CS4: when the session expires while a write may have taken effect, its outcome is unknown", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    const lose = firstRequests(1, "write", { loseAnswer: true });
    cluster.faultOf = (request) => {
      const fault = lose(request);
      // The second try finds the session gone.
      if (request.kind === "write" && fault === undefined) cluster.log.sessions.clear();
      return fault;
    };
    await expect(cluster.clock.settle(client.store.write(set("b")))).rejects.toMatchObject({
      code: "timeout",
      retryable: false,
      details: { outcome: "unknown" },
    });
    expect(cluster.log.setCounts.get("b")).toBe(1);
    cluster.faultOf = () => undefined;
    await cluster.clock.settle(client.store.write(set("c")));
    expect(cluster.log.sessionsOpened).toBe(2);
  });

  test("CS4: when the session expires after an attempt timed out, the write is not repeated", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.faultOf = firstRequests(1, "write", { isUnanswered: true });
    const write = client.store.write(set("b"));
    write.catch(() => {});
    await cluster.clock.advance(400);
    cluster.log.sessions.clear();
    await expect(cluster.clock.settle(write)).rejects.toMatchObject({ details: { outcome: "unknown" } });
    expect(cluster.log.setCounts.get("b")).toBe(1);
  });

  test("CS2: after a refusal that proves no effect, the write is retried in a new session", async () => {
    const cluster = await new ScriptedCluster().start(2);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.log.sessions.clear();
    cluster.leader = 2;
    await cluster.clock.settle(client.store.write(set("b")));
    expect(cluster.log.setCounts.get("b")).toBe(1);
  });

  test("CS3: an aborted write is acknowledged with the next one, and cannot take effect later", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    const controller = new AbortController();
    cluster.faultOf = firstRequests(1, "write", { refuse: UNAVAILABLE });
    const abandoned = client.store.write(set("b"), { signal: controller.signal });
    abandoned.catch(() => {});
    await cluster.clock.advance(2);
    controller.abort();
    await expect(abandoned).rejects.toMatchObject({ code: "timeout", details: { outcome: "unknown" } });
    await cluster.clock.settle(client.store.write(set("c")));
    expect(cluster.seenOf("write").at(-1)?.call.request).toMatchObject({
      session: { sequence: nth(cluster, 3), acknowledgedThrough: nth(cluster, 2) },
    });
    expect(cluster.log.write(set("b"), { sessionId: 1, sequence: nth(cluster, 2), acknowledgedThrough: 0 })).toEqual({
      kind: "sequenceRefused",
      reason: "acknowledged",
    });
    expect(cluster.log.setCounts.has("b")).toBe(false);
  });

  test("CD1: a call that ends while the client connects is never sent", async () => {
    const cluster = await new ScriptedCluster().start(2);
    const client = await cluster.connect({ ticket: cluster.ticket({ addresses: ["/memory/peer-1"] }) });
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.leader = 2;
    await cluster.clock.settle(client.cluster.currentState());
    cluster.network.setDelay({ kind: "fixed", ms: 50 }, "client", "peer-2");
    const calls = Promise.allSettled([
      client.store.write(set("b"), { deadlineMs: 30 }),
      client.store.get({ key: "b" }, { deadlineMs: 30 }),
    ]);
    for (const outcome of await cluster.clock.settle(calls)) {
      expect(outcome).toMatchObject({ reason: { code: "timeout", details: { outcome: "not_applied" } } });
    }
    await cluster.clock.advance(1_000);
    expect(cluster.seen.filter(({ nodeId }) => nodeId === 2).map(({ call }) => call.request.kind)).toEqual(["hello"]);
  });

  test("an unanswered write does not stop later writes, and the window holds", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.faultOf = (request) =>
      request.kind === "write" && request.command.kind === "set" && request.command.key === "slow"
        ? { isUnanswered: true }
        : undefined;
    const slow = client.store.write(set("slow"), { deadlineMs: 1_000 });
    slow.catch(() => {});
    const others = Array.from({ length: 3_000 }, (_, index) => client.store.write(set(`k${index}`)));
    await cluster.clock.settle(Promise.all(others));
    await expect(slow).rejects.toMatchObject({ code: "timeout" });
    expect([...cluster.log.setCounts.values()].every((count) => count === 1)).toBe(true);
    for (const { call } of cluster.seenOf("write")) {
      if (call.request.kind !== "write" || call.request.session === undefined) throw new Error("without a session");
      const { sequence, acknowledgedThrough } = call.request.session;
      expect(sequence - acknowledgedThrough).toBeLessThanOrEqual(1_000);
    }
  });

  test("CS2: a write that is rejected as too far ahead gets a new number, so that the window can move", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    const real = cluster.log.write.bind(cluster.log);
    // As a session that holds too many bytes of results does: rejects until something is acknowledged.
    cluster.log.write = (command, session) =>
      session?.sequence === nth(cluster, 2)
        ? { kind: "sequenceRefused", reason: "tooFarAhead" }
        : real(command, session);
    await cluster.clock.settle(client.store.write(set("b")));
    expect(cluster.seenOf("write").at(-1)?.call.request).toMatchObject({
      session: { sequence: nth(cluster, 3), acknowledgedThrough: nth(cluster, 2) },
    });
    expect(cluster.log.setCounts.get("b")).toBe(1);
  });

  test("CS1: a write with an unknown outcome keeps its number when it is rejected as too far ahead", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    cluster.faultOf = firstRequests(1, "write", { refuse: UNAVAILABLE });
    const real = cluster.log.write.bind(cluster.log);
    let refused = 0;
    cluster.log.write = (command, session) =>
      (refused += 1) === 1 ? { kind: "sequenceRefused", reason: "tooFarAhead" } : real(command, session);
    await cluster.clock.settle(client.store.write(set("b")));
    const sequences = cluster.seenOf("write").map(({ call }) => {
      return call.request.kind === "write" ? call.request.session?.sequence : undefined;
    });
    expect(sequences).toEqual([1, 2, 2, 2].map((position) => nth(cluster, position)));
  });

  test("writes whose session cannot be opened end at their own deadlines, with the reason", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.faultOf = ({ kind }) => (kind === "openSession" ? { refuse: UNAVAILABLE } : undefined);
    const short = client.store.write(set("a"), { deadlineMs: 100 });
    short.catch(() => {});
    const long = client.store.write(set("b"), { deadlineMs: 30_000 });
    await expect(cluster.clock.settle(short)).rejects.toMatchObject({
      code: "unavailable",
      details: { outcome: "not_applied" },
      cause: { message: "no quorum" },
    });
    await cluster.clock.advance(15_000);
    cluster.faultOf = () => undefined;
    await cluster.clock.settle(long);
    expect(cluster.log.setCounts).toEqual(new Map([["b", 1]]));
  });
});
