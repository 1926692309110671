import type { RegisteredNode } from "@aspenjs/kv";
import { membershipOf, type Membership, type NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import {
  decodeClusterMessage,
  decodeNodeRegistry,
  encodeNodeRegistry,
  NODE_REGISTRY_KEY,
} from "@aspenjs/protocol/internal";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { PeerDirectory } from "../../core/network/peer-directory.ts";
import { limits } from "../../limits.ts";
import { RegistryKeeper } from "./registry-keeper.ts";

const NODE_IDS = [1, 2, 3];
const SOFTWARE = { release: "1.4.0", dataVersion: 2 };
const ROUND_MS = 2 * limits.registryPeriodMs;
const MINUTE_MS = 60_000;

interface Member {
  readonly keeper: RegistryKeeper;
  readonly directory: PeerDirectory;
  addresses: readonly string[];
  /** Answers its leader. */
  isUp: boolean;
  lastContactAtMs: number;
}

let clock: VirtualClock;
/** All nodes have applied the same state. */
let consensus: LoneConsensus;
let members: Map<NodeId, Member>;
let membership: Membership;
let leadership: { readonly leader: NodeId | undefined; readonly term: number; readonly sinceMs: number };
let reports: number;
/** This node knows no leader. */
let isolated: NodeId | undefined;
let lines: string[];

const writes = (): number => consensus.proposed.length;

function member(nodeId: NodeId): Member {
  const found = members.get(nodeId);
  if (found === undefined) throw new Error(`there is no node ${nodeId}`);
  return found;
}

/** As in a node's metrics: for a member that has not responded since the election, contact counts from there. */
function consensusOf(nodeId: NodeId) {
  const { leader, term, sinceMs } = leadership;
  if (nodeId === isolated) return { role: "follower", term, leader: undefined, peers: [] };
  if (leader !== nodeId) return { role: "follower", term, leader, peers: [] };
  const others = [...members].filter(([peer]) => peer !== nodeId);
  const peers = others.map(([peer, { isUp, lastContactAtMs }]) => {
    const contactAtMs = isUp ? clock.nowMs() : Math.max(lastContactAtMs, sinceMs);
    const hasResponded = isUp || lastContactAtMs > sinceMs;
    const replication = "replicate" as const;
    return { nodeId: peer, matchIndex: hasResponded ? 9 : 0, replication, lastContactMs: clock.nowMs() - contactAtMs };
  });
  return { role: "leader", term, leader, peers };
}

async function request(from: NodeId, peerId: string, body: Uint8Array): Promise<Uint8Array> {
  reports += 1;
  const message = decodeClusterMessage(body);
  const to = member(Number(peerId.slice(-1)));
  if (!to.isUp || message.kind !== "report") throw new AspenError("unavailable", "not connected");
  to.keeper.receive(`peer-${from}`, message);
  return new Uint8Array();
}

function startNode(nodeId: NodeId, hasSoftware = true): Member {
  const directory = new PeerDirectory();
  directory.update(membership);
  const logger = {
    log: (level: string, message: string) => void lines.push(`${level} ${message}`),
    child: () => logger,
  };
  const keeper = new RegistryKeeper({
    nodeId,
    software: hasSoftware ? SOFTWARE : undefined,
    consensus: () => consensusOf(nodeId),
    followers: () => consensusOf(nodeId).peers,
    state: consensus.state,
    directory,
    transport: {
      localPeerId: `peer-${nodeId}`,
      get addresses() {
        return member(nodeId).addresses;
      },
      request: (peerId, _protocol, body) => request(nodeId, peerId, body),
    },
    clock,
    logger,
    onAddressesChanged: () => {},
  });
  const started = { keeper, directory, addresses: [`/now/${nodeId}`], isUp: true, lastContactAtMs: 0 };
  members.set(nodeId, started);
  keeper.start();
  return started;
}

function crash(nodeId: NodeId): void {
  const crashed = member(nodeId);
  crashed.keeper.stop();
  crashed.isUp = false;
  crashed.lastContactAtMs = clock.nowMs();
}

function elect(leader: NodeId | undefined): void {
  leadership = { leader, term: leadership.term + 1, sinceMs: clock.nowMs() };
}

function changeMembership(next: Membership): void {
  membership = next;
  for (const { directory } of members.values()) directory.update(next);
}

function records(nodeIds: readonly NodeId[]) {
  return nodeIds.map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [`/recorded/${nodeId}`] }));
}

function listedAt(nodeId: NodeId): readonly RegisteredNode[] {
  return member(nodeId).keeper.list();
}

function statusesAt(nodeId: NodeId): readonly string[] {
  return listedAt(nodeId).map(({ status }) => status);
}

beforeEach(() => {
  clock = createVirtualClock();
  consensus = new LoneConsensus(clock);
  membership = membershipOf(NODE_IDS, [], records(NODE_IDS));
  members = new Map();
  leadership = { leader: 1, term: 1, sinceMs: 0 };
  [reports, lines, isolated] = [0, [], undefined];
  for (const nodeId of NODE_IDS) startNode(nodeId);
});

describe("the node registry", () => {
  test("KR1: says on every node where each member is, what it runs and when it was last seen", async () => {
    await clock.advance(ROUND_MS);
    const expected = NODE_IDS.map((nodeId) => {
      const seen = { status: "online", software: SOFTWARE, lastSeenWallMs: expect.any(Number) as number };
      return { nodeId, peerId: `peer-${nodeId}`, addresses: [`/now/${nodeId}`], ...seen };
    });
    for (const nodeId of NODE_IDS) expect(listedAt(nodeId)).toEqual(expected);
  });

  test("is listed as it was while a snapshot replaces the state", async () => {
    await clock.advance(ROUND_MS);
    const before = listedAt(2);
    const reading = vi.spyOn(consensus.state.machine, "get").mockImplementation(() => {
      throw new AspenError("unavailable", "a snapshot is being installed");
    });
    expect(listedAt(2)).toEqual(before);
    reading.mockRestore();
  });

  test("KR2: costs one write a minute while nothing changes, and no report is sent twice", async () => {
    await clock.advance(ROUND_MS);
    const [writesBefore, reportsBefore] = [writes(), reports];
    expect(writesBefore).toBeLessThanOrEqual(2);
    expect(reportsBefore).toBe(2);
    await clock.advance(60 * MINUTE_MS);
    expect(writes() - writesBefore).toBeGreaterThanOrEqual(58);
    expect(writes() - writesBefore).toBeLessThanOrEqual(60);
    expect(reports).toBe(reportsBefore);
    const [, follower] = listedAt(2);
    expect(clock.wallMs() - (follower?.lastSeenWallMs ?? 0)).toBeLessThanOrEqual(MINUTE_MS + ROUND_MS);
  });

  test("a silent member is offline, one that left on purpose is stopped, and both can come back", async () => {
    await clock.advance(ROUND_MS);
    const goneAtMs = clock.wallMs();
    crash(2);
    await clock.settle(member(3).keeper.leave());
    crash(3);
    await clock.advance(limits.memberSilenceMs + ROUND_MS);
    expect(statusesAt(1)).toEqual(["online", "offline", "stopped"]);
    expect(
      listedAt(1)
        .map(({ lastSeenWallMs }) => lastSeenWallMs)
        .slice(1),
    ).toEqual([goneAtMs, goneAtMs]);
    // The next leader knows them only from the registry.
    elect(undefined);
    crash(1);
    startNode(1);
    elect(1);
    await clock.advance(limits.memberSilenceMs + ROUND_MS);
    expect(statusesAt(1)).toEqual(["online", "offline", "stopped"]);
    expect(listedAt(1)[1]).toMatchObject({ lastSeenWallMs: goneAtMs, addresses: ["/now/2"], software: SOFTWARE });
    startNode(2);
    startNode(3).addresses = ["/elsewhere/3"];
    await clock.advance(2 * ROUND_MS);
    expect(statusesAt(1)).toEqual(["online", "online", "online"]);
    expect(listedAt(2)[2]?.addresses).toEqual(["/elsewhere/3"]);
  });

  test("a new leader waits before it calls a member offline, and without a leader every status is unknown", async () => {
    await clock.advance(ROUND_MS);
    elect(undefined);
    expect(statusesAt(2)).toEqual(["unknown", "unknown", "unknown"]);
    member(1).isUp = false;
    member(1).lastContactAtMs = clock.nowMs();
    elect(2);
    await clock.advance(limits.registryPeriodMs);
    expect(statusesAt(3)).toEqual(["online", "online", "online"]);
    await clock.advance(limits.memberSilenceMs);
    expect(statusesAt(3)).toEqual(["offline", "online", "online"]);
  });

  test("a leader that is elected again writes the registry again for its new term", async () => {
    await clock.advance(ROUND_MS);
    elect(1);
    await clock.advance(ROUND_MS);
    expect(statusesAt(2)).toEqual(["online", "online", "online"]);
  });

  test("KR4: a node that was removed while it was down learns of it from the leader", async () => {
    await clock.advance(ROUND_MS);
    const before = membership;
    crash(3);
    changeMembership(membershipOf([1, 2], [], records([1, 2])));
    const { keeper, directory } = startNode(3);
    // It has the membership of the time when it went down, and hears from no leader.
    directory.update(before);
    isolated = 3;
    await clock.advance(limits.removalCheckPeriods * limits.registryPeriodMs);
    expect(keeper.isRemoved).toBe(true);
    expect(statusesAt(3)[2]).toBe("removed");
    isolated = undefined;
    changeMembership(before);
    await clock.advance(ROUND_MS);
    expect(keeper.isRemoved).toBe(false);
  });

  test("KR4: a node that was removed before the registry named it lists itself as removed", async () => {
    const { keeper } = startNode(4);
    isolated = 4;
    await clock.advance(limits.removalCheckPeriods * limits.registryPeriodMs);
    expect(keeper.list().at(-1)).toMatchObject({ nodeId: 4, peerId: "peer-4", status: "removed", software: SOFTWARE });
  });

  test("a removed node stays in it, and starts afresh when it is added again", async () => {
    await clock.advance(ROUND_MS);
    changeMembership(membershipOf([1, 2], [], records([1, 2])));
    expect(statusesAt(2)).toEqual(["online", "online", "removed"]);
    await clock.advance(ROUND_MS);
    expect(listedAt(2)[2]).toMatchObject({ status: "removed", software: SOFTWARE, addresses: ["/now/3"] });
    crash(3);
    // Consensus knows nothing of it yet.
    member(3).lastContactAtMs = 0;
    changeMembership(membershipOf([1, 2], [3], records(NODE_IDS)));
    await clock.advance(ROUND_MS);
    expect(listedAt(2)[2]).toEqual({
      ...records([3])[0],
      status: "starting",
      software: undefined,
      lastSeenWallMs: undefined,
    });
  });

  test("a node that keeps no registry is listed with what consensus knows, and while it leads nothing is written", async () => {
    crash(3);
    startNode(3, false);
    await clock.advance(ROUND_MS);
    expect(listedAt(1)[2]).toMatchObject({ status: "online", software: undefined, addresses: ["/recorded/3"] });
    elect(3);
    const before = writes();
    await clock.advance(2 * MINUTE_MS);
    expect(writes()).toBe(before);
    expect(statusesAt(1)).toEqual(["unknown", "unknown", "unknown"]);
    // Each member reports to it once, not every second.
    expect(reports).toBeLessThanOrEqual(4);
  });

  test("only the leader takes reports, and only from members", async () => {
    const report = { addresses: [], software: SOFTWARE, isStopping: false };
    const codeOf = (nodeId: NodeId, peerId: string): string => {
      try {
        member(nodeId).keeper.receive(peerId, report);
        return "taken";
      } catch (error) {
        return error instanceof AspenError ? error.code : String(error);
      }
    };
    expect([codeOf(1, "peer-2"), codeOf(1, "peer-9"), codeOf(2, "peer-3")]).toEqual([
      "taken",
      "forbidden",
      "not_leader",
    ]);
  });

  test("a node reports once it is a member, and not before", async () => {
    await clock.advance(ROUND_MS);
    const before = reports;
    startNode(4);
    await clock.advance(MINUTE_MS);
    expect(reports).toBe(before);
    changeMembership(membershipOf(NODE_IDS, [4], records([...NODE_IDS, 4])));
    await clock.advance(ROUND_MS);
    expect(listedAt(1)[3]).toMatchObject({ status: "online", software: SOFTWARE, addresses: ["/now/4"] });
  });

  test("KR3: a node that starts dials members at the addresses in the registry on its disk", async () => {
    await clock.advance(ROUND_MS);
    crash(1);
    const { directory } = startNode(1);
    expect(directory.addressesOfOthers(1)).toEqual([
      { peerId: "peer-2", addresses: ["/now/2", "/recorded/2"] },
      { peerId: "peer-3", addresses: ["/now/3", "/recorded/3"] },
    ]);
  });

  test("a registry in the form of a later release is ignored and replaced", async () => {
    const value = new Uint8Array([0x81, 0x02]);
    await consensus.apply({ kind: "set", key: NODE_REGISTRY_KEY, value });
    expect(statusesAt(2)).toEqual(["unknown", "unknown", "unknown"]);
    expect(lines).toEqual(["warn the node registry has a form that this release does not know"]);
    await clock.advance(ROUND_MS);
    expect(decodeNodeRegistry(consensus.machine.get(NODE_REGISTRY_KEY)?.value ?? value).nodes).toHaveLength(3);
  });

  test("a new leader that has not applied the latest registry loses nothing of it", async () => {
    await clock.advance(ROUND_MS);
    const removed = { nodeId: 9, peerId: "peer-9", addresses: ["/now/9"], software: SOFTWARE, lastSeenWallMs: 7 };
    const nodes = [...listedAt(1), { ...removed, status: "removed" as const }];
    consensus.commit({ kind: "set", key: NODE_REGISTRY_KEY, value: encodeNodeRegistry({ term: 1, nodes }) });
    elect(2);
    await clock.advance(2 * ROUND_MS);
    expect(listedAt(3).at(-1)).toMatchObject(removed);
    expect(statusesAt(3)).toEqual(["online", "online", "online", "removed"]);
  });

  test("KR2: a periodic write that loses to another one is repeated after a second, not after a minute", async () => {
    await clock.advance(ROUND_MS);
    const value = consensus.machine.get(NODE_REGISTRY_KEY)?.value ?? new Uint8Array();
    await clock.advance(limits.lastSeenPeriodMs - ROUND_MS);
    consensus.commit({ kind: "set", key: NODE_REGISTRY_KEY, value });
    await clock.advance(3 * ROUND_MS);
    const [, follower] = listedAt(1);
    expect(clock.wallMs() - (follower?.lastSeenWallMs ?? 0)).toBeLessThanOrEqual(3 * ROUND_MS);
  });
});
