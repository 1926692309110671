import { ClusterSecret, clientTicketBytes, encodeClientTicket } from "@aspenjs/protocol";
import { readSignedTicket, ticketProof } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { proveTicket } from "./prove-ticket.ts";

const [current, next] = [1, 2].map((fill) => ClusterSecret.fromBytes(new Uint8Array(32).fill(fill)).ticketKey());
const claims = { id: "ab".repeat(16), clusterId: "c1", addresses: [], access: "read", keyPrefixes: [], expiresAtMs: 1 };
const nonce = new Uint8Array(32);
const { signature } = readSignedTicket(clientTicketBytes(encodeClientTicket(claims, current)).bytes).ticket;
const expected = ticketProof(signature, { nodePeerId: "node", nonce });

function prove({ keys = [current], clusterId = "c1" }) {
  const node = {
    transport: { localPeerId: "node", addresses: [] },
    directory: { members: [] },
    identity: { clusterId },
    keyring: { refresh() {}, accepted: keys.map((ticketKey) => ({ ticketKey })) },
  };
  return proveTicket(node, { kind: "proveTicket", claims, nonce }).proofs;
}

test("KTP1: a node, even without a cluster, proves a ticket, although it has expired, until its secret is retired", () => {
  expect(prove({})).toEqual([expected]);
  expect(prove({ keys: [next, current] })).toContainEqual(expected);
  expect(prove({ keys: [next] })).not.toContainEqual(expected);
});

test("KTP1: a node makes no proof in a restored cluster, or without a valid secret", () => {
  expect(() => prove({ clusterId: "restored" })).toThrow(expect.objectContaining({ code: "unauthorized" }));
  expect(() => prove({ keys: [] })).toThrow(expect.objectContaining({ code: "unavailable" }));
});
