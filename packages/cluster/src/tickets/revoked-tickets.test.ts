import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { protocolLimits } from "@aspenjs/protocol";
import { decodeRevocations, encodeRevocations, REVOCATIONS_KEY } from "@aspenjs/protocol/internal";
import { beforeEach, expect, test } from "vitest";
import { LoneConsensus } from "../../test/lone-consensus.ts";
import { RevokedTickets } from "./revoked-tickets.ts";

const NOW_MS = 1_000_000;
const idOf = (number: number): string => number.toString(16).padStart(32, "0");
const forGood = (number: number) => ({ ticketId: idOf(number), expiresAtMs: undefined });
let consensus: LoneConsensus;

beforeEach(() => {
  consensus = new LoneConsensus(createVirtualClock());
});

function startNode(wallMs = NOW_MS): RevokedTickets {
  return new RevokedTickets(consensus.state, { wallMs: () => wallMs });
}

test("a ticket that one node revokes is revoked on another when that one reads the list again", async () => {
  const [first, second] = [startNode(), startNode()];
  expect(await first.revoke(forGood(2))).toBe(1);
  expect(second.has(idOf(2))).toBe(false);
  second.refresh();
  expect([second.has(idOf(2)), second.has(idOf(1))]).toEqual([true, false]);
});

test("revocations at the same time are all kept, and the same one twice is kept once", async () => {
  const [first, second] = [startNode(), startNode()];
  await Promise.all([
    first.revoke(forGood(5)),
    second.revoke(forGood(3)),
    first.revoke(forGood(5)),
    second.revoke(forGood(4)),
  ]);
  const list = decodeRevocations(consensus.machine.get(REVOCATIONS_KEY)?.value ?? new Uint8Array());
  expect(list.map(({ ticketId }) => ticketId)).toEqual([3, 4, 5].map(idOf));
});

test("the revocation of a ticket that has expired is removed", async () => {
  await startNode().revoke({ ticketId: idOf(1), expiresAtMs: NOW_MS + 10 });
  expect(await startNode(NOW_MS + 10).revoke(forGood(2))).toBe(1);
});

test("a full list refuses another ticket, and accepts one that it already holds", async () => {
  const full = Array.from({ length: protocolLimits.revocationsMax }, (_, number) => forGood(number));
  await consensus.apply({ kind: "set", key: REVOCATIONS_KEY, value: encodeRevocations(full) });
  const node = startNode();
  const refused = node.revoke(forGood(protocolLimits.revocationsMax));
  await expect(refused).rejects.toMatchObject({ code: "resource_exhausted" });
  expect(await node.revoke(forGood(7))).toBe(protocolLimits.revocationsMax);
});
