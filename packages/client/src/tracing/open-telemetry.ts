/**
 * Finds the application's OpenTelemetry SDK. All copies of `@opentelemetry/api` 1.x in a process share the SDK through
 * a registered symbol on `globalThis`, and name the active span by another one. This module reads both as a further
 * copy would. An import of the package would break the bundles of applications that lack it, and a dynamic import would
 * come too late for the first call of a lazy client.
 */
import type { TraceCarrier } from "@aspenjs/store-kit/internal";

const REGISTRY = Symbol.for("opentelemetry.js.api.1");
export const ACTIVE_SPAN: symbol = Symbol.for("OpenTelemetry Context Key SPAN");
/**
 * Sentry keeps the user, tags and breadcrumbs in an isolation scope, which is part of the context. When its context manager
 * enters a context with this key, it makes a copy of that scope. Other SDKs ignore the key.
 */
export const FORK_SENTRY_SCOPE: symbol = Symbol.for("sentry_fork_isolation_scope");

export const SPAN_KINDS = { internal: 0, client: 2, producer: 3, consumer: 4 } as const;
export const STATUS_ERROR = 2;

export interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
  deleteValue(key: symbol): Context;
}

interface SpanContext {
  readonly traceId: string;
}

export interface Span {
  spanContext(): SpanContext;
  addEvent(name: string, attributes: Record<string, string>): unknown;
  setAttribute(name: string, value: string): unknown;
  setStatus(status: { readonly code: number }): unknown;
  end(): void;
}

export interface SpanOptions {
  readonly kind: number;
  readonly attributes: Record<string, string | number>;
  readonly root?: boolean;
  readonly links?: readonly { readonly context: SpanContext }[];
}

interface CarrierAccess {
  get(carrier: TraceCarrier, name: string): string | undefined;
  keys(carrier: TraceCarrier): string[];
  set(carrier: Record<string, string>, name: string, value: string): void;
}

export const CARRIER_ACCESS: CarrierAccess = {
  get: (carrier, name) => carrier[name],
  keys: (carrier) => Object.keys(carrier),
  set: (carrier, name, value) => void (carrier[name] = value),
};

export interface Sdk {
  readonly trace: {
    getTracer(name: string, version: string): { startSpan(name: string, options: SpanOptions, parent: Context): Span };
  };
  readonly context: { active(): Context; with<Value>(context: Context, run: () => Value): Value };
  readonly propagation?: {
    inject(context: Context, carrier: TraceCarrier, access: CarrierAccess): void;
    extract(context: Context, carrier: TraceCarrier, access: CarrierAccess): Context;
  };
}

/** Returns a copy, because an SDK that is disabled removes its parts from the registry while jobs may still run. */
export function registeredSdk(): Sdk | undefined {
  const registry = (globalThis as { readonly [REGISTRY]?: Partial<Sdk> })[REGISTRY];
  return registry?.trace && registry.context && ({ ...registry } as Sdk);
}
