/** The fixed windows in which the rate limiters count. Each is a counter that expires. */
import type { ClientNamespace, Counter, CounterState } from "@aspenjs/coordination";
import { counterKeyOf, SPARES_ENDLESS } from "@aspenjs/coordination/internal";
import { limits } from "@aspenjs/kv";
import { keyOf } from "./items.ts";

/** Clamps a library's duration to the lifetimes that Aspen accepts: from 1 ms to ten years. */
export function lifetimeOf(durationMs: number): number {
  return Math.min(limits.leaseTtlMsMax, Math.max(1, durationMs));
}

/** Returns the counter of a rate-limit window. A window that it begins lasts `ttlMs`, by default for ever. */
export function windowOf(keys: ClientNamespace, name: string, ttlMs = Infinity): Counter {
  return keys.counter(keyOf(name), { ttlMs });
}

/** Like `windowOf`, but a window that is open and has no end does not get one. */
export function sparingWindowOf(keys: ClientNamespace, name: string, ttlMs: number): Counter {
  const options = { ttlMs, [SPARES_ENDLESS]: true };
  return keys.counter(keyOf(name), options);
}

/** Returns the key in which a window's counter keeps its count as text, for changes that `Counter` does not offer. */
export function windowKeyOf(name: string): string {
  return counterKeyOf(keyOf(name));
}

/** Returns a window's count and remaining time without writing anything, or `undefined` if no window is open. */
export async function readWindow(keys: ClientNamespace, name: string): Promise<CounterState | undefined> {
  const [value, ttlMs] = await Promise.all([keys.get(windowKeyOf(name)), keys.ttl(windowKeyOf(name))]);
  return value === undefined || ttlMs === undefined ? undefined : { value: Number(value), ttlMs };
}
