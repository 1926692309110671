import type { DefaultNodeOptions } from "@aspenjs/cluster/default";
import { SpanStatusCode, trace } from "@opentelemetry/api";

/**
 * Returns a function that wraps each step of a write in an OpenTelemetry span. The node calls it in the context of the
 * parent step. Without an OpenTelemetry SDK in this process, no spans are recorded.
 */
export function createStepTracer(): NonNullable<DefaultNodeOptions["traceStep"]> {
  const tracer = trace.getTracer("aspen-node");
  return ({ name, attributes }, work) => {
    const named = Object.entries(attributes).map(([key, value]) => [`aspen.${key}`, value] as const);
    return tracer.startActiveSpan(`aspen.${name}`, { attributes: Object.fromEntries(named) }, async (span) => {
      try {
        return await work();
      } catch (error) {
        span.setStatus({ code: SpanStatusCode.ERROR, message: error instanceof Error ? error.message : String(error) });
        throw error;
      } finally {
        span.end();
      }
    });
  };
}
