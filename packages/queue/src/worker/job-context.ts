/** Builds the second argument of a handler, which checks the arguments of each call and passes it on to the run. */
import { assertNoSurplus, durationUntil } from "@aspenjs/kv/internal";
import { ATTEMPTS_DEFAULT, type StepFunction, type StepWork } from "@aspenjs/steps/internal";
import { assertFunction, assertOptions, type Context, wholeMs } from "@aspenjs/store-kit/internal/primitives";
import type { RetryOptions } from "../job-options.ts";
import { type AnyQueue, retryOf } from "../queue-parts.ts";
import type { JobContext } from "../queue.ts";
import type { ClaimedJob } from "./claimed-job.ts";

const TIMEOUT_MS_MAX = 2 ** 31 - 1;

export type CheckedStep = StepFunction & Pick<StepWork, "retry">;

type StepArguments = [name: string, run: StepFunction["run"], options?: RetryOptions & { readonly timeoutMs?: number }];

/** The run calls `check` itself, so that a wrong argument rejects the promise like any other failure. */
interface Run extends Pick<JobContext, "tx" | "progress" | "fail"> {
  readonly currentSignal: AbortSignal;
  step(name: string, check: () => CheckedStep): Promise<unknown>;
  sleep(name: string, check: () => number): Promise<unknown>;
  snooze(delayMs: number): never;
}

export function jobContextOf(
  run: Run,
  { context, defaults }: AnyQueue,
  { publicId, number, isLast, job }: ClaimedJob,
): JobContext {
  const step = (...given: StepArguments) => run.step(given[0], () => checkStep(given, { ...defaults, ...job.header }));
  return {
    id: publicId,
    attempt: number,
    isLastAttempt: isLast,
    addedAtMs: job.header.addedAt ?? job.header.at,
    group: job.header.group,
    scheduledAtMs: job.header.scheduledAt,
    step: step as JobContext["step"],
    progress: (...given) => {
      assertNoSurplus<JobContext["progress"]>("progress", 1, given);
      return run.progress(given[0]);
    },
    sleep: (...given) =>
      run.sleep(given[0], () => {
        assertNoSurplus<JobContext["sleep"]>("sleep", 2, given);
        return delayOf(context, "sleep", given[1]);
      }) as Promise<void>,
    snooze: (...given) => {
      assertNoSurplus<JobContext["snooze"]>("snooze", 1, given);
      return run.snooze(delayOf(context, "snooze", given[0]));
    },
    fail: (...given) => {
      assertNoSurplus<JobContext["fail"]>("fail", 1, given);
      return run.fail(given[0]);
    },
    get signal() {
      return run.currentSignal;
    },
    get tx() {
      return run.tx;
    },
  };
}

function checkStep(given: StepArguments, defaults: RetryOptions): CheckedStep {
  const [, run, options] = given;
  assertNoSurplus<JobContext["step"]>("step", 3, given);
  assertFunction("the second argument of step(name, run)", run);
  assertOptions(options, ["attempts", "backoff", "timeoutMs"]);
  if (!options) return { run, timeoutMs: undefined, retry: undefined };
  const { attempts = ATTEMPTS_DEFAULT, backoff } = { ...defaults, ...retryOf(options) };
  const timeoutMs =
    options.timeoutMs === undefined ? undefined : wholeMs("timeoutMs", options.timeoutMs, 1, TIMEOUT_MS_MAX);
  return { run, timeoutMs, retry: { attempts, backoff } };
}

function delayOf({ clock }: Context, call: string, until: number | Date): number {
  const delayMs = typeof until === "object" ? durationUntil("the date", until, clock.wallMs()) : until;
  return wholeMs(`the time of ${call}, unless it is a Date,`, delayMs);
}
