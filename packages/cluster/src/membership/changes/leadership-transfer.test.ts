import { membershipOf, type PeerEvent } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import type { RaftView } from "@aspenjs/raft";
import { expect, test } from "vitest";
import { limits } from "../../limits.ts";
import { transferLeadershipBeforeStop } from "./leadership-transfer.ts";

const NODES = [1, 2, 3].map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [] }));

/** Node 1 of three, and a transfer that the test ends. */
function createNode(role: RaftView["role"], connected: readonly string[]) {
  const clock = createVirtualClock();
  const connectedPeers = new Set(connected);
  const transfer = Promise.withResolvers<number>();
  let transferCount = 0;
  let listener: (event: PeerEvent) => void = () => {};
  const deps = {
    raft: {
      get view() {
        return { role } as RaftView;
      },
      transferLeadership: () => {
        transferCount += 1;
        return transfer.promise;
      },
    },
    transport: {
      get connectedPeers() {
        return [...connectedPeers];
      },
      onPeerEvent: (added: (event: PeerEvent) => void) => {
        listener = added;
        return () => {
          listener = () => {};
        };
      },
    },
    directory: { membership: membershipOf([1, 2, 3], [], NODES) },
    nodeId: 1,
    clock,
    logger: SILENT_LOGGER,
  };
  const disconnect = (peerId: string): void => {
    connectedPeers.delete(peerId);
    listener({ kind: "disconnected", peerId });
  };
  return { deps, clock, disconnect, transfer, transferCount: () => transferCount };
}

async function isSettled(promise: Promise<void>): Promise<boolean> {
  return Promise.race([promise.then(() => true), new Promise<boolean>((resolve) => setImmediate(resolve, false))]);
}

test("a leader waits until another voter leads, and leaves no timer", async () => {
  const { deps, clock, transfer } = createNode("leader", ["peer-2", "peer-3"]);
  const done = transferLeadershipBeforeStop(deps);
  expect(await isSettled(done)).toBe(false);
  transfer.resolve(2);
  await done;
  expect(clock.pendingTimers).toBe(0);
});

test("a leader does not wait longer when the transfer is rejected", async () => {
  const { deps, transfer } = createNode("leader", ["peer-2", "peer-3"]);
  const done = transferLeadershipBeforeStop(deps);
  transfer.reject(new AspenError("unavailable", "the target did not take over in time"));
  await done;
});

test("a leader waits for a limited time", async () => {
  const { deps, clock } = createNode("leader", ["peer-2", "peer-3"]);
  const done = transferLeadershipBeforeStop(deps);
  await clock.advance(limits.handOverMs - 1);
  expect(await isSettled(done)).toBe(false);
  await clock.advance(1);
  await done;
});

test("a leader does not wait when too few voters are connected to elect another one", async () => {
  const { deps, disconnect } = createNode("leader", ["peer-2", "peer-3"]);
  const done = transferLeadershipBeforeStop(deps);
  disconnect("peer-2");
  expect(await isSettled(done)).toBe(false);
  disconnect("peer-3");
  await done;
  await transferLeadershipBeforeStop(createNode("leader", []).deps);
});

test("a follower transfers nothing", async () => {
  const { deps, transferCount } = createNode("follower", ["peer-2", "peer-3"]);
  await transferLeadershipBeforeStop(deps);
  expect(transferCount()).toBe(0);
});
