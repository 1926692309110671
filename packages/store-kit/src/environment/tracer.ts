/** What views, primitives and workers need of a client that makes spans. No method fails because of the tracing SDK. */

/** The fields that carry a trace to another process, such as `traceparent`. */
export type TraceCarrier = Readonly<Record<string, string>>;

/** Describes a call. It has no place for keys or values, because they may be secret. */
export interface TracedCall {
  readonly operation: string;
  /** The key prefix of the call's namespace. The span shows at most its first word. */
  readonly prefix?: string | undefined;
  readonly queue?: string | undefined;
}

export interface Tracer {
  /**
   * Runs `call`, and records it as a child of the caller's active span. Without an active span, it records nothing. The
   * new span does not become the active one, so spans that the application's callbacks make are children of the
   * caller's.
   */
  call<Value>(what: TracedCall, call: () => Promise<Value>): Promise<Value>;
  /** Makes a call that adds jobs in an active span, so that `carrier` names that span. */
  send<Value>(queue: string, batchCount: number | undefined, call: () => Promise<Value>): Promise<Value>;
  /** Returns the active context in the form that is stored with a job. */
  carrier(): TraceCarrier | undefined;
  /**
   * Returns `undefined` while the application has no SDK. @param stopping aborts when the job's worker begins to close
   */
  job(queue: string, carrier: TraceCarrier | undefined, stopping: AbortSignal): JobTrace | undefined;
}

/** The spans of a job in one worker. A handler that sleeps in memory has several runs, one after the other. */
export interface JobTrace {
  readonly traceId: string | undefined;
  startRun(attempt: number): void;
  /** Also ends the spans of the run's unfinished steps and calls, because their promises may never settle. */
  endRun(outcome: string, failure?: { readonly error: unknown }): void;
  /** Calls the handler in a context whose active span is always that of the latest run. */
  within<Value>(handler: () => Value): Value;
  /** Calls a hook, a logger or a listener under the span of the latest run. Its spans may outlast that run. */
  beside<Value>(callback: () => Value): Value;
  /**
   * Notes that the handler is being stopped with this error although it has not failed, as by a snooze or a cancel. The
   * steps and calls that this ends do not count as failed.
   */
  interrupt(reason: unknown): void;
  step<Value>(name: string, call: () => Promise<Value>): Promise<Value>;
}
