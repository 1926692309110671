/**
 * Gives each job an isolation scope of its own, in which Sentry keeps the user, the tags and the breadcrumbs. Otherwise
 * the user that one job sets would appear in the errors of all later jobs.
 *
 * All copies of Sentry's SDK in a process share their state through `globalThis.__SENTRY__`. This module reads it as a
 * further copy would, because an import would break the applications that lack the package.
 */
import { outsideContext } from "@aspenjs/runtime/internal";
import type { JobTrace } from "@aspenjs/store-kit/internal";

interface Scope {
  clone(): Scope;
}

/** Sentry's "async context strategy", which `Sentry.init` sets with and without OpenTelemetry. */
interface Strategy {
  getIsolationScope(): Scope;
  withSetIsolationScope<Value>(scope: Scope, run: () => Value): Value;
}

interface SentryGlobal {
  /** The state of each version of the SDK, and in `version` the version that was loaded first. */
  readonly __SENTRY__?: { readonly version?: string } & Readonly<Record<string, { readonly acs?: Strategy }>>;
}

const NO_SPANS: JobTrace = {
  traceId: undefined,
  startRun() {},
  endRun() {},
  within: (handler) => handler(),
  beside: (callback) => callback(),
  interrupt() {},
  step: (_name, call) => call(),
};

/** Returns a trace that runs one job's handler, hooks and log lines in a new scope, or `trace` itself without Sentry. */
export function withSentryScope(trace: JobTrace | undefined): JobTrace | undefined {
  const { __SENTRY__: sentry } = globalThis as SentryGlobal;
  const strategy = sentry?.version === undefined ? undefined : sentry[sentry.version]?.acs;
  if (strategy === undefined) return trace;
  // The scope is a copy of the process's scope, because the worker may have been started by a request or another job.
  const scope = outsideContext(() => strategy.getIsolationScope().clone());
  const inScope = <Value>(run: () => Value): Value => strategy.withSetIsolationScope(scope, run);
  const spans = trace ?? NO_SPANS;
  return {
    get traceId() {
      return spans.traceId;
    },
    startRun: (attempt) => spans.startRun(attempt),
    endRun: (outcome, failure) => spans.endRun(outcome, failure),
    within: (handler) => inScope(() => spans.within(handler)),
    beside: (callback) => inScope(() => spans.beside(callback)),
    interrupt: (reason) => spans.interrupt(reason),
    step: (name, call) => spans.step(name, call),
  };
}
