/**
 * The messages between `WorkerCore`, which decides, and `WorkerLoop`, which does the I/O: events go to the core, and
 * plans and effects come back. The type parameter `Job` is whatever the loop uses to identify a claimed job.
 */
import type { TransactionOperation } from "@aspenjs/kv";
import type { Outcome } from "../outcomes.ts";

/** A write during an attempt, such as the result of a step. It must be safe to repeat. */
export interface Write {
  readonly steps: readonly TransactionOperation[];
  /** Receives whether the conditions of the first step have held. */
  readonly resolve: (isApplied: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** One thing that the worker has to store for a job: the given `write`, or the job's outcome if `write` is missing. */
export interface Item<Job> {
  readonly job: Job;
  readonly write?: Write;
  /** Marks an outcome whose plan for the jobs of `tx` was stale. It is planned again when it is the next to be sent. */
  readonly isStale?: boolean;
  sentWithSequence?: number;
}

/**
 * The contents of one transaction of a worker: the items to store, the permits to request, and how many jobs to claim.
 */
export interface WorkerTransaction<Job> {
  readonly items: readonly Item<Job>[];
  /** The jobs that are about to start, for each of which the transaction asks the rate limit for a permit. */
  readonly permits: readonly Job[];
  readonly claimLimit: number;
}

/** What the worker's loop knows about the queue when it asks the core for the next action. */
export interface QueueStatus<Job> {
  /** The sequence number of the worker's next transaction. */
  readonly sequence: number;
  /** Whether that transaction is known to fail, because the worker's key has changed or its lease has ended. */
  readonly isStale: boolean;
  readonly isPaused: boolean;
  /** Whether a job may be due, so that a claim is worth sending. */
  readonly hasWork: boolean;
  /** An estimate of how many handlers the rate limit lets start now. */
  readonly permitCount: number;
  /** How many of the first items fit into one transaction. */
  readonly countFitting: (items: readonly Item<Job>[]) => number;
}

export type Plan<Job> =
  | { readonly kind: "exit" | "catchUp" | "wait" }
  | { readonly kind: "replan"; readonly job: Job }
  | { readonly kind: "send"; readonly transaction: WorkerTransaction<Job> };

/**
 * Whether a claimed job comes from a crashed worker: `clean` if it does not, `crashed` after one crash, and
 * `possiblePoison` after several.
 */
export type CrashHistory = "clean" | "crashed" | "possiblePoison";

/**
 * The result of one item. `conflict` means that a key which the handler has read has changed. `stalePlan` means that
 * only a job which the handler replaces has changed.
 */
export type Verdict = "stored" | "conflict" | "stalePlan";

export type JobEvent<Job> =
  | { readonly kind: "claimed" | "waitEnded" | "handlerStarted" | "handlerEnded"; readonly job: Job }
  /** The handler waits for a sleep or a backoff, and stays in memory until the event `waitEnded`. */
  | { readonly kind: "suspended"; readonly job: Job; readonly keepsSlot: boolean }
  /** The handler only awaits the results of other jobs. It needs no slot until the event `waitEnded`. */
  | { readonly kind: "awaitsResult"; readonly job: Job }
  /** A call such as `remove` has deleted a job that was suspended in memory. */
  | { readonly kind: "lost"; readonly job: Job }
  /** The handler's transaction had a conflict, or the pause after that is over. */
  | { readonly kind: "conflicted" | "paused"; readonly job: Job }
  | { readonly kind: "prepared"; readonly job: Job; readonly past: CrashHistory }
  | { readonly kind: "ended" | "replanned"; readonly job: Job; readonly outcome: Outcome }
  | { readonly kind: "write"; readonly job: Job; readonly write: Write };

export type WorkerEvent<Job> =
  | JobEvent<Job>
  /**
   * The worker ends in three stages. `stop`: take no more jobs. `abandon`: also return the running jobs to the queue.
   * `exit`: drop all jobs without recording anything.
   */
  | { readonly kind: "stop" | "abandon" | "exit" | "spaceAwaited" | "guardFailed" }
  | {
      readonly kind: "responded";
      readonly revision: number;
      /** The result of each item of the transaction, in the order of the items. */
      readonly verdicts: readonly Verdict[];
      readonly grantedCount: number;
    }
  | { readonly kind: "rejected"; readonly error: unknown; readonly isFull: boolean }
  | {
      readonly kind: "caughtUp";
      /** The jobs whose keys the worker still has. */
      readonly present: ReadonlySet<Job>;
      /** The jobs whose outcomes were in a transaction that turns out to have taken effect. */
      readonly sent: ReadonlySet<Job>;
      /** Whether another client has changed the worker's key, perhaps to cancel a job. */
      readonly isTouched: boolean;
    };

export type WorkerEffect<Job> =
  /**
   * The loop responds to each of these effects with an event for the job. `giveBack` ends the attempt without counting
   * it.
   */
  | { readonly kind: "prepare" | "awaitIsolatedRun" | "start" | "pause" | "giveBack"; readonly job: Job }
  /** A handler that has awaited a result has a slot again. */
  | { readonly kind: "goOn"; readonly job: Job }
  /**
   * A full store could not record the job's retry or snooze, so the job waits out its delay in this worker's memory.
   */
  | { readonly kind: "park"; readonly job: Job; readonly outcome: Outcome }
  /** The store has rejected the handler's transaction or result, so the attempt fails. */
  | { readonly kind: "fail"; readonly job: Job; readonly error: unknown }
  /**
   * The worker no longer has the job. `isCutShort` means that the attempt had no outcome yet, so its handler is
   * aborted.
   */
  | { readonly kind: "release"; readonly job: Job; readonly isRecorded: boolean; readonly isCutShort: boolean }
  | { readonly kind: "announce"; readonly job: Job; readonly outcome: Outcome; readonly revision: number }
  | { readonly kind: "writeDone"; readonly write: Write; readonly isApplied: boolean }
  | { readonly kind: "writeDropped"; readonly write: Write }
  | { readonly kind: "writeRejected"; readonly write: Write; readonly error: unknown }
  /**
   * `report` passes an error on to the application, `reportFull` does so for a full store, and `crash` ends the worker.
   */
  | { readonly kind: "report"; readonly job: Job; readonly error: unknown }
  | { readonly kind: "reportFull" | "crash"; readonly error: unknown }
  /**
   * Both wait a moment because the store is full. After `awaitSpace` the loop sends the event `spaceAwaited`. During
   * `holdTransactions` it sends no transaction.
   */
  | { readonly kind: "awaitSpace" | "holdTransactions" }
  /**
   * `stuck` means that all slots are taken by handlers that still run although their attempts are over. `unstuck` ends
   * that.
   */
  | { readonly kind: "stuck" | "unstuck" };
