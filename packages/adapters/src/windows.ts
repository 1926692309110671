/** The fixed windows in which the rate limiters count. Each is a counter that expires. */
import { limits } from "@aspenjs/api";
import type { ClientNamespace, Counter, CounterState } from "@aspenjs/coordination";
import { counterKeyOf } from "@aspenjs/coordination/internal";
import { keyOf } from "./items.ts";

/** Libraries take any duration, while a lifetime is more than nothing and at most ten years. */
export function lifetimeOf(durationMs: number): number {
  return Math.min(limits.leaseTtlMsMax, Math.max(1, durationMs));
}

/** @param ttlMs the length of a window that this counter begins. Default: it never ends. */
export function windowOf(keys: ClientNamespace, name: string, ttlMs = Infinity): Counter {
  return keys.counter(keyOf(name), { ttlMs });
}

/** The key that holds the count as text, for the changes that a counter does not offer. */
export function windowKeyOf(name: string): string {
  return counterKeyOf(keyOf(name));
}

/** Only reads. @returns `undefined` if no window is open */
export async function readWindow(keys: ClientNamespace, name: string): Promise<CounterState | undefined> {
  const { entry } = await keys.get({ key: windowKeyOf(name) });
  if (entry === undefined) return undefined;
  const value = Number(Buffer.from(entry.value).toString());
  if (entry.leaseId === undefined) return { value, ttlMs: Infinity };
  const { lease } = await keys.getLease({ leaseId: entry.leaseId });
  if (lease !== undefined) return { value, ttlMs: lease.remainingMs };
  // Between the two reads, the window has ended or has got another lifetime, as for a block.
  const ttlMs = await windowOf(keys, name).ttl();
  return ttlMs === undefined ? undefined : { value, ttlMs };
}
