import { context, propagation, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { CompositePropagator, W3CBaggagePropagator, W3CTraceContextPropagator } from "@opentelemetry/core";
import { TracerProvider, type ReadableSpan, type SpanProcessor } from "@opentelemetry/sdk-trace";

export interface SeenSpan {
  readonly id: string;
  readonly parentId: string | undefined;
  readonly name: string;
  readonly outcome: unknown;
  readonly isEnded: boolean;
}

/** Registers the real SDK, and keeps every span that starts. It exports nothing. */
export function recordSpans(faults: Partial<SpanProcessor> = {}) {
  const spans: ReadableSpan[] = [];
  const idle = { onEnd() {}, async forceFlush() {}, async shutdown() {} };
  const processor: SpanProcessor = { ...idle, onStart: (span) => void spans.push(span), ...faults };
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [processor] }));
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  const propagators = [new W3CTraceContextPropagator(), new W3CBaggagePropagator()];
  propagation.setGlobalPropagator(new CompositePropagator({ propagators }));
  const seen = (): SeenSpan[] =>
    spans.map((span) => ({
      id: span.spanContext().traceId + span.spanContext().spanId,
      parentId: span.parentSpanContext && span.spanContext().traceId + span.parentSpanContext.spanId,
      name: span.name,
      outcome: span.attributes["messaging.aspen.job.outcome"],
      isEnded: span.ended,
    }));
  const disable = (): void => [trace, context, propagation].forEach((api) => api.disable());
  /** The path of the active span. */
  const activePath = (): string | undefined =>
    pathsOf(seen().map((span) => ({ ...span, outcome: undefined, isEnded: true })))[
      spans.indexOf(trace.getActiveSpan() as unknown as ReadableSpan)
    ];
  return { spans, seen, activePath, paths: () => pathsOf(seen()), [Symbol.dispose]: disable };
}

/** Describes each span by the names from its root down. A missing parent and a missing end show in the text. */
export function pathsOf(spans: readonly SeenSpan[]): string[] {
  const pathOf = (span: SeenSpan | undefined): string => {
    if (span === undefined) return "MISSING";
    const own = `${span.name}${typeof span.outcome === "string" ? ` (${span.outcome})` : ""}${span.isEnded ? "" : " OPEN"}`;
    return span.parentId === undefined ? own : `${pathOf(spans.find(({ id }) => id === span.parentId))} > ${own}`;
  };
  return spans.map(pathOf);
}

export function inSpan<Value>(name: string, work: () => Value): Promise<Awaited<Value>> {
  return trace.getTracer("test").startActiveSpan(name, async (span): Promise<Awaited<Value>> => {
    try {
      return await work();
    } finally {
      span.end();
    }
  });
}
