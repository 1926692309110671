/** What the core of a worker hears, and what it asks of its shell. `Job` is whatever the shell uses to name a claimed job. */
import type { TransactionOperation } from "@aspenjs/api";
import type { Outcome } from "../outcomes.ts";

/** A write during an attempt, such as the result of a step. It must be safe to repeat. */
export interface Write {
  readonly steps: readonly TransactionOperation[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** A write of a job, or without one the job's outcome. */
export interface Item<Job> {
  readonly job: Job;
  readonly write?: Write;
  sentInTurn?: number;
}

/** The parts of one transaction. */
export interface Turn<Job> {
  readonly items: readonly Item<Job>[];
  /** The jobs for which it asks the rate limit. */
  readonly permits: readonly Job[];
  readonly claimLimit: number;
}

/** What the shell knows of the queue when it asks for the next thing to do. */
export interface QueueStatus<Job> {
  /** The number of the next turn. */
  readonly turn: number;
  /** The guard of that turn is known not to hold. */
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
  | { readonly kind: "send"; readonly turn: Turn<Job> };

/** `crashed`: it has come back from one crash. `suspect`: it was there in two or more. */
export type CrashHistory = "clean" | "crashed" | "suspect";

export type JobEvent<Job> =
  | { readonly kind: "claimed" | "rested" | "handlerStarted" | "handlerEnded"; readonly job: Job }
  /** The handler's transaction had a conflict, or the pause after that is over. */
  | { readonly kind: "conflicted" | "paused"; readonly job: Job }
  | { readonly kind: "prepared"; readonly job: Job; readonly past: CrashHistory }
  | { readonly kind: "ended"; readonly job: Job; readonly outcome: Outcome }
  | { readonly kind: "write"; readonly job: Job; readonly write: Write };

export type WorkerEvent<Job> =
  | JobEvent<Job>
  /** `stop`: take no more jobs. `abandon`: also return those that run. `exit`: let go of all, without recording anything. */
  | { readonly kind: "stop" | "abandon" | "exit" | "spaceAwaited" | "guardFailed" }
  | {
      readonly kind: "answered";
      readonly revision: number;
      /** For each item of the turn, whether its conditions held. */
      readonly hasSucceeded: readonly boolean[];
      readonly grantedCount: number;
    }
  | { readonly kind: "refused"; readonly error: unknown; readonly isFull: boolean }
  | {
      readonly kind: "caughtUp";
      /** The jobs whose keys the worker still has. */
      readonly present: ReadonlySet<Job>;
      /** The jobs whose outcomes were in a turn that has taken effect. */
      readonly sent: ReadonlySet<Job>;
      /** Another client has changed the worker's key, perhaps to cancel a job. */
      readonly isTouched: boolean;
    };

export type WorkerEffect<Job> =
  /** Each of these leads to an event of the job. `giveBack` ends the attempt without counting it. */
  | { readonly kind: "prepare" | "awaitTrial" | "start" | "pause" | "giveBack"; readonly job: Job }
  /** The job waits in this worker for the retry that its outcome could not record. */
  | { readonly kind: "park"; readonly job: Job; readonly outcome: Outcome }
  /** The store has refused the handler's transaction or result, so the attempt fails. */
  | { readonly kind: "fail"; readonly job: Job; readonly error: unknown }
  /** The worker has the job no longer. `isCutShort`: its attempt had no outcome yet. */
  | { readonly kind: "release"; readonly job: Job; readonly isCutShort: boolean }
  | { readonly kind: "announce"; readonly job: Job; readonly outcome: Outcome; readonly revision: number }
  | { readonly kind: "writeDone" | "writeDropped"; readonly write: Write }
  | { readonly kind: "writeRefused"; readonly write: Write; readonly error: unknown }
  /** `crash` ends the worker. */
  | { readonly kind: "report" | "reportFull" | "crash"; readonly error: unknown }
  /** `awaitSpace` leads to `spaceAwaited`. After `holdTurns`, the shell waits a moment before it asks for the next plan. */
  | { readonly kind: "awaitSpace" | "holdTurns" }
  /** All slots belong to handlers whose attempts are over, or that is no longer so. */
  | { readonly kind: "stuck" | "unstuck" };
