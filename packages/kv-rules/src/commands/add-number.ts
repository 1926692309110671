// The transaction step `add`, which adds to an integer that a key holds as decimal text.
//
// A "draining" integer falls by 1,000 per millisecond until it is 0. No write is needed for that: the stored number is
// the time, in microseconds of log time, at which the integer reaches 0. The key gets a time to live that ends then.

import { limits, type AddResult, type AddStep } from "@aspenjs/kv";
import { integerOf } from "@aspenjs/kv/internal";
import type { ChangeContext, KeyChanges, Refused } from "./key-changes.ts";

const encoder = new TextEncoder();

export function addNumber(step: AddStep, changes: KeyChanges, context: ChangeContext): AddResult | Refused {
  const { key, amount, min = -Infinity, max = Infinity } = step;
  const entry = changes.keys.get(key);
  const stored = entry === undefined ? 0 : integerOf(entry.value);
  if (stored === undefined) return { kind: "refused", reason: "notAnInteger" };
  const isDraining = step.isDraining === true;
  const origin = isDraining ? Math.floor(context.logTimeMs) * 1_000 : 0;
  const before = isDraining ? Math.max(0, stored - origin) : stored;
  const number = isDraining ? Math.max(0, before + amount) : before + amount;
  if (number < min || number > max) return { kind: "add", isAdded: false, number: before };
  if (!Number.isSafeInteger(origin + number)) return { kind: "refused", reason: "notAnInteger" };
  const lifetime = isDraining ? { ttlMs: drainTimeMs(number) } : { keepLifetime: true };
  const outcome = changes.set(key, encoder.encode(String(origin + number)), lifetime);
  return outcome.kind === "refused" ? outcome : { kind: "add", isAdded: true, number };
}

function drainTimeMs(number: number): number {
  return Math.min(limits.leaseTtlMsMax, Math.max(limits.leaseTtlMsMin, Math.ceil(number / 1_000)));
}
