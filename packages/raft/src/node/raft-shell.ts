import { DecodeError } from "@aspenjs/codec";
import { compareLogIds, type LogId, type LogIndex, type PeerId, type SnapshotMeta } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { unreachable } from "@aspenjs/runtime/internal";
import type { Effect } from "../core/effect.ts";
import type { RaftEvent, Token } from "../core/event.ts";
import { UncheckedCore } from "../core/raft-core.ts";
import type { RaftStart } from "../core/raft.ts";
import { decodeMessage } from "../wire/message-codec.ts";
import { CommitNotices } from "./commit-notices.ts";
import { limits } from "./limits.ts";
import { Applier } from "./log/applier.ts";
import { Compactor } from "./log/compactor.ts";
import { LogPipeline } from "./log/log-pipeline.ts";
import { confirmedByFollowers } from "./log/log-retention.ts";
import { LatencyRecorder } from "./metrics/latency-recorder.ts";
import { NodeTicks } from "./node-ticks.ts";
import { LoneReads } from "./pending/lone-reads.ts";
import { MembershipWaiters } from "./pending/membership-waiters.ts";
import { ProposalQueue } from "./pending/proposal-queue.ts";
import { ProposalTable } from "./pending/proposal-table.ts";
import { ReadTable } from "./pending/read-table.ts";
import { refusalError, unknownOutcomeError } from "./pending/refusal-error.ts";
import { TransferTable } from "./pending/transfer-table.ts";
import type { RaftFailure, RaftNodeDeps, RaftTiming } from "./raft-node-options.ts";
import { sendMessage } from "./send-message.ts";
import { serveSnapshots, type SnapshotService } from "./snapshots/snapshot-service.ts";
import { loneDamageError, StateDamage, stuckStateError } from "./state-damage.ts";
import { StepScheduler } from "./step-scheduler.ts";

/**
 * Runs the Raft core over a log store, a state machine and a transport. It passes what has arrived to the core as one
 * step, and carries out the effects. It takes no decision of consensus. Its duties are RS1 to RS8 of SPEC.md.
 * `UncheckedNode` has the calls of its users.
 */
export class RaftShell<Result> {
  readonly deps: RaftNodeDeps<Result>;
  readonly timing: RaftTiming;
  readonly core: UncheckedCore;
  readonly #pipeline: LogPipeline;
  readonly #notices: CommitNotices;
  readonly applier: Applier<Result>;
  readonly compactor: Compactor;
  readonly snapshots: SnapshotService;
  readonly proposing: ProposalQueue;
  readonly proposals: ProposalTable<Result>;
  readonly reads: ReadTable;
  readonly loneReads: LoneReads;
  readonly memberships = new MembershipWaiters();
  readonly transfers = new TransferTable();
  readonly #damage: StateDamage;
  readonly ticks: NodeTicks;
  readonly steps: StepScheduler;
  readonly onPlaced = new Map<Token, (logId: LogId) => void>();
  readonly logWriteLatency = new LatencyRecorder(limits.latencySamplesMax);
  readonly applyLatency = new LatencyRecorder(limits.latencySamplesMax);
  #inbox: RaftEvent[] = [];
  #tokens = 0;
  #state: "created" | "running" | "stopping" | "failed" = "created";
  #isLeading = false;
  #unsubscribe: () => void = () => {};

  constructor(deps: RaftNodeDeps<Result>, timing: RaftTiming, start: RaftStart) {
    this.deps = deps;
    this.timing = timing;
    this.core = new UncheckedCore(timing.core, deps.random, start);
    this.#damage = new StateDamage(deps.stateMachine, deps.logger, () => this.applier.isBehindLog);
    const stepWhileRunning = () => {
      if (this.#state === "running") this.steps.scheduleAfterInput();
    };
    this.ticks = new NodeTicks(deps.clock, timing.tickMs, stepWhileRunning);
    this.steps = new StepScheduler(deps.clock, this.ticks, () => this.#runStep());
    this.proposing = new ProposalQueue(deps.clock, stepWhileRunning, () => this.#pipeline.slowSyncMs);
    this.proposals = new ProposalTable(timing.proposalsMax);
    this.reads = new ReadTable(timing.readsMax, deps.clock);
    this.loneReads = new LoneReads(deps.stateMachine);
    this.#notices = new CommitNotices(deps.clock, (send) => this.#transmit(send));
    this.#pipeline = new LogPipeline({
      ...deps,
      latency: this.logWriteLatency,
      onPersisted: (sequence) => this.enqueue({ kind: "persisted", sequence }, this.core.isAwaitingWrite),
      onSend: (send) => this.#notices.send(send),
      onFault: (fault) => this.fail({ kind: "storage", fault }),
    });
    this.applier = new Applier({
      logStore: deps.logStore,
      stateMachine: deps.stateMachine,
      clock: deps.clock,
      latency: this.applyLatency,
      onResults: (entries, results) => this.proposals.settle(entries, results),
      onApplied: (through) => this.#noteApplied(through),
      onFault: (fault) => this.fail({ kind: "storage", fault }),
      refusals: {
        isAllowed: (index) => {
          const { logId, membership } = this.core.view.membership;
          const isAlone = membership.nodes.length === 1 && logId.index < index && this.onPlaced.size === 0;
          return isAlone && this.proposals.isAwaited(index);
        },
        onRefused: (index) => this.proposals.reject(index, loneDamageError("this write needs the damaged part")),
      },
      // A node that cannot apply entries fails its waiting calls, but still votes and keeps the log.
      onStuck: () => {
        this.proposals.rejectAll(unknownOutcomeError());
        this.reads.rejectAll(stuckStateError(this.core.view.membership.membership));
      },
    });
    this.compactor = new Compactor({
      ...deps,
      ...timing,
      confirmed: () => confirmedByFollowers(this.core.view, timing.core.electionTicksMax),
      onPurgeable: (through) => this.enqueue({ kind: "stateDurable", through }),
      onFault: (fault) => this.fail({ kind: "storage", fault }),
    });
    this.snapshots = serveSnapshots(deps, {
      protocol: timing.snapshotProtocol,
      applier: this.applier,
      isOvertaken: (meta) => this.compactor.isOvertaken(meta),
      nextToken: this.nextToken,
      onEvent: (event) => this.enqueue(event),
      onInstalled: (meta) => this.#noteSnapshotInstalled(meta),
      onRepaired: ({ lastIncluded }) => this.#noteApplied(lastIncluded.index),
      onFault: (fault) => this.fail({ kind: "storage", fault }),
    });
    deps.transport.handle(timing.messageProtocol, { onMessage: (peerId, body) => this.#receive(peerId, body) });
  }

  start(): void {
    if (this.#state !== "created") return;
    this.#state = "running";
    this.ticks.start();
    this.#unsubscribe = this.deps.transport.onPeerEvent((event) => {
      const nodeId = this.deps.peers.nodeIdOf(event.peerId);
      if (event.kind === "disconnected" && nodeId !== undefined) this.enqueue({ kind: "peerDisconnected", nodeId });
    });
    this.deps.listener?.onMembershipChanged?.(this.core.view.membership);
    // Take a first step, so that entries committed before the restart are applied without waiting for a leader.
    this.steps.scheduleAfterInput();
  }

  async stop(): Promise<void> {
    if (this.#state === "stopping") return;
    if (this.#state !== "failed") this.#quiesce("stopping", new AspenError("shutting_down", "this node stops"));
    await this.#pipeline.idle();
    await this.applier.stop();
  }

  #receive(peerId: PeerId, body: Uint8Array): void {
    const from = this.deps.peers.nodeIdOf(peerId);
    if (from === undefined || from === this.timing.core.nodeId) return;
    try {
      const message = decodeMessage(body, true);
      const hasEntries = message.kind === "appendRequest" && message.entries.length > 0;
      if (hasEntries && this.deps.room?.admitEntries(body.byteLength) === false) return;
      if (message.kind === "readIndexRequest") this.deps.onForwardedRead?.();
      this.enqueue({ kind: "receive", from, peerId, message }, this.core.isAwaiting(from, message));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.deps.logger.log("warn", "undecodable message dropped", { from, reason: error.message });
    }
  }

  /** Queues an event for the core. Unless `isUrgent`, it triggers no step, and waits for the next event. */
  enqueue(event: RaftEvent, isUrgent = true): void {
    if (this.#state !== "running") return;
    this.#inbox.push(event);
    if (isUrgent) this.steps.schedule(event.kind === "receive" && event.message.kind === "appendRequest" ? 1 : 0);
  }

  /** Passes everything that has arrived to the core as one step, which gives one write and one message per follower. */
  #runStep(): void {
    if (this.#state !== "running") return;
    const { fault } = this.deps.stateMachine;
    if (fault !== undefined) return this.fail({ kind: "storage", fault });
    this.loneReads.noteStep();
    try {
      for (const effect of this.core.step(this.#takeEvents())) this.#perform(effect);
      // Reads need the committed entries, and must not wait for the sync of later ones.
      if (this.reads.size > 0) this.#pipeline.releaseTask();
      if (this.#state === "running") this.ticks.arm(this.core.ticksUntilDue);
    } catch (error) {
      this.fail({ kind: "bug", error });
    }
  }

  /** Collects a step's events: elapsed time first (RS5), then events in order of arrival, then new requests. */
  #takeEvents(): readonly RaftEvent[] {
    const events = this.#inbox;
    this.#inbox = [];
    const elapsedTicks = this.ticks.take();
    if (elapsedTicks > 0) {
      const graceTicks = Math.round((this.deps.electionGraceMs?.() ?? 0) / this.timing.tickMs);
      events.unshift({ kind: "tick", elapsedTicks, graceTicks });
      this.compactor.noteElapsed(elapsedTicks * this.timing.tickMs, this.applier.applied);
    }
    this.#damage.addEvent(events, this.core);
    if (!this.proposing.isEmpty) {
      const proposals = this.proposing.take(this.applier.applied, this.core.isAlone, this.#refuseCommand);
      if (proposals.length > 0) events.push({ kind: "propose", proposals });
    }
    if (this.reads.size > 0) {
      for (const mode of ["quorum", "lease"] as const) {
        const token = this.reads.ask(mode, this.nextToken);
        if (token !== undefined) events.push({ kind: "readIndex", token, mode });
      }
    }
    if (this.transfers.hasNew) events.push(...this.transfers.takeEvents(this.nextToken));
    return events;
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case "persist":
        return this.#pipeline.persist(effect, { isAlone: this.core.isAlone, isBusy: this.proposing.isPipelining });
      case "send":
        return this.#pipeline.send(effect);
      case "apply":
        // A follower confirms entries before it applies any, because the leader's clients wait for the confirmation.
        return this.#pipeline.afterMessages(() => this.applier.applyThrough(effect.through));
      case "proposed":
        this.onPlaced.get(effect.token)?.(effect.logId);
        this.proposing.notePlaced(effect.logId.index);
        return this.proposals.place(effect.token, effect.logId);
      case "refused":
        return this.#refuse(effect);
      case "readReady":
        return this.reads.ready(effect.token, effect.readIndex, this.applier.applied);
      case "decideSnapshot":
        return this.snapshots.receiver.decide(effect.token, effect);
      case "sendSnapshot":
        return this.snapshots.sender.send(effect);
      case "roleChanged":
        return this.#noteRole(effect);
      case "membershipChanged":
        return this.deps.listener?.onMembershipChanged?.(effect.membership);
      case "membershipCommitted":
        return this.memberships.noteCommitted(effect.membership);
      case "peerLostData":
        return this.deps.logger.log(
          "error",
          "a follower lost entries that it had confirmed; remove it from the cluster and let it join again as a new node. " +
            "Move its directory aside and keep it: whatever no other node has is lost without it",
          { nodeId: effect.nodeId, acknowledged: effect.acknowledged },
        );
      case "halt":
        return this.fail({ kind: "storage", fault: effect.fault });
      default:
        return unreachable(effect);
    }
  }

  #transmit({ to, message }: Extract<Effect, { readonly kind: "send" }>): void {
    const outcome = sendMessage(this.deps, this.timing.messageProtocol, to, message);
    if (outcome !== "queued" && message.kind === "appendRequest") this.enqueue({ kind: "sendDropped", nodeId: to });
  }

  #refuse(refused: Extract<Effect, { readonly kind: "refused" }>): void {
    const error = refusalError(refused);
    if (this.proposals.refuse(refused.token, error) || this.reads.refuse(refused.token, error)) return;
    this.transfers.refuse(refused.token, error);
  }

  #noteRole({ role, term, leader }: Extract<Effect, { readonly kind: "roleChanged" }>): void {
    this.deps.logger.log("info", "role changed", { role, term, leader });
    if (this.#isLeading && role !== "leader") {
      this.snapshots.sender.abortAll();
      this.proposals.abandonBehind(this.core.view.committed);
      this.proposing.noteLeadershipLost();
      this.#notices.clear();
    }
    this.#isLeading = role === "leader";
    if (leader !== undefined) this.transfers.noteLeader(leader, this.timing.core.nodeId);
    this.deps.listener?.onRoleChanged?.(role, term, leader);
  }

  #noteApplied(through: LogIndex): void {
    this.proposing.noteApplied(through);
    this.enqueue({ kind: "applied", index: through }, !this.proposing.isEmpty);
    this.reads.noteApplied(through);
    this.compactor.noteApplied(through);
    this.deps.listener?.onApplied?.(through);
  }

  fail(failure: RaftFailure): void {
    if (this.#state === "failed" || this.#state === "stopping") return;
    this.#quiesce("failed", new AspenError("shutting_down", "this node has failed and stops"));
    this.deps.listener?.onFailed?.(failure);
  }

  #quiesce(state: "stopping" | "failed", error: AspenError): void {
    this.#state = state;
    this.ticks.stop();
    this.#unsubscribe();
    this.#inbox = [];
    this.proposing.clear();
    this.#pipeline.stop();
    this.#notices.clear();
    this.snapshots.sender.abortAll();
    this.snapshots.receiver.abort();
    this.proposals.rejectAll(error);
    this.reads.rejectAll(error);
    this.memberships.rejectAll(error);
    this.transfers.rejectAll(error);
  }

  readonly #refuseCommand = (token: Token, error: Error): void => void this.proposals.refuse(token, error);

  readonly nextToken = (): Token => (this.#tokens += 1);

  assertRunning(): void {
    if (this.#state !== "running") throw new AspenError("shutting_down", "this node does not run");
  }

  #noteSnapshotInstalled({ lastIncluded, membership }: SnapshotMeta): void {
    if (compareLogIds(lastIncluded, this.deps.stateMachine.appliedState.lastApplied) !== 0) return;
    this.enqueue({ kind: "snapshotInstalled", lastIncluded, membership });
    this.proposals.skipThrough(lastIncluded.index);
    this.reads.noteApplied(lastIncluded.index);
  }
}
