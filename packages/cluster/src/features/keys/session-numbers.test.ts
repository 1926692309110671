import { assert } from "@aspenjs/runtime/internal";
import {
  clientTicketBytes,
  decodeClientAnswer,
  encodeClientCall,
  PROTOCOL_IDS,
  type AnswerOfKind,
  type RequestKind,
} from "@aspenjs/protocol";
import type { RequestByKind } from "@aspenjs/protocol/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };
let cluster: MemoryCluster;
let connections = 0;

beforeEach(() => {
  cluster = new MemoryCluster();
});
afterEach(() => cluster.close());

type Ask = <Kind extends RequestKind>(kind: Kind, request: RequestByKind[Kind]) => Promise<AnswerOfKind<Kind>>;

/** Sends single requests to the leader, with the session numbers that the test chooses. */
async function connect(...keyPrefixes: readonly string[]): Promise<Ask> {
  connections += 1;
  const transport = cluster.network.createTransport(`session-client-${connections}`, { gate: OPEN_GATE });
  await transport.start();
  const { leader = 0 } = [...cluster.nodes.values()][0]?.metrics() ?? {};
  const peerId = await transport.connect(cluster.node(leader).addresses[0] ?? "", { deadlineMs: 1_000 });
  const ask: Ask = async (kind, request) => {
    const body = encodeClientCall({ deadlineMs: 5_000, request });
    return decodeClientAnswer(kind, await transport.request(peerId, PROTOCOL_IDS.client, body, { deadlineMs: 5_000 }));
  };
  const ticket = clientTicketBytes(cluster.ticket({ keyPrefixes }));
  assert(ticket.kind === "bytes", "a ticket has bytes");
  await ask("hello", { kind: "hello", ticket: ticket.bytes });
  await ask("exchangeFeatures", { kind: "exchangeFeatures", features: ["largeValues", "writeLevel1"] });
  return ask;
}

const write = (sessionId: number, sequence = 1) => ({
  kind: "write" as const,
  session: { sessionId, sequence, acknowledgedThrough: 0 },
  command: { kind: "set", key: "a/1", value: Uint8Array.of(1) } as const,
});
const close = (sessionId: number) => ({
  kind: "closeSession" as const,
  session: { sessionId, sequence: 1, acknowledgedThrough: 0 },
});

test("KN1: a session is open for tickets with the same key prefixes only", async () => {
  await cluster.form(1, 2, 3);
  const [owner, all, wider] = [await connect("a/"), await connect(), await connect("a/", "b/")];
  const sessionId = await owner("openSession", { kind: "openSession" });
  const unrestricted = await all("openSession", { kind: "openSession" });
  const expired = { kind: "sessionExpired" };
  for (const number of [sessionId, unrestricted]) {
    expect(await wider("write", write(number))).toEqual(expired);
    expect(await wider("closeSession", close(number))).toEqual(expired);
  }
  for (let guess = 1; guess <= unrestricted; guess += 1) {
    expect(await owner("closeSession", close(guess))).toEqual(expired);
  }
  const first = await owner("write", write(sessionId));
  expect(first).toMatchObject({ kind: "written" });
  expect(await all("write", write(unrestricted))).toMatchObject({ kind: "written" });
  const again = await connect("a/");
  expect(await again("write", write(sessionId))).toEqual(first);
  expect(await again("closeSession", close(sessionId))).toEqual({ kind: "sessionClosed" });
});

test("KN2: a session survives a change of leader and a restart of all nodes", async () => {
  await cluster.form(1, 2, 3);
  const sessionId = await (await connect("a/"))("openSession", { kind: "openSession" });
  const first = await (await connect("a/"))("write", write(sessionId));
  const admin = await cluster.connect();
  await admin.cluster.transferLeadership();
  await cluster.eventually(async () => expect(await (await connect("a/"))("write", write(sessionId))).toEqual(first));
  for (const nodeId of [1, 2, 3]) await cluster.restartNode(nodeId);
  await cluster.eventually(async () => expect(await (await connect("a/"))("write", write(sessionId))).toEqual(first));
});
