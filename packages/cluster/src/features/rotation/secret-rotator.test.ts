import { membershipOf, type NodeId } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { ClusterSecret, type SecretRotation } from "@aspenjs/protocol";
import { decodeSecretRotation, encodeSecretRotation, SECRET_ROTATION_KEY } from "@aspenjs/protocol/internal";
import { beforeEach, describe, expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { LeaderTerms } from "../../core/replication/leader-terms.ts";
import { Keyring } from "../../core/secrets/keyring.ts";
import { MemorySecretStore } from "../../core/secrets/secret-store.ts";
import { SecretRotator } from "./secret-rotator.ts";

const FIRST = ClusterSecret.fromBytes(new Uint8Array(32).fill(1));
const LOOK = { kind: "rotateSecret", step: "look", secretName: undefined } as const;
const BEGIN = { kind: "rotateSecret", step: "begin", secretName: FIRST.name() } as const;
const FINISH = { ...BEGIN, step: "finish" } as const;
const NEW_TICKET = "signed with the next secret";
const NODES = [1, 2, 3].map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [] }));
const ROUND_MS = 1_000;

let clock: VirtualClock;
/** All nodes have applied the same state. */
let consensus: LoneConsensus;
let leader: NodeId;
let nodes: ReadonlyMap<NodeId, { readonly rotator: SecretRotator; readonly terms: LeaderTerms }>;
/** Nodes that do not respond. */
let away: ReadonlySet<NodeId>;

function createNode(nodeId: NodeId) {
  const { state } = consensus;
  const logger = SILENT_LOGGER;
  const rotator = new SecretRotator({
    keyring: new Keyring({ store: new MemorySecretStore(FIRST), state }),
    state,
    directory: { membership: membershipOf([1, 2, 3], [], NODES) },
    nodeId,
    clock,
    random: new SeededRandom(nodeId),
    logger,
    isLeading: () => leader === nodeId,
    sendSecrets: async (member, secrets) => !away.has(member.nodeId) && rotatorOf(member.nodeId).hold(secrets),
    onRetired: () => {},
  });
  return { rotator, terms: new LeaderTerms({ state, clock, logger, duties: [() => rotator.resume()] }) };
}

function node(nodeId: NodeId) {
  const found = nodes.get(nodeId);
  if (found === undefined) throw new Error(`there is no node ${nodeId}`);
  return found;
}

const rotatorOf = (nodeId: NodeId): SecretRotator => node(nodeId).rotator;

function elect(nodeId: NodeId): void {
  leader = nodeId;
  node(nodeId).terms.setLeading(true);
}

function rotation(): SecretRotation | undefined {
  const entry = consensus.machine.get(SECRET_ROTATION_KEY);
  return entry === undefined ? undefined : decodeSecretRotation(entry.value);
}

beforeEach(() => {
  clock = createVirtualClock();
  consensus = new LoneConsensus(clock);
  away = new Set();
  nodes = new Map([1, 2, 3].map((nodeId) => [nodeId, createNode(nodeId)]));
  for (const { rotator } of nodes.values()) rotator.resume();
  elect(1);
});

describe("replacing the cluster secret", () => {
  test("costs no timer and no log entry while no rotation is open", async () => {
    await rotatorOf(1).serve(LOOK, FIRST.name());
    await clock.advance(0);
    expect([clock.pendingTimers, rotation()]).toEqual([0, undefined]);
  });

  test("KS3: shares the next secret when every member holds it, and ends when the old one is removed", async () => {
    away = new Set([3]);
    await rotatorOf(1).serve(BEGIN, FIRST.name());
    await clock.advance(ROUND_MS);
    expect(rotation()).toMatchObject({ phase: "offered", holders: [1, 2] });
    away = new Set();
    await clock.advance(ROUND_MS);
    expect(rotation()).toMatchObject({ phase: "shared", holders: [1, 2, 3] });
    const status = await rotatorOf(1).serve(FINISH, NEW_TICKET);
    expect(status.rotation).toMatchObject({ phase: "settled", retired: [FIRST.name()] });
    await clock.advance(ROUND_MS);
    expect(clock.pendingTimers).toBe(0);
  });

  test("continues under the next leader, which offers another secret if the first was lost with its only holder", async () => {
    await rotatorOf(1).serve(BEGIN, FIRST.name());
    const lost = rotation();
    away = new Set([1]);
    elect(2);
    await clock.advance(ROUND_MS);
    expect(rotation()).toMatchObject({ phase: "offered", retired: [lost?.phase === "offered" ? lost.next : ""] });
    away = new Set();
    await clock.advance(ROUND_MS);
    expect(rotation()).toMatchObject({ phase: "shared", current: FIRST.name() });
  });

  test("KT1: continues under a leader that had not applied its beginning when it was elected", async () => {
    const begun = { phase: "offered", current: FIRST.name(), next: "ab".repeat(16), retired: [], holders: [] } as const;
    consensus.commit({ kind: "set", key: SECRET_ROTATION_KEY, value: encodeSecretRotation(begun) });
    elect(2);
    await clock.advance(2 * ROUND_MS);
    expect(rotation()).toMatchObject({ phase: "shared", current: FIRST.name(), retired: [begun.next] });
  });

  test("KS4: begins once when two administrators begin at the same moment", async () => {
    const [one, other] = await Promise.all([1, 2].map(() => rotatorOf(1).serve(BEGIN, FIRST.name())));
    expect(one).toEqual(other);
    expect(rotation()).toMatchObject({ phase: "offered", retired: [] });
  });

  test("KS4: does not begin again by a retry that names a retired secret", async () => {
    await rotatorOf(1).serve(BEGIN, FIRST.name());
    await clock.advance(ROUND_MS);
    await rotatorOf(1).serve(FINISH, NEW_TICKET);
    const settled = rotation();
    expect(settled).toMatchObject({ phase: "settled", retired: [FIRST.name()] });
    await rotatorOf(1).serve(BEGIN, NEW_TICKET);
    await rotatorOf(1).serve(FINISH, NEW_TICKET);
    expect(rotation()).toEqual(settled);
  });
});
