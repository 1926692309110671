/**
 * Makes log time count the time in which no node has led, or nothing was written. One `TimeKeeper` serves one term.
 *
 * Invariants
 * KTI1  The leader keeps each member's wall clock, as an offset from log time, in the replicated state. A minority of
 *       clocks that are set while a leader runs change only their offsets.
 * KTI2  A new leader adds the time that a majority of the voters has measured, each on its own clock.
 * KTI3  It does so before the first command of its term, and before any node answers a read.
 * KTI5  The correction of a clock does not count as time. The record has the trusted offset, which is the highest that
 *       a right clock can have, and a clock that was behind measures from there.
 * KTI6  The monotonic clock of Linux stops while the machine is suspended. So if most wall clocks jump ahead together,
 *       the leader adds that time, before it stamps another command of a client.
 */
import { mustDecode } from "@aspenjs/codec/internal";
import { limits as apiLimits } from "@aspenjs/kv";
import type { NodeId, Term } from "@aspenjs/ports";
import { CLOCK_RECORD_KEY, decodeClockRecord, encodeClockRecord, type ClockRecord } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { nextResumedMs, type Outage } from "../leases/lease-timing.ts";
import {
  AGREEMENT_MS,
  firstOffsets,
  hasMoved,
  loneOffsetMs,
  measureGap,
  measureSuspendMs,
  nextOffsets,
  ofMajority,
  type Members,
  type Reading,
  type Readings,
} from "./clock-offsets.ts";
import { adoptedBy, CLOCKS_ENOUGH, isInherited, reasonToWait } from "./restored-clocks.ts";
import { isVoid, type LastCommand } from "../../migrations/void-clock-record.ts";

export interface TimeKeeperDeps extends Needs<
  "nodeId" | "config" | "raft" | "logClock" | "transport" | "directory" | "peers" | "clock" | "logger"
> {
  /** Access to the state that bypasses `TermGate`, which holds other writes back until the time is set. */
  readonly state: ConsensusGateway;
  /** The term of the last command in the log, as of this leader's election. */
  readonly lastCommand: LastCommand;
  /** Whether this node has run since before that term, and its wall clock has not been set since. */
  readonly isSteadySince: (term: Term) => boolean;
  /** Is called when a poll finds that `hasJumped` is true. */
  readonly onJump: () => void;
  /** How many instances the cluster is to have, by the settings of this node. */
  readonly instanceCount: () => number;
}

const CLOCK_POLL_MS = 1_000;
/**
 * How long a new leader waits for a further voter to settle a disagreement of clocks. It waits `MAJORITY_WAIT_MS` for a
 * majority to respond at all.
 */
const DISAGREEMENT_WAIT_MS = 3_000;
const MAJORITY_WAIT_MS = 10_000;
/** A smaller jump of the wall clock is no suspend. The bound exceeds `AGREEMENT_MS`, so an unchanged clock disagrees. */
const JUMP_MS_MIN = 2 * AGREEMENT_MS;
const LARGE_GAP_MS = 60_000;
const WRONG_CLOCK =
  "the instances disagree on the time since the backup; check their clocks. With only two, keys may expire late";
/**
 * The leader reports its own wall clock as the date if that is this close to the majority's, because it is more exact
 * than the recorded offsets.
 */
const OWN_CLOCK_MS = 250;

export class TimeKeeper {
  /** Why a restored cluster does not serve yet, if it waits for further clocks. */
  waitingFor: string | undefined;
  readonly #deps: TimeKeeperDeps;
  readonly #term: LeaderTerm;
  #record: ClockRecord | undefined;
  #isRecorded = false;
  /**
   * The members whose clocks were read in this term. The others have offsets of earlier terms, which lack the time that
   * this election has lost.
   */
  readonly #measured = new Set<NodeId>();
  /** The wall clock minus the monotonic clock. Only a suspend, or setting the clock, changes the difference. */
  #differenceMs: number;
  #wokeMs = -Infinity;
  /** The instances whose clocks stand in for those of the voters after a restore, until the cluster has its voters. */
  #instances: Members | undefined;

  constructor(deps: TimeKeeperDeps, term: LeaderTerm) {
    this.#deps = deps;
    this.#term = term;
    this.#differenceMs = this.#readDifferenceMs();
  }

  /** The log time at which the latest suspend of this term ended. */
  get wokeMs(): number {
    return this.#wokeMs;
  }

  /** Whether this node's wall clock has jumped ahead, and `countSuspend` has yet to judge that. */
  hasJumped(): boolean {
    const differenceMs = this.#readDifferenceMs();
    if (differenceMs - this.#differenceMs >= JUMP_MS_MIN) return true;
    this.#differenceMs = differenceMs;
    return false;
  }

  /**
   * Adds a jump of the wall clock to log time, if the other members confirm it (KTI6).
   * @throws AspenError as `RaftNode.propose`
   */
  async countSuspend(): Promise<void> {
    const { nodeId, logClock, logger } = this.#deps;
    const record = this.#record;
    if (record === undefined || !this.hasJumped()) return;
    const differenceMs = this.#readDifferenceMs();
    const readings = this.#readOwn();
    const measureMs = (): number => measureSuspendMs(record, this.#membership, nodeId, readings);
    await this.#readOthers(readings, () => measureMs() > 0);
    if (this.#term.isOver) return;
    const suspendMs = measureMs();
    this.#differenceMs = differenceMs;
    if (suspendMs === 0) return this.record(readings);
    logClock.advance(suspendMs);
    this.#wokeMs = logClock.nowMs();
    logger.log("info", "the machine was suspended or its clock was set ahead, and that time counts", { suspendMs });
    // The measurement loses a round trip, as that of an election does. So all offsets start anew, or a later outage
    // would count the lost time.
    const election = { leader: nodeId, readings: afterGap(readings, suspendMs), isLeaderSteady: true };
    this.#record = { ...record, ...firstOffsets(record, this.#membership, election) };
    this.#measured.clear();
    await this.record(election.readings);
  }

  /**
   * Adds the downtime that a majority of the voters has measured to log time (KTI2). Call it once, when all entries of
   * earlier terms are applied.
   */
  async catchUp(): Promise<Outage> {
    const { nodeId: leader, raft, state, logClock, logger, isSteadySince } = this.#deps;
    const stored = this.#storedRecord();
    const recordedMs = state.machine.logTimeMs;
    // On a single node, lease holders get their grace for reconnecting only once, and downtime counts against it,
    // because the node may run for only a moment each time.
    const outage = {
      recordedMs,
      resumedMs: this.#membership.voters.length === 1 ? 0 : (stored?.record.resumedMs ?? 0),
    };
    const readings = await (stored?.isInherited === true
      ? this.#readInstances(stored.record)
      : this.#readVoters(stored?.record));
    if (this.#term.isOver) return outage;
    const { voters } = this.#membership;
    const before = stored && this.#instances ? adoptedBy(voters, stored.record) : stored?.record;
    const { gapMs, gapMsMax } = measureGap(before, voters, readings);
    const loneMs = voters.length === 1 ? readings.get(leader)?.highMs : undefined;
    const hasGoneBack =
      before !== undefined && loneMs !== undefined && loneMs < loneOffsetMs(before, leader) - AGREEMENT_MS;
    logClock.advance(gapMs);
    if (gapMs >= LARGE_GAP_MS) logger.log("info", "time has passed since the last write, and it counts", { gapMs });
    if (gapMsMax - gapMs >= LARGE_GAP_MS || hasGoneBack) {
      logger.log("warn", "a wall clock was changed, so keys may expire late; check the clocks", { gapMs, gapMsMax });
    }
    for (const nodeId of readings.keys()) this.#measured.add(nodeId);
    const isLeaderSteady = before !== undefined && this.#instances === undefined && isSteadySince(before.term);
    this.#record = {
      term: raft.view.hardState.term,
      resumedMs: nextResumedMs(outage, logClock.nowMs()),
      ...firstOffsets(before, this.#membership, { leader, readings: afterGap(readings, gapMs), isLeaderSteady }),
    };
    this.#pollLater();
    return outage;
  }

  /**
   * Stores the members' clock offsets from log time in the replicated state, if they have changed (KTI1).
   * @throws AspenError as `RaftNode.propose`
   */
  async record(readings: Readings = this.#readOwn()): Promise<void> {
    // The old offsets stay after a jump, because `countSuspend`, or the next leader, measures it from them.
    if (this.#record === undefined || this.#term.isOver || this.hasJumped()) return;
    const knownCount = this.#measured.size;
    for (const nodeId of readings.keys()) this.#measured.add(nodeId);
    const offsets = nextOffsets(this.#record, this.#membership, readings);
    const hasChanged = hasMoved(this.#record, readings) || offsets.trustedOffsetMs !== this.#record.trustedOffsetMs;
    if (this.#isRecorded && this.#measured.size === knownCount && !hasChanged) return;
    this.#record = { ...this.#record, ...offsets };
    this.#isRecorded = false;
    await this.#deps.state.propose({ kind: "set", key: CLOCK_RECORD_KEY, value: encodeClockRecord(this.#record) });
    this.#isRecorded = true;
  }

  /** Returns the cluster's wall-clock time: the time that the clocks of a majority of the voters have reached. */
  wallMs(): number {
    const { clock, logClock } = this.#deps;
    const offsetsMs = this.#membership.voters.flatMap((nodeId) => this.#record?.offsetsMs.get(nodeId) ?? []);
    const ownMs = Math.floor(clock.wallMs());
    const agreedMs = logClock.nowMs() + ofMajority(offsetsMs);
    return offsetsMs.length < 2 || Math.abs(agreedMs - ownMs) < OWN_CLOCK_MS ? ownMs : agreedMs;
  }

  get #membership(): Members {
    return this.#instances ?? this.#deps.raft.view.membership.membership;
  }

  /**
   * Reads the stored record of the clocks. It is ignored if a leader that did not count downtime has written commands
   * since (KTI4).
   */
  #storedRecord(): { readonly record: ClockRecord; readonly isInherited: boolean } | undefined {
    const { state, lastCommand, logger } = this.#deps;
    try {
      const entry = state.machine.get(CLOCK_RECORD_KEY);
      const record = entry && mustDecode(decodeClockRecord, entry.value, "unsupported", "a newer release wrote it");
      if (record === undefined || isVoid(record, lastCommand, state.machine)) return undefined;
      return { record, isInherited: isInherited(record, this.#membership.voters, state.machine) };
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("warn", "the record of the clocks cannot be read, so keys may expire late", { reason: error.message });
      return undefined;
    }
  }

  async #readVoters(record: ClockRecord | undefined): Promise<Map<NodeId, Reading>> {
    const { clock } = this.#deps;
    const { voters } = this.#membership;
    const startMs = clock.nowMs();
    const readings = this.#readOwn();
    const isEnough = (): boolean => {
      const waitedMs = clock.nowMs() - startMs;
      if (this.#term.isOver || waitedMs >= MAJORITY_WAIT_MS) return true;
      if (2 * voters.filter((nodeId) => readings.has(nodeId)).length <= voters.length) return false;
      const { gapMs, gapMsMax } = measureGap(record, voters, readings);
      return gapMsMax - gapMs < AGREEMENT_MS || waitedMs >= DISAGREEMENT_WAIT_MS;
    };
    // For the very first record, wait for all members that run. Later leaders wait only for enough voters, and so not
    // for the node whose failure caused the election.
    if (record === undefined) await this.#readOthers(readings);
    while (record !== undefined && !isEnough()) {
      await this.#readOthers(readings, isEnough);
      if (!isEnough()) await sleep(clock, limits.pollMs);
    }
    // Return a copy, because late responses may still be added to the original.
    return new Map(readings);
  }

  /** Reads the clocks of the connected instances, members or not, until they settle the time since a backup (KTI7). */
  async #readInstances(record: ClockRecord): Promise<Readings> {
    const { nodeId: self, transport, directory, clock, logger } = this.#deps;
    const startMs = clock.nowMs();
    let comparedSinceMs = Infinity;
    let logged: string | undefined;
    while (!this.#term.isOver) {
      const others = transport.connectedPeers.flatMap((peerId) => {
        const nodeId = directory.nodeIdOf(peerId);
        return nodeId === undefined ? [] : { nodeId, peerId };
      });
      const all = [{ nodeId: self, peerId: transport.localPeerId }, ...others].slice(0, apiLimits.peersMax);
      const instanceCount = Math.max(this.#deps.instanceCount(), this.#membership.voters.length);
      // Each round reads all clocks anew, because an operator may have corrected one.
      const readings = this.#readOwn();
      if (instanceCount === 1) return readings;
      await this.#readOthers(readings, undefined, all);
      const voters = [...readings.keys()];
      const gapsMs = voters.map((nodeId) => measureGap(adoptedBy(voters, record), [nodeId], readings).gapMs);
      comparedSinceMs = voters.length < 2 ? Infinity : Math.min(comparedSinceMs, clock.nowMs());
      const reason = reasonToWait({ instanceCount, gapsMs, comparedMs: clock.nowMs() - comparedSinceMs });
      // While the node is alone, formation says more exactly who is missing.
      this.waitingFor = voters.length < 2 ? undefined : reason;
      if (reason === undefined) {
        const offsetsMs = [...readings.values()].map(({ lowMs }) => lowMs);
        const differenceMs = Math.max(...offsetsMs) - Math.min(...offsetsMs);
        if (differenceMs >= LARGE_GAP_MS) logger.log("warn", WRONG_CLOCK, { clocks: voters.length, differenceMs });
        this.#instances = { voters, nodes: all.filter(({ nodeId }) => readings.has(nodeId)) };
        return readings;
      }
      if (reason !== logged && clock.nowMs() - startMs >= DISAGREEMENT_WAIT_MS) logger.log("warn", (logged = reason));
      await sleep(clock, limits.formationPeriodMs, this.#term.signal);
    }
    return new Map();
  }

  #readDifferenceMs(): number {
    const { clock } = this.#deps;
    return clock.wallMs() - clock.nowMs();
  }

  #readOwn(): Map<NodeId, Reading> {
    const { nodeId, clock, logClock } = this.#deps;
    const beforeMs = logClock.nowMs();
    const wallMs = Math.floor(clock.wallMs());
    return new Map([[nodeId, { lowMs: wallMs - logClock.nowMs(), highMs: wallMs - beforeMs }]]);
  }

  /**
   * Reads the clocks of the other members into `readings`. Members that do not respond are skipped; `NodeObserver`
   * reports them.
   */
  async #readOthers(
    readings: Map<NodeId, Reading>,
    isEnough = (): boolean => false,
    nodes = this.#membership.nodes,
  ): Promise<void> {
    const { peers, logClock } = this.#deps;
    const enough = Promise.withResolvers<void>();
    const ask = async ({ nodeId, peerId }: Members["nodes"][number]): Promise<void> => {
      const sentMs = logClock.nowMs();
      try {
        const { answeredAtMs } = await peers.request(peerId, { kind: "compareClocks" }, CLOCK_POLL_MS);
        readings.set(nodeId, { lowMs: answeredAtMs - logClock.nowMs(), highMs: answeredAtMs - sentMs });
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
      }
      if (isEnough()) enough.resolve();
    };
    const missing = nodes.filter(({ nodeId }) => !readings.has(nodeId));
    await Promise.race([enough.promise, Promise.all(missing.map(ask))]);
  }

  #pollLater(): void {
    this.#term.setTimer(CLOCK_POLL_MS, () => void this.#poll());
  }

  async #poll(): Promise<void> {
    const { raft, config } = this.#deps;
    const votersWanted = Math.min(this.#instances?.voters.length ?? 0, config.voters ?? Infinity, CLOCKS_ENOUGH);
    if (raft.view.membership.membership.voters.length >= votersWanted) this.#instances = undefined;
    const readings = this.#readOwn();
    const wokeMs = this.#wokeMs;
    try {
      await this.#readOthers(readings);
      if (this.hasJumped()) this.#deps.onJump();
      // A suspend that was added meanwhile has outdated the readings.
      else if (wokeMs === this.#wokeMs) await this.record(readings);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#deps.logger.log("debug", "the clocks cannot be recorded now", { reason: error.message });
    }
    this.#pollLater();
  }
}

/** Returns the readings as they are once the gap has been added to log time. */
function afterGap(readings: Readings, gapMs: number): Readings {
  return new Map(
    [...readings].map(([nodeId, { lowMs, highMs }]) => [nodeId, { lowMs: lowMs - gapMs, highMs: highMs - gapMs }]),
  );
}
