/**
 * Reports a possible deadlock: a worker whose handlers have made no progress for a minute (QW12). For example, all
 * slots may be held by handlers that wait for a limiter which a sleeping job holds. It only reports, and never changes what runs,
 * because slow work cannot be told apart from handlers that wait for each other.
 */
import { AspenError, type CancelTimer } from "@aspenjs/runtime";
import type { Suspension } from "@aspenjs/steps/internal";
import type { WorkerCore } from "./core/worker-core.ts";
import type { WorkerParts } from "./worker-parts.ts";

const NO_PROGRESS_MS = 60_000;

const PROBLEMS = {
  parents:
    "the worker has taken no jobs for a minute, because all its slots are held by parents that hold a lock while they " +
    "await children in the same queue; release the lock first, or put the children into another queue",
  full: "the worker takes no jobs, because 10,000 wait in its memory for a result, inside a step, or for room in a full store",
  limiter:
    "no handler has made progress for a minute; if the handlers wait for a limiter, a job that sleeps or has ended may " +
    "still hold it, so use limiters only inside steps; if they are only slow, put their work into steps, or call progress",
};

interface WatchedJob {
  readonly pauses: { readonly suspension: Suspension | undefined };
  readonly handler: { readonly activity: "step" | "children" | "unknown" } | undefined;
}

interface Host<Job> {
  readonly parts: Pick<WorkerParts<unknown>, "report"> & {
    readonly queue: Pick<WorkerParts<unknown>["queue"], "context" | "keys">;
  };
  readonly core: WorkerCore<Job>;
  readonly pool: { readonly withLeftHandlers: Set<string> };
}

type State =
  /** `unwatched` lasts from a report to the next progress. `timedOut` means that the minute has passed without a report. */
  { readonly kind: "unwatched" | "timedOut" | "closed" } | { readonly kind: "timing"; readonly cancel: CancelTimer };

export class DeadlockDetector<Job extends WatchedJob> {
  readonly #host: Host<Job>;
  #state: State = { kind: "unwatched" };
  #progressAtMs = 0;

  constructor(host: Host<Job>) {
    this.#host = host;
  }

  /** Call it when a handler starts, ends, or stores a step or its progress. */
  noteProgress(): void {
    this.#progressAtMs = this.#host.parts.queue.context.clock.nowMs();
    if (this.#state.kind === "unwatched" || this.#state.kind === "timedOut") this.#awaitTimeout();
  }

  /** Call it when a handler is abandoned in the middle of a wait, and so never releases a limiter that it may hold. */
  noteHandlerLeft(): void {
    this.#host.pool.withLeftHandlers.add(this.#host.parts.queue.keys.prefix);
  }

  /** Call it when the state of the worker has changed. */
  check(): void {
    const problem = this.#state.kind === "timedOut" ? this.#findProblem() : undefined;
    if (problem === undefined) return;
    this.#state = { kind: "unwatched" };
    this.#host.parts.report(new AspenError("resource_exhausted", PROBLEMS[problem]));
  }

  close(): void {
    if (this.#state.kind === "timing") this.#state.cancel();
    this.#state = { kind: "closed" };
  }

  #awaitTimeout(): void {
    const { clock } = this.#host.parts.queue.context;
    const leftMs = Math.ceil(this.#progressAtMs + NO_PROGRESS_MS - clock.nowMs());
    this.#state =
      leftMs > 0
        ? { kind: "timing", cancel: clock.setTimer(leftMs, () => this.#awaitTimeout()) }
        : { kind: "timedOut" };
    this.check();
  }

  /**
   * Returns the likely cause of the missing progress. A slow handler alone is not reported, but only if another
   * handler, which cannot continue, could be blocking it.
   */
  #findProblem(): keyof typeof PROBLEMS | undefined {
    const { core, pool, parts } = this.#host;
    const activities = core.slotHolders.map((job) => (core.hasHandler(job) ? job.handler?.activity : undefined));
    if (activities.length === 0) return core.isOutOfSlots ? "full" : undefined;
    if (core.isOutOfSlots && activities.every((activity) => activity === "children")) return "parents";
    // A due job that still has its handler has awaited a result, and stays in memory like a pinned one.
    const due = [...core.dueJobs].flatMap((job) =>
      core.hasHandler(job) ? "pinned" : (job.pauses.suspension?.kind ?? []),
    );
    // Handlers that are in steps can wait only for a limiter inside a step, and a sleep inside a step is pinned.
    if (activities.includes("step") && due.includes("pinned")) return "limiter";
    const mayBeHeld = due.length > 0 || pool.withLeftHandlers.has(parts.queue.keys.prefix);
    return mayBeHeld && activities.includes("unknown") ? "limiter" : undefined;
  }
}
