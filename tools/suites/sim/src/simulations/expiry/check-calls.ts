/**
 * Checks the answers of a run against the committed history. It runs at the end, when the log time of each term is known.
 *
 * - Each answer fits a committed state, in which the keys that have expired by its log time are absent.
 * - No call sees a key whose deadline the leader's log time had reached when the call began. There is no tolerance,
 *   but a deadline does not count while the leader has yet to apply the write that gives it: those calls are concurrent.
 *   `stale` reads are exempt, and so are calls that begin below the write level of deadlines.
 * - No key expires before its time to live has passed since its put or renewal began, by the simulation's own time.
 * - No expired key reappears: no answer has an older revision or log time than a client had seen when the call began. For a
 *   `stale` read, only its own client counts.
 */
import type { KeyValueEntry, LeaseId, ReadLabel, Revision } from "@aspenjs/kv";
import { hasExpired, type Deadline, type Lifetimes, type Moment, type State, type Version } from "./lifetimes.ts";

/** The keys that a call touches: those named, or the first of a prefix. With `leaseId`, only those of that lease. */
export type Reach =
  | { readonly keys: readonly string[]; readonly leaseId?: LeaseId }
  | { readonly prefix: string; readonly limit?: number; readonly reverse?: boolean };

/** An answer that shows keys. It has as much of a label as the call tells. */
export interface StateAnswer extends Partial<ReadLabel> {
  readonly kind: "state";
  /** Whether the call has made its revision, and so has seen the state before. */
  readonly isChange?: boolean;
  /** Whether the call says that it has started the time to live of its key again. */
  readonly isRestart?: boolean;
  /** The log time of an earlier page, at which the call has asked to read. */
  readonly pinnedMs?: number | undefined;
  /** Whether the answer is right, if these are the entries within reach. */
  readonly fits: (entries: readonly KeyValueEntry[]) => boolean;
}

export type Answer =
  | StateAnswer
  | { readonly kind: "keepAlive"; readonly leaseId: LeaseId; readonly isRenewed: boolean };

export interface AnsweredCall {
  readonly name: string;
  readonly client: string;
  /** The circumstances under which it began. Each is counted if the call meets an overdue key. */
  readonly circumstances: readonly string[];
  readonly reach: Reach;
  /** The latest revision that any client knew when the call began, except from `stale` reads. */
  readonly knownRevision: Revision;
  /** The number of calls that had been answered when the call began. */
  readonly answeredCount: number;
  readonly start: Moment;
  readonly end: Moment;
  readonly answer: Answer;
}

/** How new a state is at least. */
type Floor = Pick<State, "revision" | "logTimeMs">;

/** Log time counts whole milliseconds, so a stamp may be almost this much older than its command. */
const STAMP_RESOLUTION_US = 1_000;
const NO_FLOOR: Floor = { revision: 0, logTimeMs: 0 };

export const metOverdue = (what: string): string => `met an overdue key: ${what}`;

export class CallChecker {
  readonly #lifetimes: Lifetimes;
  readonly #fail: (checker: string, message: string) => void;
  readonly #count: (event: string) => void;
  readonly #keys: readonly string[];
  readonly #keysByPrefix = new Map<string, readonly string[]>();
  /** What each checked call has seen. */
  readonly #seen: (Floor & { readonly client: string; readonly isStale: boolean })[] = [];

  constructor(lifetimes: Lifetimes, fail: (checker: string, message: string) => void, count: (event: string) => void) {
    this.#lifetimes = lifetimes;
    this.#fail = fail;
    this.#count = count;
    this.#keys = lifetimes.keys.toSorted();
  }

  /** Call it for each call, in the order of their answers. */
  check(call: AnsweredCall): void {
    const { name, client, circumstances, reach, start, end, answer } = call;
    const isBound = this.#lifetimes.stateAt(start.leaderIndex).skipsExpired;
    const logTimeMs = isBound ? this.#lifetimes.logTimeMsAt(start, end) : -Infinity;
    const isOverdue = (version: Version): boolean => deadlineMsOf(version, start, start) <= logTimeMs;
    if (this.#storedAt(reach, start.revision).some(isOverdue)) {
      for (const what of [name, ...circumstances]) this.#count(metOverdue(what));
    }
    if (answer.kind === "keepAlive") this.#checkKeepAlive(call, answer);
    const floor = answer.kind === "state" ? this.#checkState(call, answer, logTimeMs) : undefined;
    this.#seen.push({ ...(floor ?? NO_FLOOR), client, isStale: isStale(answer) });
  }

  /** @returns the oldest state that the call may have seen, unless its answer is wrong */
  #checkState(call: AnsweredCall, answer: StateAnswer, logTimeMs: number): Floor | undefined {
    const { reach, start, end } = call;
    const { pinnedMs } = answer;
    const fitting = this.#statesFor(call, answer)
      .map((state) => ({ state, shown: this.#shownIn(reach, { ...state, logTimeMs: pinnedMs ?? state.logTimeMs }) }))
      .filter(({ shown }) => answer.fits(shown.flatMap(({ entry }) => entry ?? [])));
    const newest = fitting.at(-1);
    if (newest === undefined) return this.#report("answers", call, `fits no state: ${JSON.stringify(answer)}`);
    if (newest.state.skipsExpired && (answer.logTimeMs ?? -1) > newest.state.logTimeMs) {
      this.#report("answers", call, `reads at ${answer.logTimeMs} ms, but its node is at ${newest.state.logTimeMs}`);
    }
    const mayLag = isStale(answer) || pinnedMs !== undefined;
    const isOverdue = (version: Version): boolean => !mayLag && deadlineMsOf(version, start, end) <= logTimeMs;
    const timely = fitting.filter(({ shown }) => !shown.some(isOverdue));
    const late = timely.length === 0 ? newest.shown.find(isOverdue) : undefined;
    if (late !== undefined) {
      const lateMs = logTimeMs - deadlineMsOf(late, start, end);
      return this.#report("overdue", call, `sees ${late.key}, ${lateMs} ms after its deadline`);
    }
    const floor = this.#floorOf(call);
    const oldest = timely.find(({ state }) => !isBehind(state, floor))?.state;
    if (oldest === undefined) {
      return this.#report("returned", call, `sees ${floorText(newest.state)}, after ${floorText(floor)}`);
    }
    if (answer.isRestart === true && "keys" in reach) this.#checkRestart(call, reach.keys);
    if (answer.isChange !== true || answer.revision === undefined) return pinnedMs === undefined ? oldest : NO_FLOOR;
    for (const { lifetime } of this.#lifetimes.changesAt(answer.revision)) {
      const first = lifetime?.isOwnedByKey === true ? lifetime.deadlines[0] : undefined;
      if (first?.position === oldest.position + 1) this.#checkFullTime(call, [first]);
    }
    return { revision: answer.revision, logTimeMs: oldest.logTimeMs };
  }

  /** The states that an answer may be of, by its label. */
  #statesFor({ knownRevision, start, end }: AnsweredCall, answer: StateAnswer): readonly State[] {
    const { isChange, revision, appliedIndex } = answer;
    const lifetimes = this.#lifetimes;
    if (isChange === true) return [lifetimes.stateBefore(revision ?? 0) ?? []].flat();
    // A read that has gone through the log has the index 0.
    if (appliedIndex !== undefined && appliedIndex > 0) {
      return [lifetimes.stateAt(appliedIndex)].filter((at) => at.revision === revision);
    }
    const applied = lifetimes.states.filter(({ index }) => index <= end.index);
    if (revision === undefined) return applied.filter((state) => state.revision >= knownRevision);
    // Such a call has an entry of its own.
    return applied.filter((state) => state.revision === revision && state.index > start.index);
  }

  #floorOf({ client, knownRevision, answeredCount, answer }: AnsweredCall): Floor {
    let [revision, logTimeMs] = [isStale(answer) ? 0 : knownRevision, 0];
    for (const seen of this.#seen.slice(0, answeredCount)) {
      if (isStale(answer) ? seen.client !== client : seen.isStale) continue;
      revision = Math.max(revision, seen.revision);
      logTimeMs = Math.max(logTimeMs, seen.logTimeMs);
    }
    return { revision, logTimeMs };
  }

  #checkKeepAlive(call: AnsweredCall, { leaseId, isRenewed }: Extract<Answer, { kind: "keepAlive" }>): void {
    const { reach, end } = call;
    const lease = this.#lifetimes.leases.get(leaseId);
    if (lease === undefined) return this.#report("answers", call, `names lease ${leaseId}, which was never granted`);
    if (isRenewed) return this.#checkFullTime(call, lease.deadlines, lease.expiredUs);
    const hasEnded = lease.isOwnedByKey
      ? this.#shownIn(reach, this.#lifetimes.stateAt(end.index)).length === 0
      : (lease.expiredUs ?? Infinity) <= end.atUs;
    if (!hasEnded) this.#report("answers", call, `misses lease ${leaseId}`);
  }

  #checkRestart(call: AnsweredCall, [key = ""]: readonly string[]): void {
    const all = this.#lifetimes.versionsOf(key).filter(({ revision }) => revision <= call.end.revision);
    const first = all.findLastIndex(({ revision }) => revision <= call.knownRevision);
    const met = all.slice(Math.max(0, first)).filter(({ entry }) => entry !== undefined);
    // A key without a time to live has none to start again.
    if (met.some(({ lifetime }) => lifetime === undefined)) return;
    const deadlines = met.flatMap(({ lifetime }) => lifetime?.deadlines ?? []);
    this.#checkFullTime(call, deadlines);
  }

  /**
   * Checks that one of the deadlines was given during the call, and lasts its time to live from the start of the call.
   * @param expiredUs when the lease has ended. Default: when log time has reached the deadline
   */
  #checkFullTime(call: AnsweredCall, deadlines: readonly Deadline[], expiredUs?: number): void {
    const { start, end } = call;
    const given = deadlines.filter(({ index }) => index > start.index && index <= end.index);
    if (given.length === 0) return this.#report("early", call, "succeeds, but gives no new deadline");
    const earlyUsOf = ({ ttlMs, deadlineMs }: Deadline): number => {
      const endUs = expiredUs ?? this.#lifetimes.reachedUs(deadlineMs);
      return start.atUs + ttlMs * 1_000 - endUs;
    };
    const earlyUs = Math.min(...given.map(earlyUsOf));
    if (earlyUs >= STAMP_RESOLUTION_US) this.#report("early", call, `gives a time that ends ${earlyUs} us early`);
  }

  #storedAt(reach: Reach, revision: Revision): readonly Version[] {
    const keys = "keys" in reach ? reach.keys : this.#keysWith(reach.prefix);
    return keys.flatMap((key) => this.#lifetimes.storedAt(key, revision) ?? []);
  }

  #shownIn(reach: Reach, state: State): readonly Version[] {
    const live = this.#storedAt(reach, state.revision).filter((version) => !hasExpired(version, state));
    if ("prefix" in reach) return (reach.reverse === true ? live.toReversed() : live).slice(0, reach.limit);
    if (reach.leaseId === undefined) return live;
    const lease = this.#lifetimes.leases.get(reach.leaseId);
    return lease?.isOwnedByKey === true && state.skipsExpired ? [] : live.filter(({ lifetime }) => lifetime === lease);
  }

  #keysWith(prefix: string): readonly string[] {
    return this.#keysByPrefix.getOrInsertComputed(prefix, () => this.#keys.filter((key) => key.startsWith(prefix)));
  }

  #report(checker: string, { name, client, start, end }: AnsweredCall, problem: string): undefined {
    this.#fail(checker, `${name} of ${client}, from ${start.atUs} to ${end.atUs} us, ${problem}`);
  }
}

export function isStale(answer: Answer): boolean {
  return answer.kind === "state" && answer.consistency === "stale";
}

/** Below the write level of deadlines, log time alone ends no key, so a state may be behind in it. */
function isBehind(state: State, floor: Floor): boolean {
  return state.revision < floor.revision || (state.skipsExpired && state.logTimeMs < floor.logTimeMs);
}

function floorText({ revision, logTimeMs }: Floor): string {
  return `revision ${revision} at ${logTimeMs} ms`;
}

/**
 * The deadline of a key's own time to live, as far as it binds a call. One that a concurrent write gives does not, and the
 * keys of granted leases have none.
 */
function deadlineMsOf({ lifetime }: Version, start: Moment, end: Moment): number {
  const last =
    lifetime?.isOwnedByKey === true ? lifetime.deadlines.findLast(({ index }) => index <= end.index) : undefined;
  return last !== undefined && last.index <= start.leaderIndex ? last.deadlineMs : Infinity;
}
