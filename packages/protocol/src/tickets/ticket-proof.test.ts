import { expect, test } from "vitest";
import { decodeAdmissionRequest, encodeAdmissionRequest } from "../admission/admission-message.ts";
import { protocolLimits } from "../limits.ts";
import { ClusterSecret } from "../secrets/cluster-secret.ts";
import { ticketSignature, type ClientTicket } from "./client-ticket.ts";
import { claimsOf, proveClaims, ticketProof } from "./ticket-proof.ts";

const key = ClusterSecret.fromBytes(new Uint8Array(32).fill(1)).ticketKey();
const RELAY = "/dns/relay.example/tcp/443/tls/iroh/token/hush";
const ticket: ClientTicket = {
  id: "ab".repeat(16),
  clusterId: "c1",
  addresses: ["/ip4/10.0.0.1/tcp/7600/p2p/old", `${RELAY}/p2p/old`],
  access: "read",
  keyPrefixes: ["shop/"],
  expiresAtMs: 5,
};
const signature = ticketSignature(ticket, key);
const challenge = { nodePeerId: "new", nonce: new Uint8Array(32).fill(7) };
const known = [`${RELAY}/p2p/new`];
const expected = ticketProof(signature, challenge);
const requestFor = (of: ClientTicket) =>
  encodeAdmissionRequest({ kind: "proveTicket", nonce: challenge.nonce, claims: claimsOf(of) });

test("a node with the secret makes the proof that the holder of the ticket expects", () => {
  const { claims } = decodeAdmissionRequest(requestFor(ticket));
  expect(proveClaims(claims, known, key, challenge)).toEqual(expected);
  expect(Buffer.from(expected).toString("hex")).toBe(
    "744886f7bfdca0cc8ec96ddb5ca2abe3cbb8b962dcce02dbd7292d0de07c37ab",
  );
});

test("PT4: the request has neither the signature nor the token of a relay", () => {
  const request = Buffer.from(requestFor(ticket));
  expect(request.includes("relay.example")).toBe(true);
  expect(request.includes("hush")).toBe(false);
  expect(request.includes(signature.subarray(0, 8))).toBe(false);
  expect(expected).not.toEqual(signature);
});

test("PT4: neither another secret nor another ticket gives the proof", () => {
  const otherKey = ClusterSecret.fromBytes(new Uint8Array(32).fill(2)).ticketKey();
  expect(proveClaims(claimsOf(ticket), known, otherKey, challenge)).not.toEqual(expected);
  expect(ticketProof(ticketSignature({ ...ticket, access: "admin" }, key), challenge)).not.toEqual(expected);
});

test("PT5: a proof is invalid for another peer, and for another nonce", () => {
  expect(ticketProof(signature, { ...challenge, nodePeerId: "impostor" })).not.toEqual(expected);
  expect(ticketProof(signature, { ...challenge, nonce: new Uint8Array(32) })).not.toEqual(expected);
});

test("the claims of a ticket with the most prefixes fit a request", () => {
  const keyPrefixes = Array.from({ length: protocolLimits.ticketKeyPrefixesMax }, () => "k".repeat(1_024));
  expect(decodeAdmissionRequest(requestFor({ ...ticket, keyPrefixes })).claims.keyPrefixes).toEqual(keyPrefixes);
});
