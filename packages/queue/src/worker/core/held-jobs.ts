/**
 * The jobs that a worker holds, each in one state, and its slots, of which it has `concurrency`. A job takes a slot
 * from its claim until its outcome is recorded and its handler has returned (QS3). SPEC.md has a drawing of the states.
 */
import { assert } from "@aspenjs/runtime/internal";
import type { Outcome } from "../outcomes.ts";

/** The most jobs that a worker holds beyond its concurrency (QW11). */
export const SUSPENDED_MAX = 10_000;

export type HeldState =
  /** The worker reads the job, and finds out whether it may run. */
  | { readonly kind: "preparing" }
  /**
   * The job waits in memory without a slot: for its isolated run after repeated crashes, for the end of a sleep, or for
   * a retry that a full store could not record.
   */
  | { readonly kind: "suspended" }
  /** The job waits in its slot for the end of a step's short backoff (QW13). */
  | { readonly kind: "backingOff" }
  /** The job's handler only awaits the results of other jobs, and has given up its slot until one arrives (QS5). */
  | { readonly kind: "awaitingResult" }
  /** The job's wait is over, and it needs a free slot. */
  | { readonly kind: "due" }
  /**
   * The job needs a permit of the rate limit. If the permit is denied, the job goes back to the queue if `mayReturn` is
   * set, and otherwise waits in this state.
   */
  | { readonly kind: "needsPermit"; readonly mayReturn: boolean }
  /** The job's handler will be called in one of the next turns of the event loop. */
  | { readonly kind: "starting" }
  | { readonly kind: "running" }
  /** The handler's transaction had a conflict, so the same attempt runs again after a pause. */
  | { readonly kind: "repeating" }
  /** The attempt is over, but its outcome is not stored yet. */
  | { readonly kind: "ended"; readonly outcome: Outcome };

type Kind = HeldState["kind"];

const NEXT_KINDS: Readonly<Record<Kind, readonly Kind[]>> = {
  preparing: ["suspended", "needsPermit", "starting", "ended"],
  suspended: ["due", "ended"],
  backingOff: ["needsPermit", "starting", "ended"],
  awaitingResult: ["due", "running", "ended"],
  due: ["needsPermit", "starting", "running", "ended"],
  needsPermit: ["starting", "ended"],
  starting: ["running", "suspended", "backingOff", "ended"],
  running: ["repeating", "suspended", "backingOff", "awaitingResult", "ended"],
  repeating: ["needsPermit", "running", "ended"],
  // A job can leave `ended` again, because the store may reject its outcome or find a conflict in it.
  ended: ["ended", "repeating", "suspended"],
};

export class HeldJobs<Job> {
  /** The jobs in the states `due` and `needsPermit`, each in the order in which they have entered the state. */
  readonly due: Set<Job> = new Set();
  readonly needingPermits: Set<Job> = new Set();
  readonly #concurrency: number;
  readonly #states = new Map<Job, HeldState>();
  readonly #slots = new Set<Job>();
  /**
   * The jobs whose handlers are running. A handler may outlast its attempt, and even the worker's ownership of the job.
   */
  readonly #handlers = new Set<Job>();

  constructor(concurrency: number) {
    this.#concurrency = concurrency;
  }

  get size(): number {
    return this.#states.size;
  }

  get freeSlots(): number {
    return this.#concurrency - this.#slots.size;
  }

  /** An estimate of how many jobs wait in this worker without a slot. */
  get countWithoutSlot(): number {
    return this.#states.size - this.#slots.size;
  }

  get slotHolders(): Job[] {
    return [...this.#slots];
  }

  /** Whether a handler runs for a job whose attempt is not over, or is about to. */
  get isAnyRunning(): boolean {
    for (const job of this.#slots) {
      const kind = this.#states.get(job)?.kind;
      if (kind === "starting" || kind === "running" || kind === "repeating") return true;
    }
    return false;
  }

  /** How many more jobs the worker may hold. */
  get room(): number {
    return this.#concurrency + SUSPENDED_MAX - this.#states.size;
  }

  entries(): [Job, HeldState][] {
    return [...this.#states];
  }

  /** Returns the job's state, or `undefined` if the worker no longer has the job. */
  stateOf(job: Job): HeldState | undefined {
    return this.#states.get(job);
  }

  hasHandler(job: Job): boolean {
    return this.#handlers.has(job);
  }

  /** Whether the job's slot is free as soon as its outcome is recorded. */
  holdsOnlyItsSlot(job: Job): boolean {
    return this.#slots.has(job) && !this.#handlers.has(job);
  }

  add(job: Job): void {
    this.#states.set(job, { kind: "preparing" });
    this.#slots.add(job);
  }

  move(job: Job, next: HeldState): void {
    const from = this.#states.get(job)?.kind;
    assert(from !== undefined && NEXT_KINDS[from].includes(next.kind), "a job follows the drawing of its states");
    this.#leave(job, from);
    this.#states.set(job, next);
    if (next.kind === "suspended" || next.kind === "awaitingResult" || next.kind === "due") this.#slots.delete(job);
    else if (next.kind !== "ended") this.#slots.add(job);
    if (next.kind === "due") this.due.add(job);
    if (next.kind === "needsPermit") this.needingPermits.add(job);
  }

  remove(job: Job): void {
    this.#leave(job, this.#states.get(job)?.kind);
    this.#states.delete(job);
    if (!this.#handlers.has(job)) this.#slots.delete(job);
  }

  noteHandlerStarted(job: Job): void {
    this.#handlers.add(job);
  }

  noteHandlerEnded(job: Job): void {
    this.#handlers.delete(job);
    if (!this.#states.has(job)) this.#slots.delete(job);
  }

  #leave(job: Job, kind: Kind | undefined): void {
    if (kind === "due") this.due.delete(job);
    if (kind === "needsPermit") this.needingPermits.delete(job);
  }
}
