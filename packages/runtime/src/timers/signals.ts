import { abandonedError } from "../errors/aspen-error.ts";

/**
 * The callbacks of each signal. They share one listener, because adding a listener takes time in proportion to their
 * number, and Node.js warns about many.
 */
const CALLBACKS = /* @__PURE__ */ new WeakMap<
  AbortSignal,
  { readonly all: Set<() => void>; readonly listener: () => void }
>();

/** Calls back when the signal aborts, or now if it has. @returns a function that removes the callback */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal?.aborted === true) callback();
  if (!signal || signal.aborted) return () => undefined;
  let callbacks = CALLBACKS.get(signal);
  if (callbacks === undefined) {
    const all = new Set<() => void>();
    callbacks = { all, listener: () => all.forEach((each) => each()) };
    CALLBACKS.set(signal, callbacks);
    signal.addEventListener("abort", callbacks.listener, { once: true });
  }
  const { all, listener } = callbacks;
  const registered = (): void => callback();
  all.add(registered);
  return () => {
    if (!all.delete(registered) || all.size > 0) return;
    CALLBACKS.delete(signal);
    signal.removeEventListener("abort", listener);
  };
}

/** @throws AspenError if the signal has aborted */
export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw abandonedError(signal);
}

/** Settles as the promise does, or rejects when the signal aborts first. The work behind the promise goes on. */
export function unlessAborted<Value>(promise: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  if (!signal) return promise;
  return new Promise((resolve, reject) => {
    const remove = onAbort(signal, () => reject(abandonedError(signal)));
    promise.finally(remove).then(resolve, reject);
  });
}
