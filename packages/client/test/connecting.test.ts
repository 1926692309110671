import { ticketError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { connectClient } from "../src/index.ts";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

describe("tickets", () => {
  test.each([
    ["invalid_request", "nonsense"],
    ["invalid_request", "aspenq"],
    ["invalid_request", "aspenclientq"],
  ])("text that is no client ticket is rejected without dialing: %s %s", async (code, ticket) => {
    const cluster = await new ScriptedCluster().start(1);
    await expect(cluster.connect({ ticket })).rejects.toMatchObject({ code });
    expect(cluster.seen).toHaveLength(0);
  });

  test("connecting fails when every node rejects an expired ticket", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const ticket = cluster.ticket({ expiresAtMs: cluster.clock.wallMs() });
    await expect(cluster.connect({ ticket })).rejects.toMatchObject({
      code: "unauthorized",
      details: { reason: "expired" },
    });
    expect(cluster.clock.nowMs()).toBeLessThan(100);
  });

  test("calls fail with the reason when the ticket expires on an open connection", async () => {
    const cluster = await new ScriptedCluster().start(2);
    const client = await cluster.connect({ ticket: cluster.ticket({ expiresAtMs: cluster.clock.wallMs() + 1_000 }) });
    await cluster.clock.settle(client.store.get({ key: "a" }));
    await cluster.clock.advance(1_000);
    await expect(cluster.clock.settle(client.store.get({ key: "a" }))).rejects.toMatchObject({
      code: "unauthorized",
      details: { reason: "expired" },
    });
  });

  test("a node that forgot the hello gets another one", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    cluster.nodes.get(1)?.tickets.clear();
    await cluster.clock.settle(client.store.get({ key: "a" }));
    expect(cluster.seenOf("hello")).toHaveLength(2);
  });

  test("a node that keeps forgetting the hello ends the call", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    const refuse = new AspenError("unauthorized", "no hello yet");
    cluster.faultOf = ({ kind }) => (kind === "get" ? { refuse } : undefined);
    await expect(cluster.clock.settle(client.store.get({ key: "a" }))).rejects.toMatchObject({ code: "unauthorized" });
    expect(cluster.seenOf("get")).toHaveLength(2);
  });

  test("CC2: the ticket is not sent to a peer that took over a member's address", async () => {
    const cluster = await new ScriptedCluster().start(2);
    const impostor = "/memory/impostor";
    await cluster.startNode(7, "impostor");
    cluster.nodes.delete(7);
    cluster.namedMembers = [
      { nodeId: 1, peerId: "peer-1", addresses: ["/memory/peer-1"] },
      { nodeId: 2, peerId: "peer-2", addresses: [impostor] },
    ];
    const client = await cluster.connect({ ticket: cluster.ticket({ addresses: ["/memory/peer-1"] }) });
    cluster.leader = 2;
    const write = client.store.write(set("a"), { deadlineMs: 500 });
    await expect(cluster.clock.settle(write)).rejects.toMatchObject({ code: "unavailable" });
    expect(cluster.seen.filter(({ nodeId }) => nodeId === 7)).toEqual([]);
  });

  test("CC3: a node of another cluster gets no request after the hello", async () => {
    const cluster = await new ScriptedCluster().start(1);
    cluster.clusterId = "another";
    await expect(cluster.connect()).rejects.toMatchObject({ code: "unauthorized" });
    expect(cluster.seen.every(({ call }) => call.request.kind === "hello")).toBe(true);
    cluster.clusterId = undefined;
    await cluster.connect({ transport: await cluster.transport("client-2") });
  });
});

describe("a member that became part of another cluster", () => {
  /** Node 1 rejects the ticket, and the others answer nothing before this time. */
  async function started(untilMs: number): Promise<ScriptedCluster> {
    const cluster = new ScriptedCluster();
    cluster.serveWatches = async (stream) => {
      if (cluster.clock.nowMs() < untilMs) throw new AspenError("unavailable", "the node starts");
      for await (const _request of stream);
    };
    await cluster.start(3);
    cluster.leader = 2;
    cluster.faultOf = ({ kind }, nodeId) => {
      if (nodeId === 1) return { refuse: ticketError("otherCluster") };
      const isStarting = cluster.clock.nowMs() < untilMs && kind !== "hello" && kind !== "exchangeFeatures";
      return isStarting ? { refuse: new AspenError("unavailable", "no leader") } : undefined;
    };
    return cluster;
  }

  test("does not end calls while the others elect a leader", async () => {
    const cluster = await started(2_000);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    expect(cluster.log.setCounts.get("a")).toBe(1);
  });

  test("rejects a new client at once when no other node can be reached", async () => {
    const cluster = await started(0);
    const ticket = cluster.ticket();
    await cluster.crash(2);
    await cluster.crash(3);
    await expect(cluster.connect({ ticket })).rejects.toMatchObject({ details: { reason: "otherCluster" } });
    expect(cluster.clock.nowMs()).toBeLessThan(100);
  });

  test("does not end a watch while the others cannot serve it", async () => {
    const cluster = await started(2_000);
    const client = await cluster.connect();
    const watching = client.store.watch({ filter: { kind: "key", key: "a" } }, { deadlineMs: 1_000 });
    await expect(cluster.clock.settle(watching)).rejects.toMatchObject({ code: "timeout" });
  });

  test("does not end a transfer", async () => {
    const cluster = await started(0);
    cluster.leader = 1;
    cluster.serveValues = () => Promise.reject(new AspenError("value_too_large", "the disk is too small"));
    const client = await cluster.connect();
    await cluster.clock.advance(5_000);
    const adding = client.blobs.add(new Uint8Array(10));
    await expect(cluster.clock.settle(adding)).rejects.toMatchObject({ code: "value_too_large" });
  });
});

describe("connecting", () => {
  test("skips addresses without a node", async () => {
    const cluster = await new ScriptedCluster().start(3);
    await cluster.crash(1);
    await cluster.crash(2);
    await cluster.connect();
    expect(cluster.clock.nowMs()).toBeLessThan(100);
  });

  test("does not wait for an address that drops all packets", async () => {
    const cluster = await new ScriptedCluster().start(3);
    for (const nodeId of [1, 2]) {
      cluster.network.partition("client", `peer-${nodeId}`, { how: "stall", direction: "both" });
    }
    cluster.leader = 3;
    await cluster.connect();
    expect(cluster.clock.nowMs()).toBeLessThan(2_100);
  });

  test("ends at its deadline when no node answers", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const ticket = cluster.ticket();
    await cluster.crash(1);
    const startedAtMs = cluster.clock.nowMs();
    await expect(cluster.connect({ ticket, deadlineMs: 700 })).rejects.toMatchObject({
      code: "unavailable",
      cause: { code: "unavailable" },
    });
    expect(cluster.clock.nowMs() - startedAtMs).toBe(700);
  });

  test("stops an owned transport when it fails", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const transport = await cluster.transport("owned");
    const connecting = cluster.connect({ transport, ownsTransport: true, deadlineMs: 50, endpoint: "/memory/absent" });
    await expect(connecting).rejects.toMatchObject({ code: "unavailable" });
    await expect(transport.connect("/memory/peer-1", { deadlineMs: 10 })).rejects.toMatchObject({
      code: "shutting_down",
    });
  });

  test("the client finds a restarted node", async () => {
    const cluster = await new ScriptedCluster().start(1);
    const client = await cluster.connect();
    await cluster.clock.settle(client.store.write(set("a")));
    await cluster.crash(1);
    const write = client.store.write(set("b"));
    await cluster.clock.advance(1_000);
    await cluster.startNode(1);
    await cluster.clock.settle(write);
    expect(cluster.log.setCounts.get("b")).toBe(1);
  });
});

describe("a pinned endpoint", () => {
  test("answers reads itself, and no other node gets a request", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect({ endpoint: "/memory/peer-3" });
    await cluster.clock.settle(client.store.get({ key: "a" }));
    expect(new Set(cluster.seen.map(({ nodeId }) => nodeId))).toEqual(new Set([3]));
  });

  test("reports the leader when it is another node", async () => {
    const cluster = await new ScriptedCluster().start(3);
    const client = await cluster.connect({ endpoint: "/memory/peer-3" });
    await expect(cluster.clock.settle(client.store.write(set("a")))).rejects.toMatchObject({
      code: "not_leader",
      details: { leader: 1 },
    });
    expect(new Set(cluster.seen.map(({ nodeId }) => nodeId))).toEqual(new Set([3]));
  });
});

test("connectClient rejects its promise and never throws", async () => {
  const cluster = new ScriptedCluster();
  const transport = await cluster.transport("client");
  const { clock, random } = cluster;
  await expect(connectClient({ ticket: "", transport, clock, random })).rejects.toMatchObject({
    code: "invalid_request",
  });
});
