/**
 * How a worker calls the application's hooks and logger: in the right asynchronous context, and without failing if they
 * throw.
 */
import { bindToContext } from "@aspenjs/runtime/internal";
import type { JobTrace } from "@aspenjs/store-kit/internal";
import { assertFunction } from "@aspenjs/store-kit/internal/primitives";
import { logFailure } from "./failure-log.ts";
import { asError, warnOf } from "./problems.ts";
import type { AnyQueue } from "./queue-parts.ts";
import type { JobFailure, WorkOptions } from "./queue.ts";

export const HOOKS = ["onStart", "onEnd", "onComplete", "onFail", "onError"] as const;

export type Hooks<Job> = Pick<WorkOptions<Job>, (typeof HOOKS)[number]>;

type InContext = <Result>(run: () => Result) => Result;
type Hook = (...given: never[]) => unknown;

export interface Callbacks<Job> {
  /**
   * Runs a function in a new copy of the asynchronous context in which `work` was called. That is needed because the
   * workers of a client share one queue of handler starts, so one worker's code may start another's handler.
   */
  readonly inContext: InContext;
  /** The user's hooks. They run through `inContext`, and never throw. */
  readonly hooks: Hooks<Job>;
  readonly report: (error: unknown, failure?: JobFailure) => void;
  /** Returns the callbacks for one job, which also run in its trace. */
  readonly inTrace: (trace: JobTrace) => Callbacks<Job>;
}

/** Checks the hooks among the options of `work`, and binds them to the current context. */
export function callbacksOf<Job>(queue: AnyQueue, options: Hooks<Job>): Callbacks<Job> {
  const given = HOOKS.flatMap((name) => (options[name] === undefined ? [] : [[name, options[name]] as const]));
  for (const [name, hook] of given) assertFunction(name, hook);
  const inWork: InContext = bindToContext(<Result>(run: () => Result) => run());
  const inTrace = (trace?: JobTrace): Callbacks<Job> => {
    const inContext: InContext = trace === undefined ? inWork : (run) => inWork(() => trace.beside(run));
    const hooks: Hooks<Job> = Object.fromEntries(
      given.map(([name, hook]) => [name, guarded(queue.name, name, hook, inContext)]),
    );
    const report: Callbacks<Job>["report"] = (error, failure) =>
      inContext(() => reportTo(queue, hooks, trace, error, failure));
    return { inContext, hooks, report, inTrace };
  };
  return inTrace();
}

/** Wraps a user's hook, so that what it throws or rejects with is printed as a warning and does not affect the job. */
function guarded(queueName: string, name: string, hook: Hook, inContext: InContext): Hook {
  const warn = (thrown: unknown): void => warnOf(queueName, `${name} has thrown`, thrown);
  return (...given) => inContext(() => void new Promise((resolve) => resolve(hook(...given))).catch(warn));
}

function reportTo<Job>(
  queue: AnyQueue,
  { onError, onFail }: Hooks<Job>,
  trace: JobTrace | undefined,
  error: unknown,
  failure: JobFailure | undefined,
): void {
  const isLogged = failure !== undefined && logFailure(queue, error, failure, trace);
  if (onError !== undefined) onError(asError(error), failure);
  else if (failure === undefined) warnOf(queue.name, "a worker or a schedule has a problem", error);
  else if (!isLogged && (onFail === undefined || failure.step !== undefined)) {
    const { id, attempt, isDead, step } = failure;
    const what = step === undefined ? "job" : `the step ${JSON.stringify(step)} of job`;
    const problem = `${what} ${JSON.stringify(id)} has failed in attempt ${attempt}${isDead ? " and is dead" : ""}`;
    warnOf(queue.name, problem, error);
  }
}
