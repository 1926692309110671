/**
 * Checks the answers of a run against the committed history. It runs at the end, when the log time of each term is known.
 *
 * - No call sees a key whose deadline the leader's log time had reached when the call began. There is no tolerance,
 *   but a deadline does not count while the leader has yet to apply the write that gives it: those calls are concurrent.
 * - No key expires before its time to live has passed since its put or keep-alive began, by the simulation's own time.
 * - No key returns: each answer fits a committed state, which is as new as any that a client knew when the call began.
 */
import type { KeyValueEntry, LeaseId, Revision } from "@aspenjs/kv";
import type { Lifetime, Lifetimes, Moment } from "./lifetimes.ts";

/** The keys that a call touches: those named, or the first of a prefix. With `leaseId`, only those of that lease. */
export type Reach =
  | { readonly keys: readonly string[]; readonly leaseId?: LeaseId }
  | { readonly prefix: string; readonly limit?: number; readonly reverse?: boolean };

export type Answer =
  | {
      readonly kind: "state";
      readonly revision: Revision;
      /** Whether the call has made that revision, and so has seen the one before. */
      readonly isChange?: boolean;
      /** Whether the answer is right, if these are the entries within reach. */
      readonly fits: (entries: readonly KeyValueEntry[]) => boolean;
    }
  /** The answer of a call that tells no revision. */
  | { readonly kind: "presence"; readonly key: string; readonly exists: boolean }
  | { readonly kind: "keepAlive"; readonly leaseId: LeaseId; readonly isRenewed: boolean };

export interface AnsweredCall {
  readonly name: string;
  readonly client: string;
  /** The circumstances under which it began. Each is counted if the call meets an overdue key. */
  readonly circumstances: readonly string[];
  readonly reach: Reach;
  /** The latest revision that any client knew when the call began. */
  readonly knownRevision: Revision;
  readonly start: Moment;
  readonly end: Moment;
  readonly answer: Answer;
}

type Span = Pick<AnsweredCall, "start" | "end">;

/** Log time counts whole milliseconds, so a stamp may be almost this much older than its command. */
const STAMP_RESOLUTION_US = 1_000;

export const metOverdue = (what: string): string => `met an overdue key: ${what}`;

export class CallChecker {
  readonly #lifetimes: Lifetimes;
  readonly #fail: (checker: string, message: string) => void;
  readonly #count: (event: string) => void;
  readonly #keys: readonly string[];
  readonly #keysByPrefix = new Map<string, readonly string[]>();

  constructor(lifetimes: Lifetimes, fail: (checker: string, message: string) => void, count: (event: string) => void) {
    this.#lifetimes = lifetimes;
    this.#fail = fail;
    this.#count = count;
    this.#keys = lifetimes.keys.toSorted();
  }

  check(call: AnsweredCall): void {
    const { name, circumstances, reach, start, end, answer } = call;
    const logTimeMs = this.#lifetimes.logTimeMsAt(start, end);
    const isOverdue = (entry: KeyValueEntry): boolean => this.#deadlineMsOf(entry, { start, end: start }) <= logTimeMs;
    if (this.#entriesAt(reach, start.revision).some(isOverdue)) {
      for (const what of [name, ...circumstances]) this.#count(metOverdue(what));
    }
    if (answer.kind === "state") this.#checkState(call, answer, logTimeMs);
    else if (answer.kind === "presence") this.#checkPresence(call, answer, logTimeMs);
    else this.#checkKeepAlive(call, answer, logTimeMs);
  }

  #checkState(call: AnsweredCall, answer: Extract<Answer, { kind: "state" }>, logTimeMs: number): void {
    const { reach, knownRevision } = call;
    const revision = answer.revision - Number(answer.isChange === true);
    if (revision < knownRevision) this.#report("returned", call, `sees revision ${revision} after ${knownRevision}`);
    const entries = this.#entriesAt(reach, revision);
    if (!answer.fits(entries)) this.#report("answers", call, `does not fit revision ${revision}`);
    for (const entry of entries) {
      const lateMs = logTimeMs - this.#deadlineMsOf(entry, call);
      if (lateMs >= 0) this.#report("overdue", call, `sees ${entry.key}, ${lateMs} ms after its deadline`);
    }
    if (answer.isChange !== true) return;
    for (const { entry } of this.#lifetimes.changesAt(answer.revision)) {
      const lease = this.#lifetimes.leaseOf(entry);
      const isNew = entry && entry.leaseId !== this.#lifetimes.versionOf(entry.key, revision)?.leaseId;
      if (lease?.isOwnedByKey === true && isNew === true) this.#checkFullTime(call, lease);
    }
  }

  #checkPresence(call: AnsweredCall, { key, exists }: Extract<Answer, { kind: "presence" }>, logTimeMs: number): void {
    const versions = this.#lifetimes.versionsBetween(key, call.knownRevision, call.end.revision);
    const entries = versions.filter((entry) => entry !== undefined);
    if (exists ? entries.length === 0 : entries.length === versions.length) {
      this.#report("answers", call, `${exists ? "finds" : "misses"} ${key}`);
    }
    if (exists && entries.every((entry) => this.#deadlineMsOf(entry, call) <= logTimeMs)) {
      this.#report("overdue", call, `sees ${key} after its deadline`);
    }
  }

  #checkKeepAlive(call: AnsweredCall, answer: Extract<Answer, { kind: "keepAlive" }>, logTimeMs: number): void {
    const { leaseId, isRenewed } = answer;
    const lease = this.#lifetimes.leases.get(leaseId);
    if (lease === undefined) return this.#report("answers", call, `names lease ${leaseId}, which was never granted`);
    if (!isRenewed) {
      const hasEnded = lease.isOwnedByKey
        ? this.#entriesAt(call.reach, call.end.revision).length === 0
        : (lease.expiredUs ?? Infinity) <= call.end.atUs;
      if (!hasEnded) this.#report("answers", call, `misses lease ${leaseId}`);
      return;
    }
    this.#checkFullTime(call, lease);
    const replacedMs = deadlinesFor(lease, call).at(-2) ?? -Infinity;
    if (lease.isOwnedByKey && replacedMs <= logTimeMs) {
      this.#report("overdue", call, `renews lease ${leaseId}, ${logTimeMs - replacedMs} ms after its deadline`);
    }
  }

  #checkFullTime(call: AnsweredCall, { ttlMs, expiredUs = Infinity }: Lifetime): void {
    const earlyUs = call.start.atUs + ttlMs * 1_000 - expiredUs;
    if (earlyUs >= STAMP_RESOLUTION_US) this.#report("early", call, `gives ${ttlMs} ms, which end ${earlyUs} us early`);
  }

  /** The deadline of a key's own time to live, as far as it binds a call. The keys of granted leases have none. */
  #deadlineMsOf(entry: KeyValueEntry, span: Span): number {
    const lease = this.#lifetimes.leaseOf(entry);
    return lease?.isOwnedByKey === true ? (deadlinesFor(lease, span).at(-1) ?? Infinity) : Infinity;
  }

  #entriesAt(reach: Reach, revision: Revision): readonly KeyValueEntry[] {
    const keys = "keys" in reach ? reach.keys : this.#keysWith(reach.prefix);
    const entries = keys.flatMap((key) => this.#lifetimes.versionOf(key, revision) ?? []);
    if ("keys" in reach) return entries.filter(({ leaseId }) => leaseId === (reach.leaseId ?? leaseId));
    return (reach.reverse === true ? entries.toReversed() : entries).slice(0, reach.limit);
  }

  #keysWith(prefix: string): readonly string[] {
    const keys = this.#keysByPrefix.get(prefix) ?? this.#keys.filter((key) => key.startsWith(prefix));
    this.#keysByPrefix.set(prefix, keys);
    return keys;
  }

  #report(checker: string, { name, client, start, end }: AnsweredCall, problem: string): void {
    this.#fail(checker, `${name} of ${client}, from ${start.atUs} to ${end.atUs} us, ${problem}`);
  }
}

/** The deadlines that a lease has had until the end of a call. Those of concurrent writes are infinite. */
function deadlinesFor({ deadlines }: Lifetime, { start, end }: Span): readonly number[] {
  const given = deadlines.filter(({ index }) => index <= end.index);
  return given.map(({ deadlineMs, index }) => (index <= start.leaderIndex ? deadlineMs : Infinity));
}
