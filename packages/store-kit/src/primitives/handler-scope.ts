/**
 * Lets a call of the client find the job handler that has made it. A job may leave its worker only while it waits for
 * nothing but sleeps, so the worker must know of the results that a handler awaits, and of the locks that it holds.
 */
import type { AspenError } from "@aspenjs/runtime";
import { createContextVariable, type ContextVariable } from "@aspenjs/runtime/internal";

/** A call of `queue.result`. */
export interface ResultRequest {
  /** Identifies the queue and the job. */
  readonly name: string;
  /** Waits for the result, until this signal or the caller's own aborts. */
  wait(signal?: AbortSignal): Promise<unknown>;
  /** Returns when the job has ended, in milliseconds since 1970, or `undefined` if it has not. */
  endedAtMs(): Promise<number | undefined>;
}

/** A lock, or permits of a semaphore. */
export interface HandlerLock {
  onReleased: (() => void) | undefined;
  /** Aborts the signal of the hold. */
  lose(reason: AspenError): void;
  release(): Promise<void>;
}

export interface RunningHandler {
  /** Aborts when the attempt is over. */
  readonly signal: AbortSignal;
  result(request: ResultRequest): Promise<unknown>;
  /** Keeps the job in its worker until the hold is released. A later run would otherwise wait for its own lock. */
  noteHold(acquiring: Promise<HandlerLock | undefined>): void;
  /** Aborts if the attempt ends during a sleep. The handler then never goes on, and its holds are released for it. */
  readonly dropped: AbortSignal;
}

export interface HandlerScope {
  /**
   * Leads to the handler until it has ended. Sockets and timers that a handler creates keep its scope for life, so the
   * link is weak while the handler is suspended.
   */
  readonly link: { handler: { deref(): RunningHandler | undefined } | undefined };
  /** The step whose function is running, if there is one. */
  readonly step?: object;
}

export const HANDLER_SCOPE: ContextVariable<HandlerScope> = /* @__PURE__ */ createContextVariable();

export function currentHandler(): RunningHandler | undefined {
  return HANDLER_SCOPE.getStore()?.link.handler?.deref();
}

/** Tells the current job handler, if there is one, that it is about to get a hold. */
export function trackInHandler<Held extends HandlerLock | undefined>(acquiring: Promise<Held>): Promise<Held> {
  currentHandler()?.noteHold(acquiring);
  return acquiring;
}
