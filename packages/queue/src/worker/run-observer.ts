import type { JobTrace } from "@aspenjs/api/internal";
import type { JobInfo } from "../job-info.ts";
import type { WorkOptions } from "../queue.ts";
import type { JobHeader } from "../stored-job.ts";
import type { Outcome } from "./outcomes.ts";
import type { Hooks, WorkerParts } from "./worker-parts.ts";

type Ending = Parameters<NonNullable<WorkOptions["onEnd"]>>[1];

const ENDINGS: Readonly<Record<Outcome["kind"], Ending>> = {
  done: "completed",
  committed: "completed",
  retried: "failed",
  dead: "dead",
  snoozed: "suspended",
  returned: "returned",
};

/** Returns `undefined` if neither a hook nor a tracer wants to know of runs. */
export function observerOf<Job>({ queue, hooks }: WorkerParts<Job>, header: JobHeader): RunObserver<Job> | undefined {
  const trace = queue.context.keyspace.environment.tracer?.job(queue.name, header.trace);
  return (trace ?? hooks.onStart ?? hooks.onEnd) && new RunObserver(hooks, trace);
}

/** Tells the hooks and the tracer when the runs of one job start and end. Each start gets one end, which is the first. */
export class RunObserver<Job> {
  readonly trace: JobTrace | undefined;
  readonly #hooks: Hooks<Job>;
  #running: { readonly info: JobInfo<Job> | undefined } | undefined;

  constructor(hooks: Hooks<Job>, trace: JobTrace | undefined) {
    this.#hooks = hooks;
    this.trace = trace;
  }

  /** @param describe is called only for a hook, because it decodes the job */
  start(attempt: number, describe: () => JobInfo<Job>): void {
    const { onStart, onEnd } = this.#hooks;
    const info = (onStart ?? onEnd) && describe();
    this.#running = { info };
    this.trace?.startRun(attempt);
    if (info !== undefined) onStart?.(info);
  }

  endWith({ kind, error }: Outcome): void {
    this.end(ENDINGS[kind], kind === "retried" || kind === "dead" ? { error } : undefined);
  }

  end(ending: Ending, failure?: { readonly error: unknown }): void {
    if (this.#running === undefined) return;
    const { info } = this.#running;
    this.#running = undefined;
    this.trace?.endRun(ending, failure);
    if (info !== undefined) this.#hooks.onEnd?.(info, ending);
  }
}
