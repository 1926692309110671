import { membershipOf } from "@aspenjs/api";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { RELAY_PROTOCOL, RELAYED_PROTOCOL } from "@aspenjs/transport/internal";
import { expect, test } from "vitest";
import { limits } from "../limits.ts";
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
