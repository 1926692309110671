/** The exchange of proofs between `AdmissionService`s that call each other directly. */
import { ClusterSecret, protocolLimits } from "@aspenjs/protocol";
import {
  admissionProof,
  clusterIdOf,
  decodeAdmissionAnswer,
  decodeAdmissionRequest,
  encodeAdmissionRequest,
} from "@aspenjs/protocol/internal";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { membershipOf, observe } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { PeerDirectory } from "../../core/network/peer-directory.ts";
import { limits } from "../../limits.ts";
import { AdmissionService } from "./admission-service.ts";

const [OLD, NEW] = [1, 2].map((byte) => {
  const secret = ClusterSecret.fromBytes(new Uint8Array(32).fill(byte));
  return { name: secret.name(), secret, admissionKey: secret.admissionKey() };
});
const DERIVED = clusterIdOf(OLD.secret);
const settled = () => createVirtualClock().advance(0);

/** One node for each row of settings. They are `peer-1`, `peer-2` and so on, and all are connected. */
function createNodes(...rows) {
  const nodes = new Map();
  for (const [index, row] of rows.entries()) {
    const { nodeId = index + 1, clusterId = DERIVED, secrets = [OLD], isEmpty = false, canLearnClusterId = true } = row;
    const localPeerId = `peer-${index + 1}`;
    const identity = { nodeId, clusterId };
    const keyring = {
      // The keyring shows a change of `secrets` only after a refresh.
      accepted: [],
      refresh: () => (keyring.accepted = node.secrets),
      isAccepted: (name) => node.secrets.some((secret) => secret.name === name),
    };
    const transport = {
      localPeerId,
      connectedPeers: rows.map((_, position) => `peer-${position + 1}`),
      handle: (_protocol, handlers) => (node.handlers = handlers),
      request: mockFunction((peerId, _protocol, body) =>
        nodes.get(peerId).handlers.onRequest({ peerId: localPeerId, body }),
      ),
      disconnect: mockFunction(async (peerId) => {
        node.service.forget(peerId);
        nodes.get(peerId).service.forget(localPeerId);
      }),
    };
    const store = {
      canLearnClusterId,
      learnClusterId: mockFunction(async (learned) => void (identity.clusterId = learned)),
    };
    const learning = { store, isEmpty: () => isEmpty, onLearned: mockFunction() };
    const parts = {
      transport,
      identity,
      directory: new PeerDirectory(),
      onAdmitted: mockFunction(),
      onMutuallyAdmitted: mockFunction(),
    };
    const node = { ...parts, ...learning, secrets };
    const random = new SeededRandom(index + 1);
    node.service = new AdmissionService({
      ...parts,
      foundingId: { value: "f1" },
      keyring,
      learning: row.isFixed ? undefined : learning,
      random,
      logger: SILENT_LOGGER,
    });
    nodes.set(localPeerId, node);
  }
  return [...nodes.values()];
}

const admitted = (one, two) => [one.directory.isAdmitted("peer-2"), two.directory.isAdmitted("peer-1")];

test.each([
  [[OLD], [OLD]],
  [[NEW, OLD], [OLD]],
  [[OLD], [NEW, OLD]],
])("nodes with a secret in common admit each other (row %#)", async (own, other) => {
  const [one, two] = createNodes({ secrets: own }, { secrets: other });
  expect(await one.service.admit("peer-2")).toEqual({ nodeId: 2, clusterId: DERIVED });
  expect([one.directory.nodeIdOf("peer-2"), two.directory.nodeIdOf("peer-1")]).toEqual([2, 1]);
  expect([one.onAdmitted.mock.calls, two.onAdmitted.mock.calls]).toEqual([[["peer-2"]], [["peer-1"]]]);
});

test.each([
  ["another secret", {}, { secrets: [NEW] }, "unauthorized", 1],
  ["no valid secret", {}, { secrets: [] }, "unauthorized", 0],
  ["another cluster id", {}, { clusterId: "restored" }, "forbidden", 0],
  ["the same node id", {}, { nodeId: 1 }, "forbidden", 0],
  [
    "another cluster id than an empty node that was given its own",
    { isEmpty: true, clusterId: "given" },
    {},
    "forbidden",
    0,
  ],
  [
    "another cluster id than an empty node that has agreed to a founding",
    { isEmpty: true, canLearnClusterId: false },
    { clusterId: "restored" },
    "forbidden",
    0,
  ],
  [
    "another cluster id than an empty node that never learns",
    { isEmpty: true, isFixed: true },
    { clusterId: "restored" },
    "forbidden",
    0,
  ],
  ["the node id of an empty node", { isEmpty: true }, { nodeId: 1 }, "forbidden", 0],
])("a peer with %s is not admitted, and does not admit", async (_name, own, other, code, disconnections) => {
  const [one, two] = createNodes(own, other);
  await expect(one.service.admit("peer-2")).rejects.toMatchObject({ code });
  expect([...admitted(one, two), two.handlers.isAuthenticating("peer-1")]).toEqual([false, false, false]);
  for (const unused of [one.onAdmitted, two.onAdmitted, one.onMutuallyAdmitted]) expect(unused).not.toHaveBeenCalled();
  expect(one.transport.disconnect).toHaveBeenCalledTimes(disconnections);
});

test("a peer with another secret is told so, and each step of the exchange has a time limit", async () => {
  const [{ service, transport }] = createNodes({}, { secrets: [NEW] });
  await expect(service.admit("peer-2")).rejects.toMatchObject({ code: "unauthorized" });
  const steps = transport.request.mock.calls.map(([, , body, { deadlineMs }]) => [
    decodeAdmissionRequest(body).kind,
    deadlineMs,
  ]);
  expect(steps).toEqual(["challenge", "decline"].map((kind) => [kind, limits.admissionStepMs]));
});

test.each([
  [true, [false, false]],
  [false, [false, true]],
])(
  "KP1: a node that is empty (%s) rejects a peer under a member's id, and undoes an unchecked admission",
  async (isEmpty, expected) => {
    const [one, two] = createNodes({ isEmpty }, { nodeId: 5 });
    one.directory.update(membershipOf([5]));
    await expect(one.service.admit("peer-2")).rejects.toMatchObject({ code: "forbidden" });
    expect(admitted(one, two)).toEqual(expected);
  },
);

test.each([
  ["without a challenge", ["right"]],
  ["with another secret", ["challenge", "wrong"]],
  ["that is the node's own proof", ["challenge", "echo"]],
  ["after a wrong one", ["challenge", "wrong", "right"]],
  ["after a decline", ["challenge", "decline", "right"]],
  ["for the challenge of an earlier connection", ["challenge", "reconnect", "right"]],
])("a proof %s is rejected", async (_name, steps) => {
  const [one] = createNodes({});
  const nonce = new Uint8Array(protocolLimits.nonceBytes);
  const ask = (request) => one.handlers.onRequest({ peerId: "peer-2", body: encodeAdmissionRequest(request) });
  let challenge = { nonce };
  const prove = (proof) => ask({ kind: "prove", proof, node: { nodeId: 2, clusterId: DERIVED } });
  const transcript = () => ({
    dialerPeerId: "peer-2",
    responderPeerId: "peer-1",
    dialerNonce: nonce,
    responderNonce: challenge.nonce,
  });
  const actions = {
    challenge: async () => (challenge = decodeAdmissionAnswer(await ask({ kind: "challenge", nonce }))),
    right: () => prove(admissionProof(OLD.admissionKey, "dialer", transcript())),
    wrong: () => prove(admissionProof(NEW.admissionKey, "dialer", transcript())),
    echo: () => prove(challenge.proofs[0]),
    decline: () => ask({ kind: "decline" }),
    reconnect: async () => one.service.forget("peer-2"),
  };
  let outcome;
  for (const step of steps) outcome = await actions[step]().catch((error) => error);
  expect([outcome.code, one.directory.isAdmitted("peer-2")]).toEqual(["unauthorized", false]);
  await actions.challenge();
  expect(one.handlers.isAuthenticating("peer-2")).toBe(true);
  await actions.right();
  expect([one.directory.isAdmitted("peer-2"), one.handlers.isAuthenticating("peer-2")]).toEqual([true, false]);
});

test.each([
  [0, 1],
  [1, 0],
])(
  "a peer that responds with a message from the wrong step of the exchange is not admitted (step %i)",
  async (position, other) => {
    const [one] = createNodes({}, {});
    await one.service.admit("peer-2");
    const earlier = one.transport.request.mock.results[other].value;
    await one.transport.disconnect("peer-2");
    if (position === 1) one.transport.request.mockImplementationOnce(one.transport.request.getMockImplementation());
    one.transport.request.mockReturnValueOnce(earlier);
    await expect(one.service.admit("peer-2")).rejects.toMatchObject({ code: "unauthorized" });
    expect(one.directory.isAdmitted("peer-2")).toBe(false);
  },
);

test("concurrent calls share an exchange, and only the first of each connection holds up calls and is announced", async () => {
  const [{ service, handlers, transport, onMutuallyAdmitted }] = createNodes({}, {});
  for (const [isFirst, count] of [
    [true, 1],
    [false, 1],
    [true, 2],
  ]) {
    if (isFirst) await transport.disconnect("peer-2");
    const exchange = service.admit("peer-2");
    expect(service.admit("peer-2")).toBe(exchange);
    expect(service.firstExchangeWith("peer-2")).toBe(isFirst ? exchange : undefined);
    expect(handlers.isAuthenticating("peer-2")).toBe(isFirst);
    await exchange;
    expect(onMutuallyAdmitted).toHaveBeenCalledTimes(count);
  }
  expect(transport.request).toHaveBeenCalledTimes(6);
});

test("when a secret is retired, its peers prove another one or are disconnected, and no other peer is asked", async () => {
  const [one, ...others] = createNodes(
    { secrets: [OLD, NEW] },
    {},
    { secrets: [OLD, NEW] },
    { secrets: [NEW] },
    {},
    {},
  );
  const peerIds = others.map(({ transport }) => transport.localPeerId);
  for (const peerId of peerIds) await one.service.admit(peerId);
  others[3].handlers.onRequest = () => Promise.reject(new AspenError("timeout", "no answer"));
  await one.transport.disconnect("peer-6");
  one.transport.request.mockClear();
  one.secrets = [NEW];
  one.service.readmit();
  await settled();
  expect(peerIds.filter((peerId) => one.directory.isAdmitted(peerId))).toEqual(["peer-3", "peer-4"]);
  expect(new Set(one.transport.request.mock.calls.map(([peerId]) => peerId))).toEqual(
    new Set(["peer-2", "peer-3", "peer-5"]),
  );
});

const DIALS = [
  { way: "dials", dial: (one) => one.service.admit("peer-2") },
  { way: "is dialled", dial: (_one, two) => two.service.admit("peer-1") },
];

test.each(DIALS)(
  "an empty node that $way stores a restored cluster's id first, and drops its earlier peers",
  async ({ dial }) => {
    const [one, two] = createNodes(
      { isEmpty: true, secrets: [NEW, OLD] },
      { clusterId: "restored" },
      { isEmpty: true },
    );
    await one.service.admit("peer-3");
    expect(one.store.learnClusterId).not.toHaveBeenCalled();
    const stored = Promise.withResolvers();
    one.store.learnClusterId.mockImplementation((id) => stored.promise.then(() => (one.identity.clusterId = id)));
    const exchange = dial(one, two);
    await settled();
    expect([one.directory.isAdmitted("peer-2"), one.directory.isAdmitted("peer-3")]).toEqual([false, false]);
    expect([one.handlers.isAuthenticating("peer-2"), one.onLearned.mock.calls]).toEqual([true, []]);
    stored.resolve();
    await exchange;
    expect([...admitted(one, two), one.onLearned.mock.calls]).toEqual([true, true, [["restored"]]]);
    expect(one.transport.disconnect.mock.calls).toEqual([["peer-3"]]);
    one.service.forget("peer-2");
    expect(one.handlers.isAuthenticating("peer-2")).toBe(false);
  },
);

test.each(DIALS)("an empty node that $way and cannot store the id admits no further peer", async ({ dial }) => {
  const [one, two] = createNodes({ isEmpty: true }, { clusterId: "restored" }, {});
  one.store.learnClusterId.mockRejectedValue(new Error("the disk has failed"));
  await expect(dial(one, two)).rejects.toMatchObject({ code: "internal" });
  await expect(one.service.admit("peer-3")).rejects.toMatchObject({ code: "internal" });
  expect([...admitted(one, two), one.onLearned.mock.calls]).toEqual([false, false, []]);
});

test.each(DIALS)(
  "an empty node that $way does not admit a peer that has left while the id was stored",
  async ({ dial }) => {
    const [one, two] = createNodes({ isEmpty: true }, { clusterId: "restored" });
    one.onLearned.mockImplementation(() => (one.transport.connectedPeers = []));
    const exchange = observe(dial(one, two));
    await settled();
    expect([exchange.outcome.code, ...admitted(one, two)]).toEqual(["unavailable", false, false]);
  },
);

test("a node that learns an id withdraws earlier admissions at once, and stays connected to its teacher", async () => {
  const [one, two] = createNodes({ isEmpty: true }, {}, {});
  for (const peerId of ["peer-2", "peer-3"]) await one.service.admit(peerId);
  two.identity.clusterId = "restored";
  one.transport.disconnect.mockImplementation(async () => {});
  await one.service.admit("peer-2");
  expect([one.directory.isAdmitted("peer-3"), one.transport.disconnect.mock.calls]).toEqual([false, [["peer-3"]]]);
});

test("a client with the secret learns the cluster, and is never admitted as a node", async () => {
  const [node] = createNodes({});
  const ask = async (request) =>
    decodeAdmissionAnswer(await node.handlers.onRequest({ peerId: "client", body: encodeAdmissionRequest(request) }));
  const askWithProof = async (request, { admissionKey }) => {
    const dialerNonce = new Uint8Array(32);
    const { nonce } = await ask({ kind: "challenge", nonce: dialerNonce });
    const transcript = { dialerPeerId: "client", responderPeerId: "peer-1", dialerNonce, responderNonce: nonce };
    return ask({ ...request, proof: admissionProof(admissionKey, "client", transcript) });
  };
  expect(await askWithProof({ kind: "identify" }, OLD)).toMatchObject({ clusterId: DERIVED, foundingId: "f1" });
  await expect(askWithProof({ kind: "identify" }, NEW)).rejects.toMatchObject({ code: "unauthorized" });
  await expect(askWithProof({ kind: "prove", node: { nodeId: 9 } }, OLD)).rejects.toMatchObject({
    code: "unauthorized",
  });
  expect(node.directory.isAdmitted("client")).toBe(false);
});
