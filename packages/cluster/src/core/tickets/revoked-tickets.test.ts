import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { ClusterSecret, protocolLimits, type SecretRotation } from "@aspenjs/protocol";
import {
  decodeRevocations,
  encodeRevocations,
  encodeSecretRotation,
  REVOCATIONS_KEY,
  SECRET_ROTATION_KEY,
} from "@aspenjs/protocol/internal";
import { beforeEach, describe, expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { Keyring } from "../secrets/keyring.ts";
import { RevokedTickets } from "./revoked-tickets.ts";

const NOW_MS = 1_000_000;
const idOf = (number: number): string => number.toString(16).padStart(32, "0");
const forGood = (number: number) => ({ ticketId: idOf(number), expiresAtMs: undefined });
const OLD = ClusterSecret.generate(new SeededRandom(1));
const NEW = ClusterSecret.generate(new SeededRandom(2));
let consensus: LoneConsensus;

beforeEach(() => {
  consensus = new LoneConsensus(createVirtualClock());
});

function startNode(wallMs = NOW_MS, secrets = [OLD]): RevokedTickets {
  const { state } = consensus;
  const keyring = new Keyring({ state, store: { held: { secrets, retired: [] }, keep: async () => {} } });
  return new RevokedTickets(state, keyring, { wallMs: () => wallMs, defer: queueMicrotask });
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

describe("a full list", () => {
  const max = protocolLimits.revocationsMax;
  const FULL = { code: "resource_exhausted" };
  const rotate = (rotation: SecretRotation) =>
    consensus.apply({ kind: "set", key: SECRET_ROTATION_KEY, value: encodeSecretRotation(rotation) });
  const begin = () => rotate({ phase: "shared", current: OLD.name(), next: NEW.name(), retired: [], holders: [] });
  const finish = () => rotate({ phase: "settled", current: NEW.name(), retired: [OLD.name()] });

  beforeEach(async () => {
    const full = Array.from({ length: max }, (_, number) => forGood(number));
    await consensus.apply({ kind: "set", key: REVOCATIONS_KEY, value: encodeRevocations(full) });
  });

  test("rejects another ticket, and accepts one that it already holds", async () => {
    const node = startNode();
    await expect(node.revoke(forGood(max))).rejects.toMatchObject(FULL);
    expect(await node.revoke(forGood(7))).toBe(max);
  });

  test("KTK5: has room when a rotation is finished, and keeps an id that was revoked again meanwhile", async () => {
    await startNode().beforeRotation();
    await begin();
    const node = startNode(NOW_MS, [OLD, NEW]);
    await expect(node.revoke(forGood(max))).rejects.toMatchObject(FULL);
    await node.revoke(forGood(7));
    await finish();
    await Promise.all([node.revoke(forGood(max)), node.revoke(forGood(max + 1))]);
    expect(node.list).toEqual([7, max, max + 1].map(forGood));
  });

  test("KTK5: has room when the nodes were started with another secret", async () => {
    await expect(startNode().revoke(forGood(max))).rejects.toMatchObject(FULL);
    expect(await startNode(NOW_MS, [NEW]).revoke(forGood(max))).toBe(1);
  });

  test("KTK5: has room after a rotation without a checkpoint", async () => {
    await begin();
    await finish();
    expect(await startNode(NOW_MS, [NEW]).revoke(forGood(max))).toBe(1);
  });

  test("KTK5: stays if it may have got tickets of the new secret during a rotation without a checkpoint", async () => {
    await begin();
    await startNode(NOW_MS, [OLD, NEW]).revoke(forGood(7));
    await finish();
    await expect(startNode(NOW_MS, [NEW]).revoke(forGood(max))).rejects.toMatchObject(FULL);
  });
});
