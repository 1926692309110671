import type { JobTrace } from "@aspenjs/store-kit/internal";
import type { JobInfo } from "../job-info.ts";
import type { WorkOptions } from "../queue.ts";
import type { JobHeader } from "../stored-job.ts";
import type { Outcome } from "./outcomes.ts";
import { withSentryScope } from "./sentry-scope.ts";
import type { WorkerParts } from "./worker-parts.ts";

type JournalEntry = Parameters<NonNullable<WorkOptions["onEnd"]>>[1];

const ENDINGS: Readonly<Record<Outcome["kind"], JournalEntry>> = {
  done: "completed",
  committed: "completed",
  retried: "failed",
  dead: "dead",
  snoozed: "suspended",
  returned: "returned",
};

/** Returns `undefined` if no hook, tracer or Sentry needs to know of runs. */
export function observerOf<Job>(
  parts: WorkerParts<Job>,
  header: JobHeader,
  stopping: AbortSignal,
): RunObserver<Job> | undefined {
  const { queue, hooks } = parts;
  const trace = withSentryScope(queue.context.keyspace.environment.tracer?.job(queue.name, header.trace, stopping));
  return (trace ?? hooks.onStart ?? hooks.onEnd) && new RunObserver(parts, trace);
}

/**
 * Tells the hooks and the tracer when the runs of one job start and end. If a run ends in several ways, only the first
 * is reported.
 */
export class RunObserver<Job> {
  readonly trace: JobTrace | undefined;
  /** The worker's parts, with hooks and reports that run in the job's trace. */
  readonly parts: WorkerParts<Job>;
  #running: { readonly info: JobInfo<Job> | undefined } | undefined;

  constructor(parts: WorkerParts<Job>, trace: JobTrace | undefined) {
    this.parts = trace === undefined ? parts : { ...parts, ...parts.inTrace(trace) };
    this.trace = trace;
  }

  /** @param describe is called only for a hook, because it decodes the job */
  start(attempt: number, describe: () => JobInfo<Job>): void {
    const { onStart, onEnd } = this.parts.hooks;
    const info = (onStart ?? onEnd) && describe();
    this.#running = { info };
    this.trace?.startRun(attempt);
    if (info !== undefined) onStart?.(info);
  }

  endWith({ kind, error }: Outcome): void {
    this.end(ENDINGS[kind], kind === "retried" || kind === "dead" ? { error } : undefined);
  }

  end(ending: JournalEntry, failure?: { readonly error: unknown }): void {
    if (this.#running === undefined) return;
    const { info } = this.#running;
    this.#running = undefined;
    this.trace?.endRun(ending, failure);
    if (info !== undefined) this.parts.hooks.onEnd?.(info, ending);
  }
}
