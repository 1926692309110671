/** The fixed windows in which the rate limiters count. Each is a counter that expires. */
import { limits } from "@aspenjs/api";
import type { ClientNamespace, Counter, CounterState } from "@aspenjs/coordination";
import { counterKeyOf } from "@aspenjs/coordination/internal";
import { keyOf } from "./items.ts";

/** Clamps a library's duration to the lifetimes that Aspen accepts: from 1 ms to ten years. */
export function lifetimeOf(durationMs: number): number {
  return Math.min(limits.leaseTtlMsMax, Math.max(1, durationMs));
}

/** Returns the counter of a rate-limit window. A window that it begins lasts `ttlMs`, by default for ever. */
export function windowOf(keys: ClientNamespace, name: string, ttlMs = Infinity): Counter {
  return keys.counter(keyOf(name), { ttlMs });
}

/** Returns the key in which a window's counter keeps its count as text, for changes that `Counter` does not offer. */
export function windowKeyOf(name: string): string {
  return counterKeyOf(keyOf(name));
}

/** Returns a window's count and remaining time without writing anything, or `undefined` if no window is open. */
export async function readWindow(keys: ClientNamespace, name: string): Promise<CounterState | undefined> {
  const { entry } = await keys.get({ key: windowKeyOf(name) });
  if (entry === undefined) return undefined;
  const value = Number(Buffer.from(entry.value).toString());
  if (entry.leaseId === undefined) return { value, ttlMs: Infinity };
  const { lease } = await keys.getLease({ leaseId: entry.leaseId });
  if (lease !== undefined) return { value, ttlMs: lease.remainingMs };
  // The lease is gone: between the two reads the window has ended, or got a new lifetime, as when a key is blocked.
  const ttlMs = await windowOf(keys, name).ttl();
  return ttlMs === undefined ? undefined : { value, ttlMs };
}
