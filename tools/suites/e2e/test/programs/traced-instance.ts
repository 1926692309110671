/** An instance of a web service with the tracing SDK that its argument names. No span leaves the process. */
import { once } from "node:events";
import type * as Http from "node:http";
import { createRequire } from "node:module";
import { open } from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";
import { inSpan, recordSpans, type SeenSpan } from "../tracing/recorder.ts";

async function startOpenTelemetry(): Promise<() => Promise<SeenSpan[]>> {
  const { seen } = recordSpans();
  new (await import("@opentelemetry/instrumentation-http")).HttpInstrumentation().enable();
  return async () => seen();
}

interface SentrySpan {
  readonly trace_id: string;
  readonly span_id: string;
  readonly parent_span_id?: string;
  readonly name: string;
  readonly attributes: Record<string, { readonly value: unknown }>;
}

/** A span counts as ended only when it has reached the transport. */
async function startSentry(): Promise<() => Promise<SeenSpan[]>> {
  const sentry = await import("@sentry/node");
  const spans = new Map<string, SeenSpan>();
  const receive = ({ trace_id: traceId, span_id: spanId, parent_span_id: parent, name, attributes }: SentrySpan) => {
    const outcome = attributes["messaging.aspen.job.outcome"]?.value;
    spans.set(spanId, { id: traceId + spanId, parentId: parent && traceId + parent, name, outcome, isEnded: true });
  };
  const client = sentry.init({
    dsn: "http://key@127.0.0.1/1",
    tracesSampleRate: 1,
    enableOpenTelemetrySetup: true,
    transport: () => ({
      async send([, items]) {
        for (const [{ type }, body] of items) {
          if (type === "span") (body as { items: SentrySpan[] }).items.forEach(receive);
        }
        return {};
      },
      flush: async () => true,
    }),
  });
  client?.on("spanStart", (span) => {
    const id = span.spanContext().spanId;
    spans.set(id, { id, parentId: undefined, name: "unsent", outcome: undefined, isEnded: false });
  });
  return async () => {
    await sentry.flush();
    return [...spans.values()];
  };
}

const spans = await (process.argv[2] === "Sentry" ? startSentry() : startOpenTelemetry());
let aspen: Awaited<ReturnType<typeof open>>;

const functions = {
  spans,
  async open(options: Parameters<typeof open>[0]): Promise<void> {
    aspen = await open({ ...options, tracing: true });
  },
  async serve(port: number): Promise<void> {
    // The instrumentation of OpenTelemetry patches the module when it is required.
    const http = createRequire(import.meta.url)("node:http") as typeof Http;
    const server = http.createServer((_request, response) => {
      void aspen
        .queue("orders")
        .add("book", { backoff: { delayMs: 1 } })
        .then(({ id }) => response.end(id));
    });
    await once(server.listen(port, "127.0.0.1"), "listening");
  },
  /** Runs one job. The worker keeps the handler in memory during the first sleep, and replays it after the second. */
  async work(id: string): Promise<void> {
    const queue = aspen.queue("orders");
    const sleeps = ["short", "long"];
    const wake = () => queue.wake(id, { sleep: sleeps.shift() ?? false });
    const worker = queue.work(
      async (_job, { attempt, step, sleep }) => {
        await step("charge", () => aspen.put("charged", "yes"));
        if (attempt === 1) throw new Error("the warehouse is closed");
        await sleep("short", 55_000);
        await step("pack", () => inSpan("own", () => 1));
        await sleep("long", 86_400_000);
        await step("ship", () => aspen.get("charged"));
      },
      { ttlMs: 120_000, onFail() {}, onEnd: (_info, outcome) => void (outcome === "suspended" && wake()) },
    );
    await queue.untilEmpty();
    await worker.close();
  },
};

export type TracedInstance = typeof functions;
offer(functions);
