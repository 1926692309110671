/**
 * Notices when a worker has no slot to give, and none of its handlers moves. It ends such a stall, or reports it (QW12).
 *
 * A handler that rests inside a limiter, such as p-limit, keeps its place there. If the handlers in all slots wait for
 * that place, it never gets a slot again. From outside that looks like long work outside of steps, which `concurrency`
 * must still limit. So the worker waits some seconds, and then lends one extra slot. If another handler makes a call
 * right after the borrower has gone on, for two loans in a row, the handlers do wait for each other. From then on the
 * worker lends that slot almost at once, and further ones after the same seconds.
 *
 * A run that has ended during a wait keeps its place too. The worker rejects such waits before it lends a slot.
 */
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import type { Suspension } from "../steps/core/run-core.ts";
import { isSleep } from "../steps/records.ts";
import type { WorkerEvent } from "./core/messages.ts";
import type { WorkerCore } from "./core/worker-core.ts";
import type { WorkerParts } from "./worker-parts.ts";

const STALL_MS = 4_000;
const KNOWN_STALL_MS = 20;
/** A call within this time after the borrower has gone on counts as caused by that. */
const REACTION_MS = 500;
const PROOFS_MIN = 2;
const LEFT_WAITS_MAX = 100;
const SILENCE_MS_MAX = 60_000;

const PROBLEMS = {
  parents:
    "the worker takes no jobs, because all its slots are held by parents that await the result of children in the same " +
    "queue; put the children into another queue, or raise the concurrency",
  full: "the worker takes no jobs, because 10,000 wait in its memory for a result, inside a step, or for room in a full store",
  lent:
    "the worker has run one job beyond its concurrency, because its handlers seemed to wait for one that was sleeping; " +
    "put long work into steps, and use a limiter inside a step instead of around it",
  silent:
    "no handler has begun or ended a step for a minute; if they wait for a limiter, a sleeping job may hold it, " +
    "so use the limiter inside each step, and never around a sleep",
};

interface StalledJob {
  readonly pauses: { readonly suspension: Suspension | undefined };
  readonly handler: { readonly activity: "step" | "children" | "unknown"; hasBegun(name: string): boolean } | undefined;
}

interface Host<Job> {
  readonly parts: Pick<WorkerParts<unknown>, "report"> & {
    readonly queue: Pick<WorkerParts<unknown>["queue"], "context" | "keys">;
  };
  readonly core: WorkerCore<Job>;
  readonly pool: { readonly withLeftHandlers: Set<string> };
  readonly leaving: AbortSignal;
  tell(event: WorkerEvent<Job>): void;
}

export class Stalls<Job extends StalledJob> {
  readonly #host: Host<Job>;
  readonly #reported = new Set<keyof typeof PROBLEMS>();
  #movedAtMs = 0;
  #timer: { readonly atMs: number; readonly cancel: CancelTimer } | undefined;
  readonly #leftWaits: (() => void)[] = [];
  /**
   * The job that last got an extra slot, and when its handler last made progress. It is cleared when another one
   * reacts.
   */
  #loan: { readonly job: Job; movedAtMs: number } | undefined;
  /** How many times in a row an extra slot for one handler has unblocked another. */
  #proofCount = 0;

  constructor(host: Host<Job>) {
    this.#host = host;
  }

  noteProgress(job: Job, kind: "called" | "learned" | "started" | "ended"): void {
    const loan = this.#loan;
    this.#movedAtMs = this.#host.parts.queue.context.clock.nowMs();
    if (loan?.job === job) loan.movedAtMs = this.#movedAtMs;
    else if (loan !== undefined && kind === "called" && this.#movedAtMs <= loan.movedAtMs + REACTION_MS) {
      // A call that follows within milliseconds is very unlikely to be a coincidence, so one such loan is proof enough.
      this.#proofCount += this.#movedAtMs <= loan.movedAtMs + KNOWN_STALL_MS ? PROOFS_MIN : 1;
      this.#loan = undefined;
    } else if (kind === "ended") this.#noteNoReaction();
    this.watch();
  }

  noteHandlerLeft(): void {
    this.#host.pool.withLeftHandlers.add(this.#host.parts.queue.keys.prefix);
  }

  noteWaitsLeft(reject: () => void): void {
    this.noteHandlerLeft();
    if (this.#leftWaits.push(reject) > LEFT_WAITS_MAX) this.#leftWaits.shift();
    this.watch();
  }

  /** Call it when the state of the worker has changed. */
  watch(): void {
    const { core, parts, leaving } = this.#host;
    const mayStall = core.isOutOfSlots || (this.#hasLeftHandlers && core.hasAnyHandler);
    if (!mayStall || leaving.aborted) return this.close();
    const { clock } = parts.queue.context;
    const delayMs = this.#areDependent && core.dueJobs.size > 0 ? KNOWN_STALL_MS : STALL_MS;
    if (this.#timer === undefined) this.#movedAtMs = clock.nowMs();
    if (this.#timer === undefined || this.#timer.atMs > clock.nowMs() + delayMs) this.#checkAfter(delayMs);
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  get #hasLeftHandlers(): boolean {
    return this.#host.pool.withLeftHandlers.has(this.#host.parts.queue.keys.prefix);
  }

  get #areDependent(): boolean {
    return this.#proofCount >= PROOFS_MIN;
  }

  #noteNoReaction(): void {
    if (this.#loan === undefined || this.#areDependent) return;
    this.#loan = undefined;
    this.#proofCount = 0;
    if (!this.#host.core.isStopping) this.#report("lent");
  }

  #checkAfter(delayMs: number): void {
    const { clock } = this.#host.parts.queue.context;
    this.#timer?.cancel();
    this.#timer = { atMs: clock.nowMs() + delayMs, cancel: clock.setTimer(Math.ceil(delayMs), () => this.#check()) };
  }

  #check(): void {
    const { core, parts } = this.#host;
    const stillMs = parts.queue.context.clock.nowMs() - this.#movedAtMs;
    const isLent = core.isOverdrawn;
    const patienceMs = this.#areDependent && !isLent && core.dueJobs.size > 0 ? KNOWN_STALL_MS : STALL_MS;
    // The pauses grow with the stall, so that a handler which works for days costs few checks.
    this.#checkAfter(stillMs < patienceMs ? patienceMs - stillMs : stillMs);
    if (stillMs < patienceMs) return;
    const holders = core.slotHolders;
    const activities = new Set(holders.map((job) => (core.hasHandler(job) ? job.handler?.activity : "step")));
    if (holders.length === 0) return this.#report("full");
    if (
      activities.size === 1 &&
      activities.has("children") &&
      stillMs >= STALL_MS &&
      core.isOutOfSlots &&
      !core.isStopping
    ) {
      this.#report("parents");
    }
    if (activities.has("unknown") && this.#leftWaits.length > 0) {
      for (const reject of this.#leftWaits.splice(0)) reject();
      return;
    }
    const due = [...core.dueJobs].filter(({ pauses }) => pauses.suspension !== undefined);
    const borrower =
      activities.has("step") || (isLent && !this.#areDependent) ? undefined : this.#chooseAmong(due, holders);
    if (borrower !== undefined) {
      this.#noteNoReaction();
      this.#loan = { job: borrower, movedAtMs: -Infinity };
      this.#host.tell({ kind: "lent", job: borrower });
    } else if (core.isStopping && stillMs >= STALL_MS) this.#host.tell({ kind: "notAwaited" });
    else if (stillMs >= SILENCE_MS_MAX && (due.length > 0 || (this.#hasLeftHandlers && activities.has("unknown")))) {
      this.#report("silent");
    }
  }

  /**
   * Chooses the job that most likely holds a limiter for which the running handlers wait. It skips a job in a sleep
   * that all of them have already passed, because that sleep is probably not inside a limiter.
   */
  #chooseAmong(due: readonly Job[], holders: readonly Job[]): Job | undefined {
    const waitsOf = ({ pauses }: Job) => pauses.suspension?.waits ?? [];
    const isAhead = ({ name }: { readonly name: string }): boolean =>
      holders.some(({ handler }) => !handler?.hasBegun(name));
    return (
      due.find((job) => !waitsOf(job).every(isSleep)) ??
      due.find((job) => this.#areDependent || waitsOf(job).some(isAhead))
    );
  }

  #report(problem: keyof typeof PROBLEMS): void {
    if (this.#reported.has(problem)) return;
    this.#reported.add(problem);
    this.#host.parts.report(new AspenError("resource_exhausted", PROBLEMS[problem]));
  }
}
