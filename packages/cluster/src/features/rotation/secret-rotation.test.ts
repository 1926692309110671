import type { AspenClient } from "@aspenjs/client";
import type { PeerId, Transport } from "@aspenjs/ports";
import {
  ClusterSecret,
  decodeClientTicket,
  decodeJoinTicket,
  encodeClientTicket,
  PROTOCOL_IDS,
  type SecretRotationStatus,
} from "@aspenjs/protocol";
import {
  admissionProof,
  decodeAdmissionAnswer,
  encodeAdmissionRequest,
  encodeClusterMessage,
  type AdmissionRequest,
} from "@aspenjs/protocol/internal";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

const CALL = { deadlineMs: 10_000 };
const UNAUTHORIZED = { code: "unauthorized" };
let cluster: MemoryCluster;
/** The first secret of the cluster, which is replaced. */
let secretName: string;

beforeEach(() => {
  cluster = new MemoryCluster();
  secretName = cluster.secret.name();
});

afterEach(() => cluster.close());

/** Begins the rotation, and repeats that until every member holds the next secret, as the command line does. */
async function beginRotation(admin: AspenClient): Promise<void> {
  await cluster.eventually(async () => {
    const { rotation } = await admin.rotateSecret({ step: "begin", secretName });
    expect(rotation.phase).toBe("shared");
  });
}

async function presentSecret(admin: AspenClient): Promise<ClusterSecret> {
  const outcome = decodeJoinTicket(await admin.joinTicket());
  if (outcome.kind === "refused") throw new Error(outcome.reason);
  return outcome.ticket.secret;
}

function look(admin: AspenClient): Promise<SecretRotationStatus> {
  return admin.rotateSecret({ step: "look" });
}

/** Each node rejects tickets of the first secret as soon as it has applied that it is retired. */
async function expectOldTicketsRejected(...nodeIds: readonly number[]): Promise<void> {
  for (const nodeId of nodeIds) {
    await cluster.eventually(() => expect(cluster.connectTo(nodeId)).rejects.toMatchObject(UNAUTHORIZED));
  }
}

describe("replacing the cluster secret", () => {
  test("KS3: both secrets are valid until the old one is retired, which ends everything that was proved by it", async () => {
    await cluster.form(1, 2, 3);
    const old = await cluster.connect();
    await beginRotation(old);
    await cluster.connectTo(2);
    const newTicket = await old.issueTicket({ access: "admin" });
    const admin = await cluster.connect(newTicket);
    const secret = await presentSecret(admin);
    expect(secret.name()).not.toBe(secretName);
    await expect(old.rotateSecret({ step: "finish", secretName })).rejects.toMatchObject({
      code: "conflict",
      message: "this call's ticket was signed with that secret; issue a new ticket and use it",
    });
    const done = await admin.rotateSecret({ step: "finish", secretName });
    expect(done.rotation).toEqual({ phase: "settled", current: secret.name(), retired: [secretName] });
    await expectOldTicketsRejected(1, 2, 3);
    for (const nodeId of [1, 2, 3]) await cluster.connectTo(nodeId, newTicket);
    await cluster.eventually(() => expect(look(old)).rejects.toMatchObject(UNAUTHORIZED));
    const newNode = await cluster.startNode(4);
    await expect(newNode.join(cluster.node(1).addresses)).rejects.toMatchObject(UNAUTHORIZED);
    expect(await admin.rotateSecret({ step: "finish", secretName })).toEqual(done);
  });

  test("KS4: a repeated step has no further effect", async () => {
    await cluster.form(1);
    const admin = await cluster.connect();
    await beginRotation(admin);
    const first = await look(admin);
    await beginRotation(admin);
    expect(await look(admin)).toEqual(first);
    const unknown = { step: "finish", secretName: "00".repeat(16) } as const;
    await expect(admin.rotateSecret(unknown)).rejects.toMatchObject({ code: "conflict" });
  });

  test("KS3: waits for a member that is away, and continues when it is back", async () => {
    await cluster.form(1, 2, 3);
    await cluster.node(3).stop();
    const admin = await cluster.connect();
    await cluster.eventually(async () => {
      const { rotation, missing } = await admin.rotateSecret({ step: "begin", secretName });
      expect([rotation.phase, missing]).toEqual(["offered", [3]]);
    });
    await expect(admin.rotateSecret({ step: "finish", secretName })).rejects.toMatchObject({
      code: "conflict",
      message: "node 3 does not hold the next secret yet",
    });
    await cluster.startNode(3, { keepsDisks: true });
    await cluster.eventually(async () => expect((await look(admin)).rotation.phase).toBe("shared"));
  });

  test("offers another secret when the leader stops before any other member has the first one", async () => {
    await cluster.form(1, 2, 3);
    const admin = await cluster.connect();
    const { leader = 0 } = await admin.cluster.currentState();
    const offered = await admin.rotateSecret({ step: "begin", secretName });
    await cluster.node(leader).stop();
    const lost = offered.rotation.phase === "offered" ? offered.rotation.next : "";
    await cluster.eventually(async () => {
      const { rotation } = await admin.rotateSecret({ step: "begin", secretName });
      expect(rotation.retired).toEqual([lost]);
    });
    await cluster.startNode(leader, { keepsDisks: true });
    await beginRotation(admin);
  });

  test("a member that missed it is rejected by the others, logs why, and returns when it is given the current secret", async () => {
    await cluster.form(1, 2, 3);
    await cluster.node(3).stop();
    const old = await cluster.connect();
    await cluster.eventually(async () => {
      const { rotation } = await old.rotateSecret({ step: "begin", secretName });
      expect(rotation).toMatchObject({ phase: "offered", holders: [1, 2] });
    });
    expect((await old.rotateSecret({ step: "beginAnyway", secretName })).rotation.phase).toBe("shared");
    const admin = await cluster.connect(await old.issueTicket({ access: "admin" }));
    await expect(admin.rotateSecret({ step: "finish", secretName })).rejects.toMatchObject({
      message: "node 3 does not hold the next secret yet",
    });
    const secret = await presentSecret(admin);
    await admin.rotateSecret({ step: "finishAnyway", secretName });
    await expectOldTicketsRejected(1, 2);
    await cluster.startNode(3, { keepsDisks: true });
    const reason = expect.stringContaining("the peer uses another cluster secret") as string;
    await cluster.eventually(() => {
      const lines = cluster.lines.filter(({ fields }) => fields["nodeId"] === 3);
      expect(lines.map(({ fields }) => fields["reason"])).toContainEqual(reason);
    });
    await cluster.restartNode(3, { secret });
    await old.close();
    await admin.store.write({ kind: "set", key: "k", value: new Uint8Array([1]) });
    await cluster.eventually(() => {
      expect(cluster.node(3).metrics().appliedIndex).toBe(cluster.node(1).metrics().appliedIndex);
    });
  });

  test("KS2: a member that held both secrets and was away at the end returns with the new one", async () => {
    await cluster.form(1, 2, 3);
    const old = await cluster.connect();
    await beginRotation(old);
    const admin = await cluster.connect(await old.issueTicket({ access: "admin" }));
    await cluster.node(3).stop();
    await admin.rotateSecret({ step: "finish", secretName });
    await cluster.startNode(3, { keepsDisks: true });
    await expectOldTicketsRejected(3);
    await cluster.connectTo(3, await admin.issueTicket({ access: "read" }));
  });

  test("KS2: a node rejects the retired secret also when it applies the end of the rotation after a restart", async () => {
    await cluster.form(1, 2, 3);
    const old = await cluster.connect();
    await beginRotation(old);
    const admin = await cluster.connect(await old.issueTicket({ access: "admin" }));
    const { leader = 0 } = await admin.cluster.currentState();
    const follower = (leader % 3) + 1;
    await admin.rotateSecret({ step: "finish", secretName });
    // It stops before it has removed the secret, and a power cut takes its latest state, but not its log.
    await cluster.restartNode(follower, { losesState: true });
    await expectOldTicketsRejected(follower);
  });

  test("KS2: disconnects a peer that knows only the retired secret", async () => {
    await cluster.form(1);
    const old = await cluster.connect();
    await beginRotation(old);
    const { transport } = await connectInsider();
    const disconnected = new Promise<void>((resolve) => {
      transport.onPeerEvent((event) => event.kind === "disconnected" && resolve());
    });
    const admin = await cluster.connect(await old.issueTicket({ access: "admin" }));
    await admin.rotateSecret({ step: "finish", secretName });
    await disconnected;
    await transport.stop();
  });

  test("KS3: a secret that no quorum holds is never used, even if an administrator insists", async () => {
    await cluster.form(1, 2);
    const admin = await cluster.connect();
    await admin.rotateSecret({ step: "begin", secretName });
    await expect(admin.rotateSecret({ step: "beginAnyway", secretName })).rejects.toMatchObject({
      code: "conflict",
      message: "nodes 1, 2 do not hold the next secret yet, and without them there is no quorum",
    });
  });

  test("KS1: a node takes no secret that its cluster has not named, also from a peer that knows the current one", async () => {
    await cluster.form(1);
    const admin = await cluster.connect();
    await admin.rotateSecret({ step: "begin", secretName });
    const own = ClusterSecret.generate(cluster.random);
    const { transport, peerId } = await connectInsider();
    const offer = encodeClusterMessage({ kind: "holdSecrets", secrets: [own] });
    await transport.request(peerId, PROTOCOL_IDS.cluster, offer, CALL);
    await transport.stop();
    const decoded = decodeClientTicket(cluster.ticket());
    if (decoded.kind === "refused") throw new Error(decoded.reason);
    const forged = encodeClientTicket(decoded.ticket, own.ticketKey());
    await expect(cluster.connectTo(1, forged)).rejects.toMatchObject(UNAUTHORIZED);
  });
});

/** Connects a peer that proves the first secret to node 1, as a holder of an old join ticket can. */
async function connectInsider(): Promise<{ readonly transport: Transport; readonly peerId: PeerId }> {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const transport = cluster.network.createTransport("insider", { gate });
  await transport.start();
  const peerId = await transport.connect(cluster.node(1).addresses[0] ?? "", CALL);
  const dialerNonce = cluster.random.bytes(32);
  const send = async (request: AdmissionRequest) =>
    decodeAdmissionAnswer(
      await transport.request(peerId, PROTOCOL_IDS.admission, encodeAdmissionRequest(request), CALL),
    );
  const challenged = await send({ kind: "challenge", nonce: dialerNonce });
  if (challenged.kind !== "challenge") throw new Error("a challenge is answered with one");
  const proof = admissionProof(cluster.secret.admissionKey(), "dialer", {
    dialerPeerId: "insider",
    responderPeerId: peerId,
    dialerNonce,
    responderNonce: challenged.nonce,
  });
  await send({ kind: "prove", proof, node: { nodeId: 9, clusterId: undefined } });
  return { transport, peerId };
}
