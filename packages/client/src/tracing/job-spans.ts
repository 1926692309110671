import type { JobTrace, TraceCarrier } from "@aspenjs/api/internal";
import { outsideContext } from "@aspenjs/runtime/internal";
import { ACTIVE_SPAN, CARRIER_ACCESS, SPAN_KINDS, type Context, type Sdk, type Span } from "./open-telemetry.ts";
import { endSpan, queueAttributes, startSpan, untilSettled, type Failure, type Guard } from "./spans.ts";

const JOB = Symbol("the spans of the running job");

export function jobSpansIn(context: Context): JobSpans | undefined {
  return context.getValue(JOB) as JobSpans | undefined;
}

export class JobSpans implements JobTrace {
  readonly #sdk: Sdk;
  readonly #guard: Guard;
  readonly #queue: string;
  /** The context of the job's `add`. It has nothing of a request in which the worker may have been started. */
  readonly #parent: Context;
  readonly #context: Context;
  /** The spans that have not ended, oldest first. */
  readonly #open = new Set<Span>();
  #run: Span | undefined;

  constructor(sdk: Sdk, guard: Guard, queue: string, carrier: TraceCarrier) {
    this.#sdk = sdk;
    this.#guard = guard;
    this.#queue = queue;
    this.#parent = outsideContext(() => {
      const empty = sdk.context.active().deleteValue(ACTIVE_SPAN);
      return guard(() => sdk.propagation?.extract(empty, carrier, CARRIER_ACCESS)) ?? empty;
    });
    this.#context = following(this.#parent.setValue(JOB, this), () => this.#run);
  }

  get traceId(): string | undefined {
    return this.#run?.spanContext().traceId;
  }

  startRun(attempt: number): void {
    const parent = this.#parent;
    const attributes = { ...queueAttributes(this.#queue, "process"), "aspen.job.attempt": attempt };
    const options = { kind: SPAN_KINDS.consumer, attributes, root: parent.getValue(ACTIVE_SPAN) === undefined };
    const start = (): Span => startSpan(this.#sdk, `process ${this.#queue}`, options, parent);
    // Sentry takes the tags and the user of a span from the active context, and not from the given one.
    this.#run = this.#guard(() => this.#sdk.context.with(parent, start));
    if (this.#run !== undefined) this.#open.add(this.#run);
  }

  endRun(outcome: string, failure?: Failure): void {
    this.#guard(() => this.#run?.setAttribute("aspen.job.outcome", outcome));
    for (const span of [...this.#open].toReversed()) this.#end(span, span === this.#run ? failure : undefined);
  }

  within<Value>(handler: () => Value): Value {
    return this.#sdk.context.with(this.#context, handler);
  }

  step<Value>(name: string, call: () => Promise<Value>): Promise<Value> {
    const sdk = this.#sdk;
    const active = sdk.context.active();
    // Some limiters, such as p-queue, call a task in the context of the task before it, which may be another job's.
    const parent = jobSpansIn(active) === this ? active : this.#context;
    const options = { kind: SPAN_KINDS.internal, attributes: { "aspen.step.name": name } };
    const span = this.#guard(() => startSpan(sdk, `step ${name}`, options, parent));
    if (span === undefined) return call();
    const context = following(parent, () => (this.#open.has(span) ? span : this.#run));
    return this.endAfter(span, () => sdk.context.with(context, call));
  }

  /** Ends the span when the call settles or the run ends, whichever comes first. */
  endAfter<Value>(span: Span, call: () => Promise<Value>): Promise<Value> {
    this.#open.add(span);
    return untilSettled(call, (failure) => this.#end(span, failure));
  }

  #end(span: Span, failure: Failure | undefined): void {
    if (this.#open.delete(span)) this.#guard(() => endSpan(span, failure));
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
