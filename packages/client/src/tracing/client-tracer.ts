/**
 * Makes the spans of a client with `tracing`. They begin in the public methods, before calls are ordered and batched, so
 * each has the context of its caller. Aspen's own work uses the store below those methods, and so makes none.
 */
import { SILENT_LOGGER, type Logger, type Random } from "@aspenjs/runtime";
import type { JobTrace, TraceCarrier, TracedCall, Tracer } from "@aspenjs/store-kit/internal";
import { JobSpans, jobSpansIn } from "./job-spans.ts";
import {
  ACTIVE_SPAN,
  CARRIER_ACCESS,
  registeredSdk,
  SPAN_KINDS,
  type Context,
  type Sdk,
  type Span,
} from "./open-telemetry.ts";
import { endMessagingSpan, endSpan, queueAttributes, startSpan, untilSettled, type Guard } from "./spans.ts";

/** The most characters of context that a job stores. Baggage comes from the sender of a request, and can be large. */
const CARRIER_LENGTH_MAX = 1_024;
/** The part of a namespace that a span shows. Inner names, and names with digits, are often the ids of users. */
const FIRST_WORD = /^[a-z][a-z._-]{0,23}(?=[/:])/;
const NO_SDK =
  "tracing is on, but no spans are made until an OpenTelemetry SDK is registered; call register() of its tracer " +
  "provider, or give enableOpenTelemetrySetup: true to Sentry.init";

export class ClientTracer implements Tracer {
  readonly #logger: Logger;
  readonly #clientId: string;
  readonly #warnings = new Set<string>();

  constructor(logger: Logger, random: Random) {
    this.#logger = logger;
    this.#clientId = Array.from(random.bytes(8), (byte) => byte.toString(16).padStart(2, "0")).join("");
  }

  call<Value>({ operation, prefix = "", queue }: TracedCall, call: () => Promise<Value>): Promise<Value> {
    const sdk = this.#sdk();
    const parent = sdk?.context.active();
    if (sdk === undefined || parent?.getValue(ACTIVE_SPAN) === undefined) return call();
    const collection = queue ?? FIRST_WORD.exec(prefix)?.[0];
    const attributes: Record<string, string> = { "db.system.name": "aspen", "db.operation.name": operation };
    if (collection !== undefined) attributes["db.collection.name"] = collection;
    const name = collection === undefined ? operation : `${operation} ${collection}`;
    const span = this.#guard(() => startSpan(sdk, name, { kind: SPAN_KINDS.client, attributes }, parent));
    return span === undefined ? call() : this.#endAfter(span, parent, call);
  }

  send<Value>(queue: string, batchCount: number | undefined, call: () => Promise<Value>): Promise<Value> {
    const sdk = this.#sdk();
    if (sdk === undefined) return call();
    const parent = sdk.context.active();
    const attributes = queueAttributes({ queue, clientId: this.#clientId }, "send");
    if (batchCount !== undefined) attributes["messaging.batch.message_count"] = batchCount;
    const options = { kind: SPAN_KINDS.producer, attributes, root: parent.getValue(ACTIVE_SPAN) === undefined };
    const span = this.#guard(() => startSpan(sdk, `send ${queue}`, options, parent));
    if (span === undefined) return call();
    return this.#endAfter(
      span,
      parent,
      () => sdk.context.with(parent.setValue(ACTIVE_SPAN, span), call),
      endMessagingSpan,
    );
  }

  carrier(): TraceCarrier | undefined {
    const sdk = this.#sdk();
    return this.#guard(() => {
      const carrier: TraceCarrier = {};
      sdk?.propagation?.inject(sdk.context.active(), carrier, CARRIER_ACCESS);
      // The shortest fields are kept, because they contain the trace and span ids.
      let room = CARRIER_LENGTH_MAX;
      const kept = Object.entries(carrier)
        .sort(([, left], [, right]) => left.length - right.length)
        .filter(([name, value]) => (room -= name.length + value.length) >= 0);
      return kept.length === 0 ? undefined : Object.fromEntries(kept);
    });
  }

  job(queue: string, carrier: TraceCarrier | undefined, stopping: AbortSignal): JobTrace | undefined {
    const sdk = this.#sdk();
    return sdk && new JobSpans(sdk, this.#guard, { queue, clientId: this.#clientId }, carrier ?? {}, stopping);
  }

  #endAfter<Value>(span: Span, parent: Context, call: () => Promise<Value>, end = endSpan): Promise<Value> {
    const job = jobSpansIn(parent);
    return job?.endAfter(span, call, end) ?? untilSettled(call, (failure) => this.#guard(() => end(span, failure)));
  }

  /** The SDK is looked up at each use, because the application may register it after it has made the client. */
  #sdk(): Sdk | undefined {
    const sdk = registeredSdk();
    if (sdk === undefined) this.#warnOnce(NO_SDK);
    return sdk;
  }

  readonly #guard: Guard = (run) => {
    try {
      return run();
    } catch (error) {
      this.#warnOnce("the OpenTelemetry SDK has thrown, so spans may be missing", error);
      return undefined;
    }
  };

  #warnOnce(message: string, error?: unknown): void {
    if (this.#warnings.has(message)) return;
    this.#warnings.add(message);
    if (this.#logger === SILENT_LOGGER) globalThis.console.warn(`aspen: ${message}`, error ?? "");
    else this.#logger.log("warn", message, { error });
  }
}
