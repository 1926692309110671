import { clientTicketBytes, decodeClientCall, encodeClientAnswer, PROTOCOL_IDS } from "@aspenjs/protocol";
import {
  decodeAdmissionRequest,
  encodeAdmissionAnswer,
  foundingFeatures,
  NODE_FEATURE,
  readSignedTicket,
  ticketError,
  ticketProof,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ScriptedCluster } from "./scripted-cluster.ts";

const addressOf = (host: string, peerId: string) => `/dns/${host}/tcp/1/p2p/${peerId}`;
const signatureOf = (ticket: string) => readSignedTicket(clientTicketBytes(ticket).bytes).ticket.signature;

/** Responds as a peer that has this ticket, or the secret. */
const proving = (ticket: string) => (nodePeerId: string, nonce: Uint8Array) =>
  encodeAdmissionAnswer({ kind: "proveTicket", proofs: [ticketProof(signatureOf(ticket), { nodePeerId, nonce })] });

/** The nodes peer-1 to peer-3. The ticket names peer-1 at the host `a`, and `hosts` says who answers there. */
async function createSite() {
  const cluster = await new ScriptedCluster().start(3);
  const inner = await cluster.transport("client");
  const ticket = cluster.ticket({ addresses: [addressOf("a", "peer-1")] });
  const site = {
    cluster,
    inner,
    ticket,
    hosts: new Map<string, string>(),
    prove: proving(ticket),
    foundingId: undefined as string | undefined,
    /** The peers that were sent a ticket, each with that ticket's id. */
    greeted: [] as string[],
    /** Makes this node the only member, and puts it at the host. */
    place(nodeId: number, host = "a") {
      const peerId = `peer-${nodeId}`;
      site.hosts.set(host, peerId);
      cluster.leader = nodeId;
      cluster.namedMembers = [{ nodeId, peerId, addresses: [addressOf(host, peerId)] }];
    },
    connect: (options = {}) => cluster.connect({ ticket, transport, deadlineMs: 3_000, ...options }),
  };
  const transport = {
    get connectedPeers() {
      return inner.connectedPeers;
    },
    async connect(address, options) {
      const [, , host, , , , expected] = address.split("/");
      const answeredBy = site.hosts.get(host);
      if (answeredBy !== undefined && answeredBy === (expected ?? answeredBy)) {
        return inner.connect(cluster.network.addressOf(answeredBy), options);
      }
      throw new AspenError("unavailable", "another peer has answered", { details: { answeredBy } });
    },
    async request(peerId, protocol, body, options) {
      if (protocol === PROTOCOL_IDS.admission) return site.prove(peerId, decodeAdmissionRequest(body).nonce);
      const { request } = decodeClientCall(body);
      if (request.kind === "hello") {
        site.greeted.push(`${peerId} ${readSignedTicket(request.ticket).ticket.ticket.id[0]}`);
      }
      if (request.kind !== "exchangeFeatures") return inner.request(peerId, protocol, body, options);
      const features = [NODE_FEATURE, ...foundingFeatures(site.foundingId)];
      return encodeClientAnswer("exchangeFeatures", { features, inlineValueBytesMax: 1_024 });
    },
    disconnect: (peerId) => inner.disconnect(peerId),
    onPeerEvent: (listener) => inner.onPeerEvent(listener),
  };
  return site;
}

test("CC6: a client connects to a new node at the ticket's address after its proof", async () => {
  const site = await createSite();
  site.place(2);
  const client = await site.connect();
  await site.cluster.clock.settle(client.put("key", "value"));
  expect(site.greeted).toEqual(["peer-2 0"]);
});

test("an expired ticket is refused by a new node, as by a named one", async () => {
  const site = await createSite();
  site.place(2);
  const ticket = site.cluster.ticket({ addresses: [addressOf("a", "peer-1")], expiresAtMs: 0 });
  site.prove = proving(ticket);
  await expect(site.connect({ ticket })).rejects.toMatchObject({
    code: "unauthorized",
    details: { reason: "expired" },
  });
});

const throwing = (error: AspenError) => () => {
  throw error;
};

test.each([
  ["proves another ticket", (site) => proving(site.cluster.ticket()), "unproven"],
  ["relays the proof of a member", (site) => (_, nonce) => proving(site.ticket)("peer-3", nonce), "unproven"],
  ["replays a proof", (site) => (peerId) => proving(site.ticket)(peerId, new Uint8Array(32)), "unproven"],
  ["sends other bytes", () => () => Uint8Array.of(1, 2, 3), "unproven"],
  ["says that the ticket was revoked", () => throwing(ticketError("revoked")), "unproven"],
  [
    "does not know the request",
    () => throwing(new AspenError("invalid_request", "not an admission message")),
    "cannotProve",
  ],
])("CC6: a peer that %s gets no ticket, and is disconnected", async (_, behaviour, reason) => {
  const site = await createSite();
  site.place(2);
  site.prove = behaviour(site);
  const connecting = site.connect({ logger: { log: () => connected.push(site.inner.connectedPeers.length) } });
  const connected: number[] = [];
  await expect(connecting).rejects.toMatchObject({ code: "unavailable", cause: { details: { reason } } });
  expect(site.greeted).toEqual([]);
  expect(new Set(connected)).toEqual(new Set([0]));
});

test("a new node at two addresses of the ticket is greeted once, and stays connected", async () => {
  const site = await createSite();
  site.place(2);
  site.hosts.set("b", "peer-2");
  const ticket = site.cluster.ticket({ addresses: [addressOf("a", "peer-1"), addressOf("b", "peer-3")] });
  site.prove = proving(ticket);
  const client = await site.connect({ ticket });
  let refusals = 3;
  site.cluster.faultOf = () => (refusals-- > 0 ? { refuse: new AspenError("unavailable", "busy") } : undefined);
  expect(await site.cluster.clock.settle(client.get("key"))).toBeUndefined();
  expect(site.greeted).toEqual(["peer-2 0"]);
});

test("a client with an endpoint accepts only the peer that the endpoint names", async () => {
  const site = await createSite();
  site.place(2);
  await expect(site.connect({ endpoint: addressOf("a", "peer-1") })).rejects.toMatchObject({ code: "unavailable" });
  expect(site.greeted).toEqual([]);
});

const BARE = "/dns/a/tcp/1";

test.each([
  ["an endpoint without a peer id", () => ({ endpoint: BARE })],
  ["an endpoint with its own peer id", () => ({ endpoint: addressOf("a", "peer-2") })],
  ["an address of the ticket without a peer id", (site) => ({ ticket: site.cluster.ticket({ addresses: [BARE] }) })],
])("CC6: a peer at %s gets the ticket only after its proof", async (_, optionsOf) => {
  const site = await createSite();
  site.place(2);
  const options = { ticket: site.ticket, ...optionsOf(site) };
  site.prove = proving(site.cluster.ticket());
  await expect(site.connect(options)).rejects.toMatchObject({ code: "unauthorized" });
  expect([site.greeted, site.inner.connectedPeers]).toEqual([[], []]);

  site.prove = proving(options.ticket);
  await site.connect(options);
  expect(site.greeted).toEqual(["peer-2 0"]);
});

test("a peer at an endpoint needs no proof if the ticket names it", async () => {
  const site = await createSite();
  site.place(1);
  site.prove = throwing(new AspenError("unavailable", "no proof"));
  await site.connect({ endpoint: BARE });
  expect(site.greeted).toEqual(["peer-1 0"]);
});

test("a client does not stay with a node without a cluster that answers in place of a member", async () => {
  const site = await createSite();
  site.place(2);
  site.cluster.namedMembers = [];
  await expect(site.connect()).rejects.toMatchObject({ cause: { details: { reason: "unproven" } } });
});

test("CC7: a peer with an old ticket gets no renewed one, not even through the members that it names", async () => {
  const site = await createSite();
  site.place(2);
  let ticket = site.ticket;
  const { prove } = site;
  site.prove = (peerId, nonce) => {
    ticket = site.cluster.ticket({ id: "1".repeat(32), addresses: [addressOf("a", "peer-1")] });
    return prove(peerId, nonce);
  };
  const accomplice = { nodeId: 3, peerId: "peer-3", addresses: [addressOf("b", "peer-3")] };
  site.hosts.set("b", "peer-3");
  site.cluster.namedMembers = [...site.cluster.namedMembers, accomplice];
  const client = await site.connect({ ticket: () => ticket });
  site.cluster.network.resetConnections("peer-2", "client");
  await expect(site.cluster.clock.settle(client.get("key"))).rejects.toMatchObject({ retryable: true });
  expect(site.greeted).toEqual(["peer-2 0"]);

  site.prove = proving(ticket);
  expect(await site.cluster.clock.settle(client.get("key"))).toBeUndefined();
});

test.each([
  ["continues with new members that have its founding id", "f1", "f1", false, true],
  ["continues with new members beside one that it knows", undefined, undefined, true, true],
  ["rejects new members that have another founding id", "f1", "f2", false, false],
  ["rejects new members if there is no founding id", undefined, undefined, false, false],
])("CC8: a running client %s", async (_, before, after, keepsMember, continues) => {
  const site = await createSite();
  const { cluster } = site;
  site.foundingId = before;
  site.place(1);
  const [first] = cluster.namedMembers;
  const client = await site.connect();
  await cluster.clock.settle(client.get("key"));
  await cluster.crash(1);
  site.foundingId = after;
  site.place(2);
  if (keepsMember) cluster.namedMembers = [...cluster.namedMembers, first];
  const outcome = await cluster.clock.settle(client.put("key", "value")).then(
    () => "written",
    (error) => error.cause.details.reason,
  );
  expect(outcome).toBe(continues ? "written" : "otherMembers");
  expect(cluster.log.entries.has("key")).toBe(continues);
});
