import { AspenError } from "@aspenjs/runtime";

const POLL_MS = 20;
/** The pause between two polls of a node. It is longer than `POLL_MS`, because each poll makes work for the node. */
const ASK_MS = 200;

/** Returns the value of the promise. After `ms`, it throws an error that names what was awaited. */
export async function within<Value>(ms: number, what: string, promise: Promise<Value>): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const patience = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`${what}: not within ${ms} ms`)), ms);
  });
  try {
    return await Promise.race([promise, patience]);
  } finally {
    clearTimeout(timer);
  }
}

/** Polls until the condition is true, and throws after `ms`. Use it for a condition that no event announces. */
export async function eventually(ms: number, what: string, isTrue: () => boolean): Promise<void> {
  const endMs = performance.now() + ms;
  while (!isTrue()) {
    if (performance.now() > endMs) throw new Error(`${what}: not within ${ms} ms`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** Repeats the call while it fails with a retryable `conflict`, as it does while another change is still under way. */
export async function onceReady<Value>(ms: number, call: () => Promise<Value>): Promise<Value> {
  const endMs = performance.now() + ms;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      const isForNow = AspenError.isCode(error, "conflict") && error.retryable;
      if (!isForNow || performance.now() > endMs) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/**
 * Polls until `look` returns true, and returns the milliseconds that this took. A rejection of `look` counts as false.
 */
export async function timeUntil(msMax: number, what: string, look: () => Promise<boolean>): Promise<number> {
  const startMs = performance.now();
  while (!(await look().catch(() => false))) {
    if (performance.now() - startMs > msMax) throw new Error(`${what}: not within ${msMax} ms`);
    await new Promise((resolve) => setTimeout(resolve, ASK_MS));
  }
  return Math.round(performance.now() - startMs);
}
