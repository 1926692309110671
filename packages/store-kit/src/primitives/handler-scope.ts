/**
 * Lets a call of the client find the job handler that has made the call. A sleeping job may leave its worker only if
 * its handler waits for nothing but sleeps and holds no lock. So the worker must track the results that a handler
 * awaits, and the locks that the handler holds.
 */
import type { AspenError } from "@aspenjs/runtime";
import { createContextVariable, type ContextVariable } from "@aspenjs/runtime/internal";

/** A call of `queue.result`. */
export interface ResultRequest {
  /** Identifies the queue and the job. */
  readonly name: string;
  /**
   * Waits for the result, until this signal or the caller's own aborts.
   * @param onPending is called whenever the job is found not to have ended
   */
  wait(signal?: AbortSignal, onPending?: () => void): Promise<unknown>;
  /** Returns when the job has ended, in milliseconds since 1970, or `undefined` if it has not. */
  endedAtMs(): Promise<number | undefined>;
}

/** The handle of a lock, or of permits of a semaphore, that a job handler has acquired. */
export interface HandlerLock {
  onReleased: (() => void) | undefined;
  /** Marks the lock as lost, and aborts the signal of its handle. */
  lose(reason: AspenError): void;
  release(): Promise<void>;
}

export interface RunningHandler {
  /** Aborts when the attempt is over. */
  readonly signal: AbortSignal;
  result(request: ResultRequest): Promise<unknown>;
  /**
   * Keeps the job in its worker until the lock is released. A later run of the job would otherwise wait for its own
   * lock.
   */
  trackLock(acquiring: Promise<HandlerLock | undefined>): void;
  /** Aborts if the attempt ends during a sleep. The handler then never continues, and the worker releases its locks. */
  readonly dropped: AbortSignal;
}

export interface HandlerScope {
  /**
   * Refers to the handler until the handler has ended. Sockets and timers that a handler creates keep its scope alive,
   * so the reference is weak while the handler is suspended.
   */
  readonly link: { handler: { deref(): RunningHandler | undefined } | undefined };
  /** The step whose function is running, if there is one. */
  readonly step?: object;
  /** The call of `transact` whose function is running, if there is one, with the first key or prefix that it has read. */
  readonly transaction?: { readonly firstRead: string | undefined };
}

export const HANDLER_SCOPE: ContextVariable<HandlerScope> = /* @__PURE__ */ createContextVariable();

export function currentHandler(): RunningHandler | undefined {
  return HANDLER_SCOPE.getStore()?.link.handler?.deref();
}

/** Registers a lock that is being acquired with the current job handler, if there is one. */
export function trackInHandler<Held extends HandlerLock | undefined>(acquiring: Promise<Held>): Promise<Held> {
  currentHandler()?.trackLock(acquiring);
  return acquiring;
}
