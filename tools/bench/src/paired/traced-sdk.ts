/** The SDK of the side with tracing. It samples every span and exports none, so the figures leave out an exporter's cost. */
import { NodeTracerProvider } from "@opentelemetry/sdk-trace-node";

const provider = new NodeTracerProvider();
provider.register();

export function inRequest(work: () => Promise<unknown>): Promise<unknown> {
  return provider.getTracer("bench").startActiveSpan("request", (span) => work().finally(() => span.end()));
}
