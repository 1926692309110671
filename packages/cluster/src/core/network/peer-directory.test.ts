import { BLOBS_PROTOCOL } from "@aspenjs/blobs/internal";
import { ANNOUNCEMENT_PROTOCOL } from "@aspenjs/discovery";
import { DOCUMENTS_PROTOCOL, PRESENCE_PROTOCOL } from "@aspenjs/docs-crdt";
import { membershipOf } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { RELAY_PROTOCOL, RELAYED_PROTOCOL } from "@aspenjs/transport/internal";
import { expect, test } from "vitest";
import { limits } from "../../limits.ts";
import { PeerDirectory } from "./peer-directory.ts";

const recordsOf = (...nodeIds: readonly number[]) =>
  nodeIds.map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [`/memory/${nodeId}`] }));

function directoryOf(...nodeIds: readonly number[]): PeerDirectory {
  const directory = new PeerDirectory();
  directory.update(membershipOf(nodeIds, [], recordsOf(...nodeIds)));
  return directory;
}

const openTo = (directory: PeerDirectory, peerId: string): string[] =>
  Object.values(PROTOCOL_IDS).filter((protocol) => directory.mayUse(peerId, protocol));

const { admission, client, cluster, raft, snapshot, space } = PROTOCOL_IDS;

test("an unauthenticated peer may only prove the secret or show a ticket", () => {
  const directory = directoryOf(1, 2);
  expect(openTo(directory, "peer-9").toSorted()).toEqual([admission, client].toSorted());
  expect(directory.mayUse("peer-9", "/aspen/unheard-of/1")).toBe(false);
});

test("members and clients with a ticket may connect through a relay, but only members can be reached through it", () => {
  const directory = directoryOf(1, 2);
  const opened = (peerId: string) =>
    [RELAY_PROTOCOL, RELAYED_PROTOCOL].map((protocol) => directory.mayUse(peerId, protocol));
  expect([opened("peer-9"), opened("peer-2")]).toEqual([
    [false, false],
    [true, true],
  ]);
  directory.noteGreeted("peer-9");
  expect(opened("peer-9")).toEqual([true, false]);
});

test("a member may use the consensus protocol at once, and the cluster protocol after it has proved the secret", () => {
  const directory = directoryOf(1, 2);
  expect(openTo(directory, "peer-2").toSorted()).toEqual([admission, client, raft, snapshot, space].toSorted());
  directory.admit("peer-2", 2);
  expect(openTo(directory, "peer-2")).toContain(cluster);
  directory.forget("peer-2");
  expect(openTo(directory, "peer-2")).not.toContain(cluster);
});

test("KP1: a node id belongs to the peer id of the membership, and the peer id to that node", () => {
  const directory = directoryOf(1, 2);
  expect(directory.admit("peer-9", 2)).toBe("node 2 belongs to another peer id");
  expect(directory.admit("peer-2", 9)).toBe("this peer id belongs to node 2");
  expect(directory.isAdmitted("peer-9") || directory.isAdmitted("peer-2")).toBe(false);
});

test("KP2: an admitted peer may use the consensus protocol before this node knows it as a member", () => {
  const directory = new PeerDirectory();
  expect(directory.admit("peer-1", 1)).toBeUndefined();
  expect(openTo(directory, "peer-1")).toContain(raft);
  expect([directory.nodeIdOf("peer-1"), directory.peerIdOf(1)]).toEqual([1, "peer-1"]);
});

test("KP2: a former member may use it until the next change, and then again when it has proved the secret", () => {
  const directory = directoryOf(1, 2, 3);
  directory.update(membershipOf([1, 2], [], recordsOf(1, 2)));
  expect(openTo(directory, "peer-3")).toContain(raft);
  expect(directory.nodeIdOf("peer-3")).toBe(3);
  directory.update(membershipOf([1], [], recordsOf(1)));
  expect(openTo(directory, "peer-3")).not.toContain(raft);
  // It may be a member again, and the leader, by a change that has not reached this node.
  directory.admit("peer-3", 3);
  expect(openTo(directory, "peer-3")).toContain(raft);
  expect([directory.nodeIdOf("peer-3"), directory.peerIdOf(3)]).toEqual([3, "peer-3"]);
});

test("an unauthenticated peer may send little at once, any other peer what the transport allows", () => {
  const directory = directoryOf(1, 2);
  const held = () => ["peer-2", "peer-8", "peer-9"].map((peerId) => directory.heldBytesMax(peerId));
  expect(held()).toEqual([undefined, limits.unauthenticatedBytesMax, limits.unauthenticatedBytesMax]);
  directory.admit("peer-8", 8);
  directory.noteGreeted("peer-9");
  expect(held()).toEqual([undefined, undefined, undefined]);
  directory.forget("peer-8");
  directory.forget("peer-9");
  expect(held()).toEqual([undefined, limits.unauthenticatedBytesMax, limits.unauthenticatedBytesMax]);
});

test("a node keeps a connection to every other member", () => {
  const directory = directoryOf(1, 2, 3);
  expect(directory.addressesOfOthers(2).map(({ peerId }) => peerId)).toEqual(["peer-1", "peer-3"]);
});

const { watch, log, retiredLog, values, backup } = PROTOCOL_IDS;
const NODES = ["peer-2", "peer-3", "admitted"];

/** Node 2 is a member, and node 3 has just been removed. */
function directoryOfAllKinds(): PeerDirectory {
  const directory = directoryOf(1, 2, 3);
  directory.update(membershipOf([1, 2], [], recordsOf(1, 2)));
  directory.admit("admitted", 8);
  directory.noteGreeted("client");
  directory.noteDocumentReader("reader");
  return directory;
}

test.each([
  [
    [admission, client, DOCUMENTS_PROTOCOL, PRESENCE_PROTOCOL],
    [...NODES, "client", "reader", "stranger"],
  ],
  [[watch, log, retiredLog, values, backup], ["client"]],
  [[cluster], ["admitted"]],
  [[BLOBS_PROTOCOL], [...NODES, "reader"]],
  [[raft, snapshot, space, ANNOUNCEMENT_PROTOCOL, RELAYED_PROTOCOL], NODES],
  [[RELAY_PROTOCOL], [...NODES, "client"]],
])("the protocols %j are open to %j, and a proof ends with its connection", (protocols, allowed) => {
  for (const protocol of protocols) {
    const directory = directoryOfAllKinds();
    const peerIds = [...NODES, "client", "reader", "stranger"];
    expect(peerIds.filter((peerId) => directory.mayUse(peerId, protocol))).toEqual(allowed);
    for (const peerId of ["admitted", "client", "reader"]) {
      directory.forget(peerId);
      expect(directory.mayUse(peerId, protocol)).toBe(allowed.includes("stranger"));
    }
  }
});

test("KP1: ids are found for members, former members and admitted peers, and the membership wins", () => {
  const directory = directoryOfAllKinds();
  expect([2, 3, 8, 9].map((nodeId) => directory.peerIdOf(nodeId))).toEqual([...NODES, undefined]);
  expect([...NODES, "client"].map((peerId) => directory.nodeIdOf(peerId))).toEqual([2, 3, 8, undefined]);
  expect(NODES.map((peerId) => directory.isMember(peerId))).toEqual([true, false, false]);
  const membership = membershipOf([8, 9], [], [...recordsOf(8), { nodeId: 9, peerId: "admitted", addresses: [] }]);
  directory.update(membership);
  expect([directory.peerIdOf(8), directory.nodeIdOf("admitted"), directory.membership]).toEqual([
    "peer-8",
    9,
    membership,
  ]);
});

test("anyone may connect, and a reader of a document is not limited like a stranger", () => {
  const directory = directoryOfAllKinds();
  expect([directory.mayConnect(), directory.heldBytesMax("reader")]).toEqual([true, undefined]);
});

const SOCKET = "/dns/proxy/tcp/443/wss";

function directoryWith(recorded: string[], latest?: string[]): PeerDirectory {
  const directory = new PeerDirectory();
  directory.update(membershipOf([2], [], [{ nodeId: 2, peerId: "peer-2", addresses: recorded }]));
  if (latest !== undefined) directory.noteAddresses([{ peerId: "peer-2", addresses: latest }]);
  return directory;
}

test.each([
  [["/old", SOCKET], undefined, ["/old", SOCKET]],
  [["/old", SOCKET], ["/new"], ["/new", "/old"]],
  [[SOCKET], ["/new"], ["/new", SOCKET]],
])("a member that has recorded %j, and announces %j, is dialled at %j", (recorded, latest, addresses) => {
  expect(directoryWith(recorded, latest).addressesOfOthers(1)).toEqual([{ peerId: "peer-2", addresses }]);
});

test("the registry's addresses count as changed only if those of a node differ", () => {
  const directory = new PeerDirectory();
  const note = (...addresses: string[]) => directory.noteAddresses([...recordsOf(1), { peerId: "peer-2", addresses }]);
  expect([note("/a"), note("/a"), note("/a", "/b")]).toEqual([true, false, true]);
});

test.each([
  { addresses: ["/old", SOCKET] },
  { latest: ["/new"], addresses: ["/new", "/old"] },
  { latest: ["/new"], isTrusted: true, addresses: ["/new"] },
  { latest: ["/new"], described: ["/newest"], isTrusted: true, addresses: ["/newest"] },
  { described: ["/newest"], addresses: ["/newest", "/old"] },
  { described: ["/newest"], isForgotten: true, addresses: ["/old", SOCKET] },
  { described: ["/newest"], localPeerId: "peer-2", addresses: ["/own", "/old"] },
])("a ticket has the newest addresses of a member first: %j", (row) => {
  const { latest, described, isTrusted, isForgotten, localPeerId = "peer-1", addresses } = row;
  const directory = directoryWith(["/old", SOCKET], latest);
  if (isTrusted) directory.trustsAnnouncements = true;
  if (described) directory.noteDescribed({ peerId: "peer-2", addresses: described });
  if (isForgotten) directory.forget("peer-2");
  expect(directory.membersForTicket({ localPeerId, addresses: ["/own"] })).toEqual([{ peerId: "peer-2", addresses }]);
});

test("a ticket names the voters before the learners", () => {
  const directory = new PeerDirectory();
  directory.update({ voters: [2, 4], outgoingVoters: [], learners: [1, 3], nodes: recordsOf(1, 2, 3, 4) });
  const members = directory.membersForTicket({ localPeerId: "peer-1", addresses: [] });
  expect(members.map(({ peerId }) => peerId)).toEqual(["peer-2", "peer-4", "peer-1", "peer-3"]);
});
