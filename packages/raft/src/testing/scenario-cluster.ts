import type { LogId, LogIndex, Membership, NodeId, NodeRecord } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { RAFT_CONFIG_DEFAULTS, type RaftConfig } from "../core/config.ts";
import type { Effect } from "../core/effect.ts";
import type { RaftEvent, SnapshotTransferId } from "../core/event.ts";
import { isCommitNotice, type Message } from "../core/message.ts";
import { UncheckedCore } from "../core/raft-core.ts";
import { ScenarioDisk, type ScenarioSnapshot } from "./scenario-disk.ts";

/** A message that is under way in a scenario, until the scenario delivers or drops it. */
export interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
}

interface Held {
  readonly envelope: Envelope;
  readonly after: number;
}

/** One node of a scenario, with the disk that outlives its crashes. */
export interface ScenarioNode {
  readonly nodeId: NodeId;
  /** The node's settings. A change takes effect at its next start. */
  config: RaftConfig;
  readonly random: Random;
  disk: ScenarioDisk;
  /** The node's running core, or `undefined` while the node is down. */
  core: UncheckedCore | undefined;
  /** Whether the disk is stalled: it accepts writes and finishes none, not even during `settle`. */
  isStalled: boolean;
  syncedSequence: number;
  held: Held[];
  applyThrough: number;
  isHalted: boolean;
  /** The events that are collected for one common step. It is `undefined` when each event is a step of its own. */
  gathered: RaftEvent[] | undefined;
}

type SnapshotDecision = Extract<Effect, { readonly kind: "decideSnapshot" }>;

interface SnapshotTransfer {
  readonly id: SnapshotTransferId;
  readonly snapshot: ScenarioSnapshot;
  readonly decision: SnapshotDecision | undefined;
  /**
   * The index that the receiver reports at the end of the transfer. It is `undefined` until the receiver has the
   * snapshot.
   */
  matched: LogIndex | undefined;
}

/** Called for each effect that a core of a scenario returns. */
export type EffectObserver = (nodeId: NodeId, effect: Effect) => void;

const SETTLE_STEPS_MAX = 10_000;
const WIDE_BOUND = 2 ** 20;

/**
 * Creates a predictable source of random numbers for a scenario. A timeout depends on the node id, so that it is known
 * which node campaigns first, unless `draws` supplies other numbers. Draws from a wide range, which are the start
 * values of counters, count up from 1.
 */
export function createNodeRandom(nodeId: NodeId, draws: number[] = []): Random {
  let wideDraws = 0;
  return {
    below: (bound) => {
      if (bound < WIDE_BOUND) return Math.min(bound - 1, draws.shift() ?? nodeId - 1);
      wideDraws += 1;
      return wideDraws;
    },
    bytes: (byteLength) => new Uint8Array(byteLength).fill(nodeId),
  };
}

export function nodeRecord(nodeId: NodeId): NodeRecord {
  return { nodeId, peerId: `peer-${nodeId}`, addresses: [`/memory/${nodeId}`] };
}

/**
 * Several cores, their disks and the messages between them. Time, disks and messages move only when the scenario says so.
 */
export class ScenarioCluster {
  readonly nodes = new Map<NodeId, ScenarioNode>();
  /** Whether commit notices vanish unobserved. @internal */
  losesNotices = false;
  readonly #observe: EffectObserver;
  readonly #transfers = new Map<string, SnapshotTransfer>();
  /** The id of the latest snapshot transfer that a core has requested, for each link such as `1->4`. */
  readonly #requests = new Map<string, SnapshotTransferId>();
  #flight: Envelope[] = [];
  #cuts = new Set<string>();
  #tokens = 0;

  constructor(observe: EffectObserver) {
    this.#observe = observe;
  }

  get flight(): readonly Envelope[] {
    return this.#flight;
  }

  nextToken(): number {
    this.#tokens += 1;
    return this.#tokens;
  }

  addNode(nodeId: NodeId, overrides: Partial<RaftConfig>, random = createNodeRandom(nodeId)): ScenarioNode {
    // Without leases a node makes no promise to keep out of elections, so it need not wait after a start.
    const promiseMsMax = overrides.lease?.kind === "enabled" ? RAFT_CONFIG_DEFAULTS.promiseMsMax : 0;
    const config = { ...RAFT_CONFIG_DEFAULTS, retainedEntriesMin: 0, promiseMsMax, ...overrides, nodeId };
    const node: ScenarioNode = {
      nodeId,
      config,
      random,
      disk: new ScenarioDisk(),
      core: undefined,
      isStalled: false,
      syncedSequence: 0,
      held: [],
      applyThrough: 0,
      isHalted: false,
      gathered: undefined,
    };
    this.nodes.set(nodeId, node);
    return node;
  }

  start(nodeId: NodeId): void {
    const node = this.node(nodeId);
    assert(node.core === undefined, "only a node that is down starts");
    node.core = new UncheckedCore(node.config, node.random, node.disk.start());
    node.syncedSequence = 0;
    node.applyThrough = node.disk.applied.index;
    node.isHalted = false;
  }

  /** Simulates a killed process or, with `unflushed`, a power cut. Messages that have left the node still arrive. */
  crash(nodeId: NodeId, stateMachine: "kept" | "unflushed" = "kept"): void {
    const node = this.node(nodeId);
    node.core = undefined;
    node.held = [];
    node.gathered = undefined;
    node.disk.crash(stateMachine);
    for (const links of [this.#transfers, this.#requests]) {
      for (const link of links.keys()) if (link.startsWith(`${nodeId}->`)) links.delete(link);
    }
  }

  /** Replaces the disk of a node that is down by an empty one. */
  erase(nodeId: NodeId): void {
    const node = this.node(nodeId);
    assert(node.core === undefined, "only the disk of a node that is down is replaced");
    node.disk = new ScenarioDisk();
  }

  node(nodeId: NodeId): ScenarioNode {
    const node = this.nodes.get(nodeId);
    assert(node !== undefined, `the scenario has a node ${nodeId}`);
    return node;
  }

  /**
   * Runs one step of a node with these events, or collects them if `gather` was called. A node that is down ignores
   * them.
   */
  step(nodeId: NodeId, ...events: readonly RaftEvent[]): readonly Effect[] {
    const node = this.node(nodeId);
    if (node.core === undefined || node.isHalted) return [];
    if (node.gathered !== undefined) {
      node.gathered.push(...events);
      return [];
    }
    const effects = node.core.step(events);
    for (const effect of effects) {
      if (this.losesNotices && effect.kind === "send" && isCommitNotice(effect.message)) continue;
      this.#observe(nodeId, effect);
      this.#perform(node, effect);
    }
    return effects;
  }

  /** Collects this node's events until `release` passes them in one step, as happens on a busy node. */
  gather(nodeId: NodeId): void {
    this.node(nodeId).gathered ??= [];
  }

  release(nodeId: NodeId): readonly Effect[] {
    const node = this.node(nodeId);
    const events = node.gathered ?? [];
    node.gathered = undefined;
    return this.step(nodeId, ...events);
  }

  sync(nodeId: NodeId, count = Number.POSITIVE_INFINITY): void {
    const node = this.node(nodeId);
    const sequence = node.disk.sync(count);
    if (sequence === undefined) return;
    node.syncedSequence = sequence;
    const ready = node.held.filter((held) => held.after <= sequence);
    node.held = node.held.filter((held) => held.after > sequence);
    for (const { envelope } of ready) this.#launch(envelope);
    this.step(nodeId, { kind: "persisted", sequence });
  }

  apply(nodeId: NodeId): void {
    const node = this.node(nodeId);
    if (node.core === undefined || node.applyThrough <= node.disk.applied.index) return;
    node.disk.apply(node.applyThrough);
    this.step(nodeId, { kind: "applied", index: node.applyThrough });
  }

  /** Makes the state machine sync what it has applied, and tells the core that the log may be compacted. */
  flush(nodeId: NodeId): void {
    const { disk } = this.node(nodeId);
    disk.flush();
    this.step(nodeId, { kind: "stateDurable", through: disk.flushed.index });
  }

  /** Sends a snapshot from one node to another and installs it, as real nodes would. */
  transferSnapshot(from: NodeId, to: NodeId): void {
    this.offerSnapshot(from, to);
    this.installSnapshot(from, to);
    this.finishSnapshot(from, to);
  }

  /**
   * The first part of a snapshot transfer: the sender offers a snapshot, and the receiver decides whether it needs it.
   */
  offerSnapshot(from: NodeId, to: NodeId): void {
    const { core, disk } = this.node(from);
    assert(core !== undefined, "a node that is down sends nothing");
    const snapshot = disk.takeSnapshot();
    const { lastIncluded } = snapshot;
    const { term } = core.view.hardState;
    const id = this.#requests.get(`${from}->${to}`) ?? 0;
    this.step(from, { kind: "snapshotSending", to, transfer: id, lastIncluded });
    const token = this.nextToken();
    const effects = this.#isCut(from, to)
      ? []
      : this.step(to, { kind: "snapshotOffered", token, from, term, lastIncluded });
    const decision = effects.find((effect) => effect.kind === "decideSnapshot");
    const matched = decision?.isWanted === false ? decision.matched : undefined;
    this.#transfers.set(`${from}->${to}`, { id, snapshot, decision, matched });
  }

  /** The second part of a snapshot transfer: the snapshot has arrived, and the receiver's state machine installs it. */
  installSnapshot(from: NodeId, to: NodeId): void {
    const transfer = this.#transfers.get(`${from}->${to}`);
    const target = this.node(to);
    if (transfer?.decision?.isWanted !== true || target.core === undefined) return;
    const { snapshot } = transfer;
    transfer.matched = snapshot.lastIncluded.index;
    if (snapshot.lastIncluded.index <= target.disk.applied.index) return;
    target.disk.installSnapshot(snapshot);
    target.applyThrough = Math.max(target.applyThrough, snapshot.lastIncluded.index);
    this.step(to, { kind: "snapshotInstalled", ...snapshot });
  }

  /** The last part of a snapshot transfer: the sender gets the receiver's report. */
  finishSnapshot(from: NodeId, to: NodeId): void {
    const transfer = this.#transfers.get(`${from}->${to}`);
    if (transfer === undefined) return;
    this.#transfers.delete(`${from}->${to}`);
    this.step(from, { kind: "snapshotSent", to, transfer: transfer.id, matched: transfer.matched });
  }

  cut(from: NodeId, to: NodeId): void {
    this.#cuts.add(`${from}->${to}`);
  }

  heal(): void {
    this.#cuts.clear();
  }

  /** Delivers the messages that match, oldest first. @returns how many */
  deliver(matches: (envelope: Envelope) => boolean): number {
    const arriving = this.take(matches);
    for (const { from, to, message } of arriving) {
      this.step(to, { kind: "receive", from, peerId: nodeRecord(from).peerId, message });
    }
    return arriving.length;
  }

  /** Removes messages from the network: to drop them, or to deliver them later. */
  take(matches: (envelope: Envelope) => boolean): readonly Envelope[] {
    const taken: Envelope[] = [];
    const left: Envelope[] = [];
    for (const envelope of this.#flight) (matches(envelope) ? taken : left).push(envelope);
    this.#flight = left;
    return taken;
  }

  launchAgain(envelopes: readonly Envelope[]): void {
    this.#flight.push(...envelopes);
  }

  /** Syncs, applies and delivers until no write and no message is left. No time passes. */
  settle(): void {
    for (let count = 0; count < SETTLE_STEPS_MAX; count += 1) {
      const syncing = [...this.nodes.values()].filter((node) => !node.isStalled && node.disk.writesUnderWay > 0);
      for (const node of syncing) this.sync(node.nodeId);
      const delivered = this.deliver(() => true);
      for (const node of this.nodes.values()) this.apply(node.nodeId);
      const isSyncing = [...this.nodes.values()].some((node) => !node.isStalled && node.disk.writesUnderWay > 0);
      if (delivered === 0 && syncing.length === 0 && !isSyncing && this.#flight.length === 0) return;
    }
    assert(false, "a scenario settles");
  }

  preset(
    nodeId: NodeId,
    term: number,
    vote: NodeId | undefined,
    terms: readonly number[],
    membership: Membership,
  ): void {
    const entries = terms.map((entryTerm, position) => {
      const logId: LogId = { term: entryTerm, index: position + 2 };
      return { ...logId, payload: { kind: "command", command: new TextEncoder().encode(`c${logId.index}`) } as const };
    });
    const first = { term: 0, index: 1, payload: { kind: "membership", membership } as const };
    this.node(nodeId).disk.preset({ term, vote }, [first, ...entries], 1);
  }

  #perform(node: ScenarioNode, effect: Effect): void {
    switch (effect.kind) {
      case "persist":
        node.disk.write(effect);
        return;
      case "send": {
        const envelope = { from: node.nodeId, to: effect.to, message: effect.message };
        if (effect.after > node.syncedSequence) node.held.push({ envelope, after: effect.after });
        else this.#launch(envelope);
        return;
      }
      case "apply":
        node.applyThrough = effect.through;
        return;
      case "sendSnapshot":
        this.#requests.set(`${node.nodeId}->${effect.to}`, effect.transfer);
        return;
      case "halt":
        node.isHalted = true;
        node.held = [];
        return;
      default:
        return;
    }
  }

  /** Called for every message that leaves a node, whether or not it arrives. */
  protected noteLaunch(_envelope: Envelope): void {}

  #launch(envelope: Envelope): void {
    this.noteLaunch(envelope);
    if (!this.#isCut(envelope.from, envelope.to)) this.#flight.push(envelope);
  }

  #isCut(from: NodeId, to: NodeId): boolean {
    return this.#cuts.has(`${from}->${to}`);
  }
}
