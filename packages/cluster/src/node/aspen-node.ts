import type {
  ClusterController,
  KeyValueStateMachine,
  LargeValueStore,
  NodeObservation,
  RegisteredNode,
} from "@aspenjs/kv";
import { assertKnownOptions } from "@aspenjs/kv/internal";
import type { NodeId, NodeMetrics, NodeRecord, NodeRole, Term } from "@aspenjs/ports";
import type { LocalRoute } from "@aspenjs/transport/internal";
import { assert, withoutToken } from "@aspenjs/runtime/internal";
import type { DocumentClient } from "@aspenjs/client";
import type { CoreClient } from "@aspenjs/client/internal";
import type { NodeIdentity } from "@aspenjs/data-directory";
import type { TicketAccess } from "@aspenjs/protocol";
import { ticketPrefixesOf } from "@aspenjs/protocol/internal";
import type { RaftFailure } from "@aspenjs/raft";
import type { LocalClientOptions } from "../clients/local/local-client.ts";
import { LoneLeader } from "../features/keys/lone-leader.ts";
import { isInitialized, recordOf } from "../foundation/node-parts.ts";
import type { NodeWarning } from "../foundation/node-warnings.ts";
import { startServices, stopServices } from "../tasks/service.ts";
import type { NodeWithFeatures } from "./add-features.ts";

/** What the bearer of a new ticket may do, with which keys, and for how long. */
export interface IssueTicketOptions {
  readonly access: TicketAccess;
  /** The ticket covers only keys with these prefixes, which must end in a separator. By default it covers all keys. */
  readonly keyPrefixes?: readonly string[];
  readonly ttlMs?: number;
}

/** How many nodes must have found each other before they found a cluster. */
export interface BootstrapOptions {
  /** How many new nodes found a cluster together. If it is left out, the node only joins an existing cluster. */
  readonly foundingNodeCount?: number | undefined;
}

/** The node's handle on a state that other threads read directly. */
interface SharedState {
  /**
   * Tells the reading threads whether they may answer linearizable gets by themselves. They may only while the node is
   * the only member, and serves.
   */
  setAlone(isAlone: boolean): void;
  /** Tells them log time, as an offset from the monotonic clock, so that they return no key that is due. */
  setClockOffset(offsetMs: number): void;
  /** How many reads the other threads have served. */
  readonly readCount: number;
}

/** One node of a cluster. `addFeatures` lists the features behind it, in the order in which they start. */
export class AspenNode {
  readonly #node: NodeWithFeatures;
  #loneLeader: LoneLeader | undefined;
  #shareClock: (() => void) | undefined;
  #hasFailed = false;
  #stopping: Promise<void> | undefined;

  /** Use `createAspenNode` to make a node. @internal */
  constructor(node: NodeWithFeatures) {
    this.#node = node;
  }

  get identity(): NodeIdentity {
    return this.#node.identityStore.identity;
  }

  get addresses(): readonly string[] {
    return this.#node.transport.addresses;
  }

  /** This node, as other nodes name it in `init` and `addLearner`. */
  get record(): NodeRecord {
    return recordOf(this.#node);
  }

  /** Whether this node belongs to a cluster. */
  get isInitialized(): boolean {
    return isInitialized(this.#node);
  }

  /**
   * Describes and changes the cluster. Only on the leader can it make changes; clients find the leader by themselves.
   */
  get controller(): ClusterController {
    return this.#node.controller;
  }

  /**
   * The keys of the cluster, for the application that runs this node. Reads and watches are served here; a write goes
   * to the leader. It stops with the node.
   */
  get store(): LargeValueStore {
    return this.#node.clients.local.store;
  }

  /**
   * The documents of the cluster, for the application that runs this node. It reads and changes this node's replicas.
   */
  get documents(): DocumentClient {
    return this.#node.clients.local.documents;
  }

  /**
   * Creates a client for the application that runs this node. The application closes it before it stops the node. The
   * client has no primitives, so that a node does not load them; `withPrimitives` adds them.
   * @internal
   */
  createClient(options?: LocalClientOptions): CoreClient {
    return this.#node.clients.local.createClient(options);
  }

  /**
   * Returns the route by which a client in another thread or process of this machine reaches this node, or the member
   * at `address`.
   * @internal
   */
  localRoute(address: string | undefined): Promise<LocalRoute> {
    return this.#node.clients.local.route(address);
  }

  /** Lets another thread read the state of this node. Call it once, before `start`. @internal */
  shareState(share: (machine: KeyValueStateMachine) => SharedState): void {
    const shared = share(this.#node.stateMachine);
    this.#shareClock = () => shared.setClockOffset(this.#node.logClock.offsetMs);
    this.#loneLeader = new LoneLeader(this.#node, (isAlone) => {
      this.#shareClock?.();
      shared.setAlone(isAlone);
    });
    this.#node.clients.activity.countSharedReads = () => shared.readCount;
  }

  /**
   * Writes a copy of each document, as of one moment, to `DIRECTORY/ID.sqlite`. The directory must exist. The keys of
   * the documents are in the replicated state too, so a node that has it can continue with these files.
   */
  async copyDocuments(directory: string): Promise<void> {
    await this.#node.documents?.copyTo(directory);
  }

  metrics(): NodeMetrics {
    return this.#node.raft.metrics();
  }

  /**
   * Reports how this node sees the other members. The report has no peers if the node was created without
   * `observation`.
   */
  observe(): Promise<NodeObservation> {
    return this.#node.observe();
  }

  /** All members and removed nodes, as far as this node has applied the node registry. */
  listNodes(): readonly RegisteredNode[] {
    return this.#node.registry.list();
  }

  async start(): Promise<void> {
    await startServices(this.#node.features);
    const { peerId, clusterId } = this.identity;
    this.#node.logger.log("info", "node started", { peerId, clusterId, addresses: this.addresses.map(withoutToken) });
  }

  /**
   * Asks the members at these addresses, one after the other, to add this node as a learner. Safe to repeat.
   * @throws AspenError a refusal that would be the same the next time; else `unavailable`
   */
  join(addresses: readonly string[]): Promise<void> {
    return this.#node.peers.joinAsLearner(this.record, addresses);
  }

  /**
   * Joins the cluster of the first member that discovery finds, unless this node belongs to one already. With
   * `foundingNodeCount` the node founds a cluster when it finds exactly that many new nodes, itself included.
   */
  bootstrap(options: BootstrapOptions = {}): void {
    const { bootstrap } = this.#node;
    assert(bootstrap !== undefined, "a node needs discovery to find others");
    bootstrap.start(options.foundingNodeCount);
  }

  /**
   * Makes this node a member of the cluster that `discovery.members` lists: it founds that cluster with the others, or
   * joins it. Without a list, a new node founds a cluster alone. Call it after every start. It waits until the cluster
   * has a leader, and this node has its large values and documents, and a vote if one is free.
   * @param onWaiting is told what the node waits for, whenever that changes
   * @throws AspenError `conflict`: the list names another cluster; `unauthorized`: all others have another secret;
   * `forbidden`: the node was removed; `invalid_request`: the setting `voters` is needed; `shutting_down`
   */
  async formCluster(onWaiting: (reason: string) => void = () => {}): Promise<void> {
    await this.#node.formation.run(onWaiting);
    this.#node.automaticBackups?.noteReady();
    await this.#node.firstPoll?.untilReady();
  }

  /** What the user should know about the cluster that `formCluster` has found. @internal */
  get formationWarning(): string | undefined {
    return this.#node.formation.warning;
  }

  /** Calls the listener with warnings that the application must get even if it reads no log. @internal */
  onWarning(listener: (warning: NodeWarning) => void): void {
    this.#node.warnings.listen(listener);
  }

  /** Calls `write` now, and after each change of this node's addresses until it stops. @internal */
  followAddresses(write: () => Promise<void>): Promise<void> {
    return this.#node.knownPeers?.followAddresses(write) ?? write();
  }

  /**
   * Hands over this node's vote and content. It is the first part of `stop`, during which the node still serves all
   * clients.
   * @param spentMs how much of `handOverMs` the application has used for its own part of the stop
   * @internal
   */
  async handOver(onWaiting: (reason: string) => void, spentMs = 0): Promise<void> {
    if (!this.#hasFailed) await this.#node.depart(onWaiting, spentMs);
  }

  /** Whether this node has its content, and votes or could take over a vote. @internal */
  isDependable(): boolean {
    return this.#node.formation.isDependable();
  }

  /**
   * Issues a client ticket. Until this node has received the state of its cluster, the ticket counts as signed offline.
   * @throws AspenError `invalid_request` for an empty list of prefixes, or a prefix that is empty or lacks a separator
   */
  issueTicket(options: IssueTicketOptions): string {
    assertKnownOptions(options, ["access", "keyPrefixes", "ttlMs"], 'node.issueTicket({ access: "read" })');
    const { access, keyPrefixes, ttlMs } = options;
    return this.#node.clients.issuer.issueClientTicket({ access, keyPrefixes: ticketPrefixesOf(keyPrefixes), ttlMs });
  }

  /** Whether this node knows the founding id, which ties the tickets that it issues to its cluster. @internal */
  get hasFoundingId(): boolean {
    return this.#node.foundingId.value !== undefined;
  }

  joinTicket(): string {
    return this.#node.clients.issuer.issueJoinTicket();
  }

  /**
   * Hands over leadership, vote and content, ends what is under way, and closes everything. Each step has a time limit.
   * If the hand-over fails, a line of the level `warn` says what only this directory has.
   * @throws AspenError `internal`, naming the parts that did not stop
   */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    const { features, clock, logger } = this.#node;
    this.#loneLeader?.end();
    await stopServices(features, this.#hasFailed ? "failed" : "requested", clock);
    logger.log("info", "node stopped");
  }

  /** For tests that move `testClock`: how long until something expires, if that is within this time. @internal */
  nextExpiryInMs(withinMs: number, ignoredLeaseIds?: ReadonlySet<number>): number | undefined {
    return this.#node.leases.nextExpiryInMs(withinMs, ignoredLeaseIds);
  }

  /** Renews leases whose renewals a test has skipped by moving `testClock`. @internal */
  renewLeases(leaseIds: ReadonlySet<number>): Promise<void> {
    return this.#node.leases.renewAll(leaseIds);
  }

  /** Ends all leases and keys that are due. It is for tests that move `testClock`. @internal */
  expireAllDue(): Promise<void> {
    return this.#node.leases.expireAllDue();
  }

  /** Raft calls it after every change of role, term and leader. @internal */
  noteRole(role: NodeRole, term: Term, leader: NodeId | undefined): void {
    this.#loneLeader?.noteChange();
    this.#node.pollScheduler.noteChange();
    if (role !== "leader" && leader !== undefined) this.#node.writeLevel.noteLeader();
    this.#node.time.noteRole(role === "leader", term);
    this.#node.leaderTerms.setLeading(role === "leader");
    this.#node.clients.activity.noteLeader(term, leader);
  }

  /** Raft calls it after every change of the members, before the node knows how to reach a new one. @internal */
  noteMembership(): void {
    this.#loneLeader?.noteChange();
    this.#node.pollScheduler.noteChange();
  }

  /** Raft calls it after entries were applied. @internal */
  noteApplied(): void {
    for (const onApplied of this.#node.onApplied) onApplied();
    // Log time jumps after a suspend, and an entry follows.
    if (this.#loneLeader?.isAlone === true) this.#shareClock?.();
    this.#loneLeader?.noteApplied();
  }

  /** Raft calls it when it has stopped because of a failure. @internal */
  noteFailure(failure: RaftFailure): void {
    const { logger, onFailed } = this.#node;
    this.#hasFailed = true;
    this.#loneLeader?.end();
    this.#node.time.noteRole(false, this.#node.raft.view.hardState.term);
    const reason = failure.kind === "storage" ? failure.fault.message : String(failure.error);
    logger.log("error", "the node has failed and takes no further part", { kind: failure.kind, reason });
    onFailed?.(failure);
  }
}
