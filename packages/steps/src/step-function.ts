/** Calls the function of a step once, within its time limit. */
import { AspenError } from "@aspenjs/runtime";
import { onAbort } from "@aspenjs/runtime/internal";
import { type Context, HANDLER_SCOPE, type HandlerScope } from "@aspenjs/store-kit/internal/primitives";
import type { Call } from "./core/open-calls.ts";

/** One attempt of a step. */
export interface StepAttempt {
  readonly call: Call;
  /** Aborts when this attempt or that of the job is over. It exists only in a step with a time limit, or inside one. */
  signal: AbortSignal | undefined;
  /** Whether the function has called `fail`. */
  hasFailed: boolean;
  isTimedOut?: true;
}

export interface StepFunction {
  readonly run: (context?: { readonly signal: AbortSignal }) => unknown;
  readonly timeoutMs: number | undefined;
}

/**
 * Returns the attempt of the step from whose function this is called, if that belongs to the run with this link. Some
 * limiters, such as p-queue, call a task in the asynchronous context of the task before it, which may be another job's.
 */
export function currentStep(link: HandlerScope["link"]): StepAttempt | undefined {
  const scope = HANDLER_SCOPE.getStore();
  return scope?.link === link ? (scope.step as StepAttempt | undefined) : undefined;
}

export function callStepFunction(
  { run, timeoutMs }: StepFunction,
  step: StepAttempt,
  { clock, link, signal }: Pick<Context, "clock"> & Pick<HandlerScope, "link"> & { readonly signal: AbortSignal },
): unknown {
  // Without a time limit the function gets no argument, because `step("send", send)` may rely on a default value.
  if (timeoutMs === undefined) return HANDLER_SCOPE.run({ link, step }, run);
  const { name } = step.call;
  const outer = step.signal ?? signal;
  const controller = new AbortController();
  const removeListener = onAbort(outer, () => controller.abort(outer.reason));
  const expiry = Promise.withResolvers<never>();
  const cancelTimer = clock.setTimer(timeoutMs, () => {
    const error = new AspenError("timeout", `the step "${name}" took longer than ${timeoutMs} ms`, {
      details: { step: name },
    });
    step.isTimedOut = true;
    expiry.reject(error);
    controller.abort(error);
  });
  step.signal = controller.signal;
  const running = new Promise((resolve) =>
    resolve(HANDLER_SCOPE.run({ link, step }, () => run({ signal: controller.signal }))),
  );
  return Promise.race([expiry.promise, running]).finally(() => {
    cancelTimer();
    removeListener();
  });
}
