import type { LogIndex, NodeId, PeerId } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import type { RaftConfig } from "./config.ts";
import type { Effect } from "./effect.ts";
import { answerHeldPreVotes, hearsLeader } from "./election/voting.ts";
import type { RaftEvent, RaftEventKind } from "./event.ts";
import { assertRaft } from "./invariants.ts";
import { setStateDamaged } from "./leadership/standing-back.ts";
import { becomeFollower } from "./leadership/stepping-down.ts";
import type { Message } from "./message.ts";
import { Raft, type RaftStart } from "./raft.ts";
import { openReadRound } from "./reads/leader-reads.ts";
import { canCommitMore } from "./replication/commit.ts";
import { isLateAnswer, replicate } from "./replication/leader-replication.ts";
import type { Role } from "./roles/role.ts";
import { compactLog } from "./snapshots/log-compaction.ts";
import { decideSnapshot, onSnapshotInstalled } from "./snapshots/snapshot-installation.ts";
import { dueTick } from "./timeouts.ts";
import { transitionTable, type RoleEventKind, type RoleHandlers } from "./transition-table.ts";
import { describeRaft, type RaftView } from "./view.ts";

type Received = Extract<RaftEvent, { readonly kind: "receive" }>;

/** The kinds of events that are requests of callers, and not messages, completions or time. */
const REQUESTS: ReadonlySet<RaftEventKind> = new Set([
  ...(["bootstrap", "propose", "changeMembership"] as const),
  ...(["transferLeadership", "readIndex", "campaign"] as const),
]);

/**
 * One Raft node as a synchronous state machine: events in, effects out. It has no clock, disk, network or promises.
 * Their results arrive as events, and requests to them leave as effects.
 *
 * The code that runs it (the "shell") has the duties RS1 to RS8 in SPEC.md. The invariants R1 to R13 in SPEC.md are
 * asserted after every step. This class trusts its arguments and shares memory with its caller; `RaftCore` does not.
 */
export class UncheckedCore {
  readonly #raft: Raft;
  #isInStep = false;
  /** The cached result of `view`. Only a step invalidates it, and a node reads it for each request. */
  #view: RaftView | undefined;

  constructor(config: RaftConfig, random: Random, start: RaftStart) {
    this.#raft = new Raft(config, random, start);
    assertRaft(this.#raft);
  }

  get view(): RaftView {
    return (this.#view ??= describeRaft(this.#raft));
  }

  /** Whether the cluster has no other member. @internal */
  get isAlone(): boolean {
    return this.#raft.membership.nodes.length === 1;
  }

  /** What decides whether the events of the next step are possible. @internal */
  get expected(): Record<"nodeId" | "applying" | "sequence" | "durableSequence", number> {
    const { nodeId, applying, writes } = this.#raft;
    return { nodeId, applying, ...writes.progress };
  }

  /** The number of ticks, at least 1, after which a timeout makes this node act, unless an event comes first. */
  get ticksUntilDue(): number {
    return Math.max(1, dueTick(this.#raft) - this.#raft.now);
  }

  /** Whether a write that becomes durable would make this node act. If not, `persisted` may wait for the next event. */
  get isAwaitingWrite(): boolean {
    const { role, committed, applying } = this.#raft;
    if (role.kind === "leader") return canCommitMore(this.#raft, role);
    return role.kind === "candidate" || committed > applying;
  }

  /** Whether this message would make this node act. If not, the caller may hold it back until the next event. */
  isAwaiting(from: NodeId, message: Message): boolean {
    const { role } = this.#raft;
    return role.kind !== "leader" || !isLateAnswer(this.#raft, role, from, message);
  }

  /**
   * Takes events in order, and returns the effects that they lead to, writes first. One call for all events that wait keeps
   * writes and messages few.
   */
  step(events: readonly RaftEvent[]): readonly Effect[] {
    assert(!this.#isInStep, "a step does not run within a step");
    this.#isInStep = true;
    this.#view = undefined;
    const raft = this.#raft;
    takeAll(raft, events);
    if (raft.role.kind === "leader") {
      openReadRound(raft, raft.role);
      replicate(raft, raft.role);
    }
    emitApply(raft);
    const persists = raft.writes.take();
    if (persists.length > 0) raft.writeStalledSinceTick ??= raft.now;
    const effects = raft.takeEffects();
    assertRaft(raft);
    this.#isInStep = false;
    return persists.length === 0 ? effects : [...persists, ...effects];
  }
}

/**
 * Handles the events of one step. The clock advances first (RS5), but timeouts fire only after the step's messages and
 * completions. Those may have waited while this process was paused, and show that the other nodes and the disk are not
 * silent.
 */
function takeAll(raft: Raft, events: readonly RaftEvent[]): void {
  let tick: Extract<RaftEvent, { readonly kind: "tick" }> | undefined;
  for (const event of events) {
    if (event.kind === "tick") {
      raft.now += event.elapsedTicks;
      raft.graceTicks = event.graceTicks ?? 0;
      answerHeldPreVotes(raft);
      tick = event;
      continue;
    }
    if (tick !== undefined && REQUESTS.has(event.kind)) {
      dispatch(raft, tick);
      tick = undefined;
    }
    take(raft, event);
  }
  if (tick !== undefined) dispatch(raft, tick);
}

function take(raft: Raft, event: Exclude<RaftEvent, { readonly kind: "tick" }>): void {
  switch (event.kind) {
    case "receive":
      return receive(raft, event);
    case "applied":
      return noteApplied(raft, event.index);
    case "stateDamaged":
      return setStateDamaged(raft, event.isDamaged, event.isBehindLog === true);
    case "stateDurable":
      return compactLog(raft, event.through);
    case "snapshotOffered":
      if (event.term > raft.term) becomeFollower(raft, event.term, undefined);
      return decideSnapshot(raft, event.from, event.token, event.term, event.lastIncluded);
    case "snapshotInstalled":
      return onSnapshotInstalled(raft, event.lastIncluded, event.membership);
    case "persisted":
      notePersisted(raft, event.sequence);
      return dispatch(raft, event);
    case "bootstrap":
    case "propose":
    case "changeMembership":
    case "transferLeadership":
    case "readIndex":
    case "snapshotSending":
    case "snapshotSent":
    case "peerDisconnected":
    case "sendDropped":
    case "campaign":
      return dispatch(raft, event);
    default:
      return unreachable(event);
  }
}

/**
 * Compares terms first, in every role alike (section 3.3). The table's handlers get messages of this term only, except for
 * pre-votes, which change no term.
 */
function receive(raft: Raft, received: Received): void {
  const { from, message } = received;
  assert(from !== raft.nodeId, "a node does not write to itself");
  if (message.kind === "preVoteRequest") return dispatchMessage(raft, received);
  if (message.term > raft.term) {
    const isElection = message.kind === "voteRequest";
    // A node that hears a leader does not adopt the candidate's term, because the candidate will hear that leader too
    // (dissertation section 4.2.3).
    if (isElection && !message.isTransfer && hearsLeader(raft)) return;
    becomeFollower(raft, message.term, undefined);
  }
  // A voter of an earlier term may grant a pre-vote: its answer is matched by the campaign number.
  if (message.kind !== "preVoteResponse" && message.term < raft.term) return answerStale(raft, from, message);
  dispatchMessage(raft, received);
}

/**
 * Answers a request from an earlier term, so that its sender learns the current term. Answers from earlier terms are
 * dropped.
 */
function answerStale(raft: Raft, from: NodeId, message: Message): void {
  switch (message.kind) {
    case "voteRequest":
      return raft.sendOnceTermIsDurable(from, { kind: "voteResponse", term: raft.term, isGranted: false });
    case "appendRequest":
    case "heartbeatRequest":
      return raft.sendOnceTermIsDurable(from, { kind: "heartbeatResponse", term: raft.term, round: 0 });
    case "readIndexRequest":
      return raft.sendOnceTermIsDurable(from, {
        kind: "readIndexResponse",
        term: raft.term,
        requestId: message.requestId,
        readIndex: undefined,
      });
    case "preVoteRequest":
    case "preVoteResponse":
    case "voteResponse":
    case "appendResponse":
    case "heartbeatResponse":
    case "timeoutNowRequest":
    case "readIndexResponse":
      return;
    default:
      return unreachable(message);
  }
}

/**
 * Returns the handlers of a role. The cast is needed because the compiler cannot see that the lookup matches the role's
 * type.
 */
function handlersOf(role: Role): RoleHandlers<Role> {
  return transitionTable[role.kind] as unknown as RoleHandlers<Role>;
}

function dispatch(raft: Raft, event: Extract<RaftEvent, { readonly kind: RoleEventKind }>): void {
  const handle = handlersOf(raft.role).events[event.kind] as (raft: Raft, role: Role, event: RaftEvent) => void;
  handle(raft, raft.role, event);
}

function dispatchMessage(raft: Raft, { from, peerId, message }: Received): void {
  const handle = handlersOf(raft.role).messages[message.kind] as (
    raft: Raft,
    role: Role,
    message: Message,
    from: NodeId,
    peerId: PeerId | undefined,
  ) => void;
  handle(raft, raft.role, message, from, peerId);
}

function notePersisted(raft: Raft, sequence: number): void {
  const durable = raft.writes.complete(sequence);
  if (durable !== undefined) raft.durable = Math.max(raft.durable, durable.index);
  raft.writeStalledSinceTick = raft.writes.hasOutstanding ? raft.now : undefined;
}

function noteApplied(raft: Raft, index: LogIndex): void {
  assert(index <= raft.applying, "only entries that were handed out are applied (R5)");
  raft.applied = Math.max(raft.applied, index);
}

/** Asks for the entries to be applied that are both committed and durable on this node (R5). */
function emitApply(raft: Raft): void {
  const through = Math.min(raft.committed, raft.durable);
  if (through <= raft.applying) return;
  raft.applying = through;
  raft.emit({ kind: "apply", through });
}
