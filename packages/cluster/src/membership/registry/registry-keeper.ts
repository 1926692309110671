/**
 * Keeps the node registry: one system value that says of every member, and of removed nodes, its addresses, its
 * release, its status and when it was last seen.
 *
 * Invariants
 * KR1  Only the leader writes the registry. Members report their addresses and software to each new leader, and when
 *      they change. Whether a member is up, the leader knows from consensus.
 * KR2  The registry is written when something has changed, at most once per `registryPeriodMs`, and otherwise once per
 *      `lastSeenPeriodMs`.
 * KR3  The registry is for people, except that members are also dialled at the addresses in it, and that a new
 *      leader learns from it how long an instance has been absent. Every node has it on its disk, so a node that
 *      starts finds members that have moved. Without a leader it stays as it is.
 * KR4  A removed node hears from no leader, and may not have the entry that says so. It learns of its removal from the
 *      leader's response to a report, which it then sends to all members that it knows.
 */
import { DecodeError } from "@aspenjs/codec";
import type { NodeSoftware, RegisteredNode } from "@aspenjs/kv";
import {
  findNodeRecord,
  isMember,
  type NodeId,
  type NodeMetrics,
  type PeerId,
  type Term,
  type Transport,
} from "@aspenjs/ports";
import { selectAddresses } from "@aspenjs/ports/internal";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import {
  decodeNodeRegistry,
  deniesMembership,
  encodeClusterMessage,
  encodeNodeRegistry,
  NODE_REGISTRY_KEY,
  notLeaderError,
  notMemberError,
  type NodeRegistry,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { SystemValue } from "../../core/replication/system-value.ts";
import { limits } from "../../limits.ts";
import { RepeatingTask } from "../../tasks/repeating-task.ts";
import {
  inOrder,
  isSameExceptLastSeen,
  listedNodes,
  nextRegistry,
  type ClusterView,
  type NodeReport,
} from "./next-registry.ts";

export interface RegistryKeeperDeps {
  readonly nodeId: NodeId;
  /**
   * The release that this node runs. If it is `undefined`, the node can list the registry, but neither reports to it
   * nor writes it.
   */
  readonly software: NodeSoftware | undefined;
  readonly consensus: () => Pick<NodeMetrics, "role" | "term" | "leader">;
  readonly followers: () => NodeMetrics["peers"];
  /** Whether the roster invites this instance. It then joins again by itself, so it does not count as removed. */
  readonly isInvited?: (nodeId: NodeId) => boolean;
  readonly state: ConsensusGateway;
  readonly directory: Pick<PeerDirectory, "membership" | "peerIdOf" | "noteAddresses">;
  readonly transport: Pick<Transport, "addresses" | "localPeerId" | "request">;
  readonly pollScheduler?: Pick<Clock, "setTimer">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the addresses of a member have changed. */
  readonly onAddressesChanged: () => void;
}

/** What this node has learned and written as the leader of one term. */
interface LedTerm {
  readonly term: Term;
  readonly sinceMs: number;
  readonly reports: Map<NodeId, NodeReport>;
  writtenAtMs: number;
}

export class RegistryKeeper {
  readonly #deps: RegistryKeeperDeps;
  readonly #registry: SystemValue<NodeRegistry>;
  #led: LedTerm | undefined;
  /** The last report that was sent, and to which leader. */
  #reported = "";
  #isRemoved = false;
  /** How many periodic updates in a row have found no leader. */
  #leaderlessUpdates = 0;
  readonly #rounds = new RepeatingTask();

  constructor(deps: RegistryKeeperDeps) {
    this.#deps = deps;
    const { state, directory, logger, onAddressesChanged } = deps;
    this.#registry = createRegistryValue(state, logger, () => {
      if (directory.noteAddresses(this.#registry.value?.nodes ?? [])) onAddressesChanged();
    });
  }

  /**
   * Starts the periodic updates. It first reads the members' addresses from the registry on the disk, so that a
   * starting node finds members that have moved (KR3).
   */
  start(): void {
    const { software } = this.#deps;
    if (software === undefined) return;
    this.#refreshIfReadable();
    this.#rounds.start(this.#deps.pollScheduler ?? this.#deps.clock, limits.registryPeriodMs, () =>
      this.#update(software),
    );
  }

  stop(): void {
    void this.#rounds.stop();
  }

  /**
   * Whether a leader has said that this node is no longer a member. A removed node may never get the log entry that
   * says so (KR4).
   */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** The nodes in the registry on this node's disk. Unlike `list`, reading them makes the node dial no member. */
  storedNodes(): NodeRegistry["nodes"] {
    const { state, logger } = this.#deps;
    const registry = createRegistryValue(state, logger, () => {});
    this.#refreshIfReadable(registry);
    return registry.value?.nodes ?? [];
  }

  /** This node's addresses among `storedNodes`. */
  storedOwnAddresses(): readonly string[] {
    return this.storedNodes().find(({ nodeId }) => nodeId === this.#deps.nodeId)?.addresses ?? [];
  }

  /** How long ago the leaders last saw each member that they have listed as stopped or offline. */
  absencesMs(): Map<NodeId, number> {
    this.#refreshIfReadable();
    const wallMs = this.#deps.clock.wallMs();
    const absent = this.#registry.value?.nodes.filter(({ status }) => status === "stopped" || status === "offline");
    return new Map(
      absent?.map(({ nodeId, lastSeenWallMs = wallMs }) => [nodeId, Math.max(0, wallMs - lastSeenWallMs)]),
    );
  }

  #refreshIfReadable(registry = this.#registry): void {
    try {
      registry.refresh();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // The state is damaged. The registry as it was last read is good enough until a snapshot has repaired the state.
      this.#deps.logger.log("debug", "the node registry cannot be read now", { reason: error.message });
    }
  }

  /** All members and removed nodes, as far as this node has applied the registry. Never throws. */
  list(): readonly RegisteredNode[] {
    const { consensus, directory, state, nodeId, isInvited } = this.#deps;
    this.#refreshIfReadable();
    const registry = this.#registry.value;
    const { leader, term } = consensus();
    const nodes = listedNodes(registry, directory.membership, leader !== undefined && registry?.term === term);
    if (this.#isRemoved) return this.#withOwnRemoval(nodes);
    // A node that is joining must not list itself as removed. That could happen because a snapshot brings the registry
    // a moment before Raft learns the new membership.
    const isJoining = () =>
      isMember(state.machine.appliedState.membership.membership, nodeId) || isInvited?.(nodeId) === true;
    return nodes.map((node) =>
      node.nodeId === nodeId && node.status === "removed" && isJoining() ? { ...node, status: "starting" } : node,
    );
  }

  /**
   * Lists this node as removed. It adds an entry if needed, because the registry lacks a node that was removed soon
   * after it joined.
   */
  #withOwnRemoval(nodes: readonly RegisteredNode[]): readonly RegisteredNode[] {
    const { nodeId, transport, software } = this.#deps;
    const { localPeerId: peerId, addresses } = transport;
    const own = nodes.find((node) => node.nodeId === nodeId);
    const removed = {
      nodeId,
      peerId,
      addresses,
      software,
      lastSeenWallMs: undefined,
      ...own,
      status: "removed",
    } as const;
    return inOrder([...nodes.filter((node) => node !== own), removed]);
  }

  /** Takes the report of a member. @throws AspenError `not_leader`, `forbidden`: it is not a member; `unsupported` */
  receive(peerId: PeerId, report: NodeReport): void {
    const { software, directory, consensus } = this.#deps;
    if (software === undefined) throw new AspenError("unsupported", "this node keeps no node registry");
    const led = this.#ledTerm();
    if (led === undefined) throw notLeaderError(consensus().leader);
    const member = directory.membership.nodes.find((record) => record.peerId === peerId);
    if (member === undefined) throw notMemberError();
    led.reports.set(member.nodeId, report);
  }

  /** Stops, and tells the leader that this node stops on purpose. Takes `farewellMs` at most. */
  async leave(): Promise<void> {
    const { software } = this.#deps;
    if (software === undefined) return;
    this.stop();
    await this.#report({ ...this.#ownReport(software), isStopping: true }, limits.farewellMs);
  }

  async #update(software: NodeSoftware): Promise<void> {
    try {
      this.#registry.refresh();
      const led = this.#ledTerm();
      const hasLeader = this.#deps.consensus().leader !== undefined;
      if (hasLeader) {
        this.#isRemoved = false;
        this.#leaderlessUpdates = 0;
      }
      if (led !== undefined) await this.#write(led, software);
      else if (hasLeader) await this.#report(this.#ownReport(software), limits.clusterCallMs);
      else await this.#checkRemoval(this.#ownReport(software));
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // This node, or the next leader, tries again after a period.
      this.#deps.logger.log("debug", "the node registry cannot be written now", { reason: error.message });
    }
  }

  /** Returns what this node has collected as the leader of the current term, or `undefined` while it does not lead. */
  #ledTerm(): LedTerm | undefined {
    const { consensus, clock } = this.#deps;
    const { role, term } = consensus();
    if (role !== "leader") this.#led = undefined;
    else if (this.#led?.term !== term) {
      const nowMs = clock.nowMs();
      this.#led = { term, sinceMs: nowMs, reports: new Map(), writtenAtMs: nowMs };
    }
    return this.#led;
  }

  #ownReport(software: NodeSoftware): NodeReport {
    const addresses = selectAddresses(this.#deps.transport.addresses);
    return { addresses, software, isStopping: false };
  }

  /** Sends this node's addresses and release to the leader, unless this leader has the same report already (KR1). */
  async #report(report: NodeReport, deadlineMs: number): Promise<void> {
    const { consensus, directory, transport, nodeId, logger } = this.#deps;
    const { leader, term } = consensus();
    const peerId = leader === undefined || leader === nodeId ? undefined : directory.peerIdOf(leader);
    const reported = JSON.stringify([term, leader, report]);
    if (peerId === undefined || reported === this.#reported || !isMember(directory.membership, nodeId)) return;
    try {
      const body = encodeClusterMessage({ kind: "report", ...report });
      await transport.request(peerId, PROTOCOL_IDS.cluster, body, { deadlineMs });
      this.#reported = reported;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      // A leader that keeps no registry is not sent the same report again.
      if (error.code === "unsupported") this.#reported = reported;
      logger.log("debug", "the leader did not take this node's report", { leader, reason: error.message });
    }
  }

  /**
   * Asks all known members whether this node was removed, because a removed node hears from no leader (KR4). It first
   * waits a few periods, in which an ordinary election would be over.
   */
  async #checkRemoval(report: NodeReport): Promise<void> {
    this.#leaderlessUpdates += 1;
    if (this.#leaderlessUpdates % limits.removalCheckPeriods !== 0) return;
    const { directory, transport, nodeId } = this.#deps;
    const others = directory.membership.nodes.filter((record) => record.nodeId !== nodeId);
    const body = encodeClusterMessage({ kind: "report", ...report });
    await Promise.all(
      others.map(async ({ peerId }) => {
        try {
          await transport.request(peerId, PROTOCOL_IDS.cluster, body, { deadlineMs: limits.registryPeriodMs });
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          // Other refusals come from members that do not lead.
          if (deniesMembership(error)) this.#isRemoved = true;
        }
      }),
    );
  }

  /** Writes the registry if something has changed, and otherwise only once per `lastSeenPeriodMs` (KR2). */
  async #write(led: LedTerm, software: NodeSoftware): Promise<void> {
    const { directory, clock, nodeId } = this.#deps;
    led.reports.set(nodeId, this.#ownReport(software));
    for (const reporter of led.reports.keys()) {
      if (findNodeRecord(directory.membership, reporter) === undefined) led.reports.delete(reporter);
    }
    const present = this.#registry.value;
    const next = nextRegistry(present, this.#viewOf(led));
    const isDue = clock.nowMs() - led.writtenAtMs >= limits.lastSeenPeriodMs;
    if (!isDue && present !== undefined && isSameExceptLastSeen(present, next)) return;
    // A new leader may not have applied the latest registry yet. Then nothing is written, and the next period tries
    // again.
    if (await this.#registry.replace(next)) led.writtenAtMs = clock.nowMs();
  }

  #viewOf({ term, sinceMs, reports }: LedTerm): ClusterView {
    const { followers, directory, clock, nodeId } = this.#deps;
    const contactAgesMs = new Map<NodeId, number>([[nodeId, 0]]);
    for (const { nodeId: peer, matchIndex, lastContactMs } of followers()) {
      // Skip a member that has not responded in this term, because its `lastContactMs` only counts from the election.
      if (matchIndex > 0 && lastContactMs !== undefined) contactAgesMs.set(peer, lastContactMs);
    }
    return {
      term,
      membership: directory.membership,
      wallMs: clock.wallMs(),
      contactAgesMs,
      reports,
      isSilenceConclusive: clock.nowMs() - sinceMs >= limits.memberSilenceMs,
    };
  }
}

/** A registry that a later release wrote in another form is ignored, and replaced. */
function decodeOrIgnore(bytes: Uint8Array, logger: Logger): NodeRegistry | undefined {
  try {
    return decodeNodeRegistry(bytes);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    logger.log("warn", "the node registry has a form that this release does not know", { reason: error.message });
    return undefined;
  }
}

function createRegistryValue(state: ConsensusGateway, logger: Logger, onChange: () => void): SystemValue<NodeRegistry> {
  const decode = (bytes: Uint8Array) => decodeOrIgnore(bytes, logger);
  return new SystemValue(state, { key: NODE_REGISTRY_KEY, decode, encode: encodeNodeRegistry, onChange });
}
