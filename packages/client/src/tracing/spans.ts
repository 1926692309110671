import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { STATUS_ERROR, type Context, type Sdk, type Span, type SpanOptions } from "./open-telemetry.ts";
import { SCOPE_VERSION } from "./scope-version.ts";

export interface Failure {
  readonly error: unknown;
}

/** Runs code of the SDK. If that throws, as a span processor may, it reports the error and returns `undefined`. */
export type Guard = <Value>(run: () => Value) => Value | undefined;

export function startSpan(sdk: Sdk, name: string, options: SpanOptions, parent: Context): Span {
  return sdk.trace.getTracer("aspen", SCOPE_VERSION).startSpan(name, options, parent);
}

/** A failure leaves only its code or class in the span, because messages and stacks quote keys and values. */
export function endSpan(span: Span, failure?: Failure): void {
  if (failure !== undefined) {
    const { error } = failure;
    span.setAttribute("error.type", error instanceof AspenError ? error.code : classNameOf(error));
    span.setStatus({ code: STATUS_ERROR });
  }
  span.end();
}

/** Ends a `send` or `process` span. The conventions ask these for the exception, of which only the class may be shown. */
export function endMessagingSpan(span: Span, failure?: Failure): void {
  if (failure !== undefined) span.addEvent("exception", { "exception.type": classNameOf(failure.error) });
  endSpan(span, failure);
}

function classNameOf(error: unknown): string {
  return (isError(error) && error.constructor.name) || "_OTHER";
}

/** A queue, as one client sees it. */
export interface Destination {
  readonly queue: string;
  readonly clientId: string;
}

export function queueAttributes(
  { queue, clientId }: Destination,
  operation: "send" | "process",
): SpanOptions["attributes"] {
  return {
    "messaging.system": "aspen",
    "messaging.client.id": clientId,
    "messaging.destination.name": queue,
    "messaging.operation.name": operation,
    "messaging.operation.type": operation,
  };
}

/** Calls `end` when the call has settled. It returns a new promise, so that an unhandled rejection is still reported. */
export function untilSettled<Value>(call: () => Promise<Value>, end: (failure?: Failure) => void): Promise<Value> {
  const fail = (error: unknown): never => {
    end({ error });
    throw error;
  };
  let called: Promise<Value> & Partial<AsyncIterable<unknown>>;
  try {
    called = call();
  } catch (error) {
    return fail(error);
  }
  const result = called.then((value) => {
    end();
    return value;
  }, fail);
  if (called[Symbol.asyncIterator] === undefined) return result;
  // The promises of `scan`, `watch` and `subscribe` are also used in `for await`. The loop then reports the failure.
  const iterate = (): unknown => {
    result.catch(() => {});
    return called[Symbol.asyncIterator]?.();
  };
  return Object.assign(result, { [Symbol.asyncIterator]: iterate });
}
