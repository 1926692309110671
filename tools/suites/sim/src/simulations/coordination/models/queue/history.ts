/**
 * Follows every job of a queue through the committed history. Each change of a job needs a cause: the outcome of a
 * handler, a call, or a worker's lost lease.
 */
import type { KeyValueEntry, Revision } from "@aspenjs/kv";
import { STAMP_LENGTH, stampOf } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { textOf, type Change } from "../../ledger.ts";
import type { ModelTools } from "../../model.ts";
import {
  ATTEMPTS,
  isLive,
  jobOf,
  Life,
  RATE,
  SLEEP_PREFIX,
  SNOOZE_MS,
  type Claim,
  type Job,
  type Run,
  type State,
} from "./life.ts";
import { SuspensionCheck } from "./suspensions.ts";
import type { RetentionCheck } from "./retention.ts";

/** A call that changes jobs. Without an answer, it may take effect at any later time. */
export interface Call {
  readonly kind: "cancel" | "remove" | "replace" | "clear" | "wake" | "retry" | "remove dead";
  /** The id of the job that the call concerns, or `undefined` if it concerns all jobs. */
  readonly id: string | undefined;
  readonly takesActive?: boolean;
  answeredAt?: Revision;
}

interface Move {
  readonly life: Life;
  before?: KeyValueEntry;
  after?: KeyValueEntry;
}

const FOLDERS: readonly (readonly [string, State])[] = [
  ["jobs/active/", "active"],
  ["jobs/", "waiting"],
  ["completed/", "completed"],
  ["cancelled/", "cancelled"],
  ["dead/", "dead"],
];

export class JobHistory {
  static readonly situations = [
    ...["claimed", "completed", "dead", "dead without a retry", "dead of a crash", "retried by hand", "timed out"],
    ...["snoozed", "woken early", "step stored", "removed while it waits", "removed while it is active"],
    ...["removed with stored steps", "taken back by its worker", "completed after its lease had ended"],
    ...["isolated run", "permit taken", "queued asleep", "queued while suspended", "rescued while suspended"],
    ...["removed while it is suspended", ...SuspensionCheck.situations],
  ];
  readonly prefix: string;
  readonly effects: string;
  /** The record of each job, by job number, in the order in which the jobs joined the queue. */
  readonly lives = new Map<number, Life>();
  readonly runs: Run[] = [];
  readonly calls: Call[] = [];
  /** For each worker, the number of rate-limit permits that it has taken and no handler has used yet. */
  readonly permits = new Map<string | undefined, number>();
  /** For each worker, how many suspended jobs were removed. It may ask for one permit for each before it notices that. */
  readonly #removedSuspensions = new Map<string | undefined, number>();
  readonly #tools: ModelTools;
  readonly #retention: RetentionCheck;
  readonly #suspensions: SuspensionCheck;

  constructor(tools: ModelTools, name: string, retention: RetentionCheck) {
    this.prefix = `queue/${name}/`;
    this.effects = `effects/${name}/`;
    this.#tools = tools;
    this.#retention = retention;
    this.#suspensions = new SuspensionCheck(tools, this);
  }

  get isPaused(): boolean {
    return this.#tools.ledger.entries.has(`${this.prefix}paused`);
  }

  where(matches: (life: Life) => boolean): Life[] {
    return [...this.lives.values()].filter(matches);
  }

  wasWokenSince(life: Life, revision: Revision): boolean {
    return this.#isCalled(life, "wake", revision);
  }

  onCommit(changes: readonly Change[]): void {
    const { expect, ledger } = this.#tools;
    const writer = changes.map(({ after }) => this.#nameIn("turns/", after)).find(Boolean);
    const steps = changes.filter(({ key }) => key.includes("/steps/") && !key.includes(SLEEP_PREFIX));
    const moves = this.#movesIn(changes);
    for (const change of changes) if (change.key.startsWith(`${this.prefix}rate/`)) this.#takePermits(change, writer);
    for (const { after } of steps) if (after !== undefined) this.#storeStep(after);
    for (const { life, after } of moves) life.enter(this.#stateOf(after), ledger.revision);
    for (const move of moves) this.#explain(move, writer);
    this.#suspensions.onCommit(changes, writer);
    for (const { life, after } of moves) if (life.state === "active") this.#claim(life, after);
    for (const { key, before, after } of steps) {
      const { life } = this.#runIn(before ?? after);
      const isNeeded = isLive(life.state) || life.state === "dead";
      expect(after !== undefined || !isNeeded, `${life.name} is ${life.state}, and loses ${key}`);
    }
    for (const { key, after } of changes.filter((change) => change.key.startsWith(this.effects))) {
      const { revision, run } = this.lives.get(Number(key.slice(this.effects.length)))?.end ?? {};
      const isOnce = revision === ledger.revision && textOf(after) === String(run?.number);
      expect(isOnce, `${key} is committed again, or without the end of its job`);
    }
    for (const { key, before, after } of changes) {
      const worker =
        after === undefined && key.startsWith(`${this.prefix}workers/`) && this.#nameIn("workers/", before);
      if (worker) for (const { claim } of this.lives.values()) if (claim?.worker === worker) claim.hasLostLease = true;
    }
  }

  /** Whether the key may remain when all jobs have ended: it holds the settings, or belongs to a job that is kept. */
  isKept(entry: KeyValueEntry): boolean {
    if (entry.key === `${this.prefix}settings`) return true;
    const id = this.#nameIn("ended-ids/", entry);
    if (id !== undefined) return this.#tools.ledger.entries.has(this.prefix + textOf(entry) + id);
    const origin = this.#nameIn("job-data/", entry);
    if (origin === undefined) return this.#stateOf(entry) !== "gone";
    return this.#tools.ledger.under(`${this.prefix}dead/`).some((dead) => textOf(dead).includes(origin));
  }

  /**
   * Checks and records the rate-limit permits that a worker has taken in this change. The key is a leaky bucket, whose
   * value is the log time, in microseconds, at which it will be empty.
   */
  #takePermits({ before, after }: Change, worker: string | undefined): void {
    const { expect, count, ledger } = this.#tools;
    if (after === undefined) return;
    const emptyAtUs = Math.max(Number(textOf(before)), Math.floor(ledger.logTimeMs) * 1_000);
    const taken = Math.round((Number(textOf(after)) - emptyAtUs) / ((1_000 * RATE.perMs) / RATE.limit));
    const held = this.where(({ state, claim }) => state === "active" && claim?.worker === worker).length;
    const removedLeft = (this.#removedSuspensions.get(worker) ?? 0) - Math.max(0, taken - held);
    this.#removedSuspensions.set(worker, removedLeft);
    expect(removedLeft >= 0, `worker ${worker} takes ${taken} permits for the ${held} jobs that it has claimed`);
    expect(
      Number(textOf(after)) <= 1_000 * (ledger.logTimeMs + (RATE.burst * RATE.perMs) / RATE.limit),
      "the rate is exceeded",
    );
    this.permits.set(worker, (this.permits.get(worker) ?? 0) + taken);
    count("permit taken", worker);
  }

  /** Pairs each job's entry before a commit with its entry after it, in the order in which the commit appended them. */
  #movesIn(changes: readonly Change[]): Move[] {
    const moves = new Map<number, Move>();
    for (const side of ["before", "after"] as const) {
      for (const { [side]: entry } of changes) {
        if (entry === undefined || this.#stateOf(entry) === "gone") continue;
        const job = jobOf(entry);
        const known = this.lives.get(job.number);
        const move = moves.get(job.number) ?? { life: known ?? new Life(job) };
        const isOnly = move[side] === undefined && (side === "before" || !known || move.before !== undefined);
        this.#tools.expect(isOnly, `job ${job.number} is stored twice, or after its end`);
        moves.set(job.number, { ...move, [side]: entry });
      }
    }
    const rankOf = ({ after }: Move): number => stampOf(after?.key ?? "")?.position ?? 0;
    return [...moves.values()].toSorted((left, right) => rankOf(left) - rankOf(right));
  }

  #explain({ life, before, after }: Move, writer: string | undefined): void {
    const { expect, count, ledger } = this.#tools;
    const [from, to] = [this.#stateOf(before), life.state];
    const worker = this.#nameIn("jobs/active/", before);
    if (from === "gone") return this.#add(life, life.job.options);
    if (!isLive(from) && to === "gone") {
      if (from !== "dead" || !this.#isCalled(life, "remove dead")) this.#retention.checkEnd(life, from, this.lives);
    } else if (!isLive(from)) {
      expect(from === "dead" && this.#isCalled(life, "retry"), `${life.name} was ${from}, and is ${to}`);
      count("retried by hand", life.name);
      this.#add(life, {});
    } else if (worker !== undefined && worker === writer) {
      const hasKeptPlace = before?.key.slice(-STAMP_LENGTH) === after?.key.slice(-STAMP_LENGTH);
      if (before?.key !== after?.key) this.#record(life, hasKeptPlace);
    } else if (!isLive(to)) this.#remove(life, from);
    else if (worker !== undefined) {
      expect(!ledger.entries.has(`${this.prefix}workers/${worker}`), `${life.name} is taken from a worker that lives`);
      if (life.claim?.suspension === "stored") this.#rescueSuspended(life, life.claim);
      else life.crashCount += 1;
    }
  }

  /** The job's next run must be in the same attempt, and its worker cannot take it back (QW7). */
  #rescueSuspended(life: Life, { lastRun }: Claim): void {
    assert(lastRun !== undefined, "a suspended job has a handler");
    [life.usedAttempts, life.crashCount] = [lastRun.attempt - 1, 0];
    life.claim = undefined;
    life.due.atMs = 0;
    this.#tools.count("rescued while suspended", life.name);
  }

  #add(life: Life, { delayMs = 0, once = false }: Job["options"]): void {
    const { expect, ledger } = this.#tools;
    this.lives.delete(life.job.number);
    const others = this.where(({ id }) => id !== undefined && id === life.id);
    expect(!others.some(({ state }) => isLive(state)), `${life.name} is added with an id that is taken`);
    expect(!once || (others.at(-1)?.state ?? "gone") === "gone", `${life.name} is added although its id is kept`);
    this.lives.set(life.job.number, life);
    [life.usedAttempts, life.crashCount] = [0, 0];
    life.due = { atMs: ledger.logTimeMs + delayMs, sinceRevision: ledger.revision };
  }

  #claim(life: Life, entry: KeyValueEntry | undefined): void {
    const { expect, count, ledger } = this.#tools;
    const { name, claim, due, job } = life;
    const worker = this.#nameIn("jobs/active/", entry) ?? "";
    const attemptMax = Math.min(ATTEMPTS, life.usedAttempts + life.crashCount + 1);
    if (claim?.worker === worker) {
      if (textOf(entry).includes('"trial"') && entry?.version === 2) {
        expect(life.crashCount > 1, `${name} is isolated after ${life.crashCount} crashes`);
        count("isolated run", name);
      }
      // If no handler has run, the worker may have missed the answer to its own claim. It then cannot tell the job from
      // that of a crashed worker, and may count one more attempt.
      if (claim.lastRun === undefined) claim.attemptMax = attemptMax;
      else if (claim.suspension !== "stored") count("taken back by its worker", name);
      return;
    }
    life.claim = { worker, revision: ledger.revision, attemptMin: life.usedAttempts + 1, attemptMax };
    life.claims.push(life.claim);
    count("claimed", name);
    expect(!this.isPaused, `${name} is claimed while the queue is paused`);
    const [first] = this.where((other) => other.job.options.group === job.options.group && isLive(other.state));
    expect(job.options.group === undefined || first === life, `${name} is claimed before ${first?.name} of its group`);
    // A job may be claimed before it is due if it is the next of its group (`/!/` in the key), because the worker only
    // moves it into the queue and does not run it.
    if (ledger.logTimeMs >= due.atMs || entry?.key.includes("/!/")) return;
    expect(this.#isCalled(life, "wake", due.sinceRevision), `${name} is claimed before its delay or snooze has ended`);
    count("woken early", name);
  }

  /** Checks the outcome that a worker has stored for its claimed job against what the handler really did. */
  #record(life: Life, hasKeptPlace: boolean): void {
    const { expect, count, ledger } = this.#tools;
    const { name, state, claim, job } = life;
    assert(claim !== undefined, "an active job has a claim");
    const run = claim.lastRun;
    const end = claim.isTimedOut ? "threw" : run?.end;
    const problem = `${name} is ${state} after attempt ${run?.attempt}, whose handler ${end ?? "has not ended"}`;
    life.claim = undefined;
    if (claim.isTimedOut) count("timed out", name);
    if (state === "dead") {
      const hasCrashed = run === undefined && life.crashCount > 2;
      expect(hasCrashed || end === "gave up" || (end === "threw" && run?.attempt === ATTEMPTS), problem);
      count(hasCrashed ? "dead of a crash" : end === "gave up" ? "dead without a retry" : "dead", name);
      this.#end(life);
    } else if (!isLive(state)) {
      expect(end === "returned" && state === this.#retention.stateAfter("completed"), problem);
      this.#complete(life, claim);
    } else if (run !== undefined && !hasKeptPlace) {
      const isPause = end === "snoozed" || end === "asleep";
      if (end === "asleep") count(claim.suspension === "stored" ? "queued while suspended" : "queued asleep", name);
      expect(isPause || (end === "threw" && run.attempt < ATTEMPTS), problem);
      [life.usedAttempts, life.crashCount] = [run.attempt - Number(isPause), 0];
      life.due.atMs = 0;
      if (end !== "snoozed" || job.snoozes === "never") return;
      life.hasSnoozed = true;
      life.due.atMs = ledger.logTimeMs + SNOOZE_MS[job.snoozes];
      count("snoozed", name);
    }
  }

  #complete(life: Life, { lastRun, hasLostLease }: Claim): void {
    const { expect, count, ledger } = this.#tools;
    const { name, job } = life;
    expect(job.tx === "unused" || ledger.entries.has(this.effects + job.number), `${name} ends without its effect`);
    count("completed", name);
    if (hasLostLease) count("completed after its lease had ended", name);
    this.#end(life, lastRun);
  }

  #remove(life: Life, from: State): void {
    const { expect, count } = this.#tools;
    const isSuspended = life.claim?.suspension === "stored";
    const isActive = from === "active" && !isSuspended;
    const isSpared = (kind: Call["kind"]): boolean => (kind === "replace" ? life.hasStarted : isActive);
    const isCause = ({ kind, takesActive }: Call): boolean =>
      kind === "cancel"
        ? life.state === this.#retention.stateAfter("cancelled")
        : ["remove", "replace", "clear"].includes(kind) &&
          life.state === "gone" &&
          (takesActive === true || !isSpared(kind));
    expect(this.#callsFor(life).some(isCause), `${life.name} was ${from}, and is ${life.state} without a cause`);
    count(`removed while it ${isActive ? "is active" : isSuspended ? "is suspended" : "waits"}`, life.name);
    const worker = life.claim?.worker;
    if (isSuspended) this.#removedSuspensions.set(worker, (this.#removedSuspensions.get(worker) ?? 0) + 1);
    if (life.steps.size > 0) count("removed with stored steps", life.name);
    life.claim = undefined;
    this.#end(life);
  }

  #end(life: Life, run?: Run): void {
    const { revision, logTimeMs } = this.#tools.ledger;
    life.end = { revision, atMs: logTimeMs, run };
  }

  #storeStep(entry: KeyValueEntry): void {
    const { expect, count } = this.#tools;
    const run = this.#runIn(entry);
    const { life, claim } = run;
    const step = entry.key.slice(entry.key.lastIndexOf("/") + 1);
    expect(life.state === "active" && life.claim === claim, `${life.name} gets a step from a worker that has lost it`);
    expect((life.steps.get(step) ?? run) === run, `step ${step} of ${life.name} gets a second result`);
    life.steps.set(step, run);
    count("step stored", `${life.name}, ${step}`);
  }

  #runIn(step: KeyValueEntry | undefined): Run {
    const run = this.runs[(JSON.parse(textOf(step)) as { result: number }).result - 1];
    assert(run !== undefined, "the result of a step is the number of a run");
    return run;
  }

  #isCalled(life: Life, kind: Call["kind"], since?: Revision): boolean {
    return this.#callsFor(life, since).some((call) => call.kind === kind);
  }

  #callsFor(life: Life, since = this.#tools.ledger.revision): Call[] {
    return this.calls.filter(({ id = life.id, answeredAt = Infinity }) => id === life.id && answeredAt >= since);
  }

  #stateOf(entry: KeyValueEntry | undefined): State {
    return FOLDERS.find(([folder]) => entry?.key.startsWith(this.prefix + folder))?.[1] ?? "gone";
  }

  /** The part of the key that follows the folder. */
  #nameIn(folder: string, entry: KeyValueEntry | undefined): string | undefined {
    const start = this.prefix + folder;
    return entry?.key.startsWith(start) ? entry.key.slice(start.length).split("/")[0] : undefined;
  }
}
