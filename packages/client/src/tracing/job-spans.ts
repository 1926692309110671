import { AspenError } from "@aspenjs/runtime";
import { isError, outsideContext } from "@aspenjs/runtime/internal";
import type { JobTrace, TraceCarrier } from "@aspenjs/store-kit/internal";
import {
  ACTIVE_SPAN,
  CARRIER_ACCESS,
  FORK_SENTRY_SCOPE,
  SPAN_KINDS,
  type Context,
  type Sdk,
  type Span,
} from "./open-telemetry.ts";
import {
  endMessagingSpan,
  endSpan,
  queueAttributes,
  startSpan,
  untilSettled,
  type Destination,
  type Failure,
  type Guard,
} from "./spans.ts";

const JOB = Symbol("the spans of the running job");

export function jobSpansIn(context: Context): JobSpans | undefined {
  return context.getValue(JOB) as JobSpans | undefined;
}

interface OpenSpan {
  readonly end: typeof endSpan;
  /**
   * Whether the handler was interrupted during the span. The handler may convert an interruption into any error, so no
   * error then counts as a failure.
   */
  isInterrupted: boolean;
}

export class JobSpans implements JobTrace {
  readonly #sdk: Sdk;
  readonly #guard: Guard;
  readonly #destination: Destination;
  readonly #stopping: AbortSignal;
  /**
   * The context of the job's `add`. It inherits nothing from the request, if any, during which the worker was started.
   */
  readonly #parent: Context;
  /** The span that has added the job, if the job has stored one. */
  readonly #creator: Span | undefined;
  readonly #context: Context;
  /** The spans that have not ended, oldest first. */
  readonly #open = new Map<Span, OpenSpan>();
  /** The errors with which the handler was interrupted. */
  readonly #interruptions = new Set<unknown>();
  #run: Span | undefined;

  constructor(sdk: Sdk, guard: Guard, destination: Destination, carrier: TraceCarrier, stopping: AbortSignal) {
    this.#sdk = sdk;
    this.#guard = guard;
    this.#destination = destination;
    this.#stopping = stopping;
    this.#parent = outsideContext(() => {
      const empty = sdk.context.active().deleteValue(ACTIVE_SPAN);
      const stored = guard(() => sdk.propagation?.extract(empty, carrier, CARRIER_ACCESS)) ?? empty;
      // The context is entered once here, so that the handler and the hooks of this job share one copy of Sentry's scope.
      return (
        guard(() => sdk.context.with(stored.setValue(FORK_SENTRY_SCOPE, true), () => sdk.context.active())) ?? stored
      );
    });
    this.#creator = this.#parent.getValue(ACTIVE_SPAN) as Span | undefined;
    this.#context = following(this.#parent.setValue(JOB, this), () => this.#latest);
  }

  get traceId(): string | undefined {
    return this.#latest?.spanContext().traceId;
  }

  /**
   * A job can fail without a run, for example after a crash in its last attempt. Its hooks then run under the span that
   * added the job.
   */
  get #latest(): Span | undefined {
    return this.#run ?? this.#creator;
  }

  startRun(attempt: number): void {
    const [parent, creator] = [this.#parent, this.#creator];
    const attributes = { ...queueAttributes(this.#destination, "process"), "messaging.aspen.job.attempt": attempt };
    const start = (): Span => {
      const links = creator === undefined ? [] : [{ context: creator.spanContext() }];
      const options = { kind: SPAN_KINDS.consumer, attributes, links, root: creator === undefined };
      return startSpan(this.#sdk, `process ${this.#destination.queue}`, options, parent);
    };
    // Sentry takes the tags and the user of a span from the active context, and not from the given one.
    this.#run = this.#guard(() => this.#sdk.context.with(parent, start));
    if (this.#run !== undefined) this.#open.set(this.#run, { end: endMessagingSpan, isInterrupted: false });
  }

  endRun(outcome: string, failure?: Failure): void {
    this.#guard(() => this.#run?.setAttribute("messaging.aspen.job.outcome", outcome));
    for (const span of [...this.#open.keys()].toReversed()) this.#end(span, span === this.#run ? failure : undefined);
  }

  within<Value>(handler: () => Value): Value {
    return this.#sdk.context.with(this.#context, handler);
  }

  beside<Value>(callback: () => Value): Value {
    const span = this.#latest;
    return this.#sdk.context.with(
      span === undefined ? this.#parent : this.#parent.setValue(ACTIVE_SPAN, span),
      callback,
    );
  }

  interrupt(reason: unknown): void {
    this.#interruptions.add(reason);
    for (const open of this.#open.values()) open.isInterrupted = true;
  }

  step<Value>(name: string, call: () => Promise<Value>): Promise<Value> {
    const sdk = this.#sdk;
    const active = sdk.context.active();
    // Some limiters, such as p-queue, call a task in the context of the task before it, which may be another job's.
    const parent = jobSpansIn(active) === this ? active : this.#context;
    const options = { kind: SPAN_KINDS.internal, attributes: { "messaging.aspen.step.name": name } };
    const span = this.#guard(() => startSpan(sdk, `step ${name}`, options, parent));
    if (span === undefined) return call();
    const context = following(parent, () => (this.#open.has(span) ? span : this.#latest));
    return this.endAfter(span, () => sdk.context.with(context, call), endSpan);
  }

  /** Ends the span when the call settles or the run ends, whichever comes first. */
  endAfter<Value>(span: Span, call: () => Promise<Value>, end: typeof endSpan): Promise<Value> {
    const open = { end, isInterrupted: false };
    this.#open.set(span, open);
    return untilSettled(call, (failure) => {
      const hasFailed = failure !== undefined && !open.isInterrupted && !this.#isInterruption(failure.error);
      this.#end(span, hasFailed ? failure : undefined);
    });
  }

  /** Whether the error only passes an interruption on, or says that the client closes together with the worker. */
  #isInterruption(error: unknown): boolean {
    if (this.#stopping.aborted && AspenError.isCode(error, "shutting_down")) return true;
    // The functions of Node.js reject with an `AbortError`, whose cause is the reason of the signal.
    return (
      this.#interruptions.has(error) ||
      (this.#interruptions.size > 0 && isError(error) && this.#interruptions.has(error.cause))
    );
  }

  #end(span: Span, failure: Failure | undefined): void {
    const open = this.#open.get(span);
    this.#open.delete(span);
    this.#guard(() => open?.end(span, failure));
  }
}

/**
 * Returns a context whose active span is looked up at each use. A handler keeps its context across `await sleep(…)`, so
 * with a fixed span, all its later work would be filed under the run that ended at the sleep.
 */
function following(base: Context, current: () => Span | undefined): Context {
  const derive = (key: symbol, next: Context): Context => (key === ACTIVE_SPAN ? next : following(next, current));
  return {
    getValue: (key) => (key === ACTIVE_SPAN ? current() : base.getValue(key)),
    setValue: (key, value) => derive(key, base.setValue(key, value)),
    deleteValue: (key) => derive(key, base.deleteValue(key)),
  };
}
