/** The tables of the primitives' public methods. `coordination.ts` applies them, which also checks them against the types. */
import { assertNoSurplus } from "@aspenjs/kv/internal";
import { sync, timed, passThrough, type Method } from "@aspenjs/store-kit/internal";
import { LockHandle } from "./locks/lock-handle.ts";

/** Makes the span of a call that resolves with a lock handle, and gives the handle's `release` a span too. */
const acquiringSpan: NonNullable<Method["span"]> = (tracer, what, call) =>
  tracer.call(what, call).then((handle) => {
    if (handle instanceof LockHandle) handle.traceRelease(tracer, what.prefix);
    return handle;
  });

/** Rejects `counter("a", 10)`. A number after the name is allowed only as the index that `Array.map` passes. */
function checkCounter(this: unknown, ...given: unknown[]): void {
  if (typeof given[1] !== "number") return;
  assertNoSurplus<(name: string) => unknown>("counter without options", 1, given, this);
}

export const PRIMITIVES_METHODS = {
  lock: { ...timed(2), span: acquiringSpan },
  tryLock: { ...timed(2), span: acquiringSpan },
  withLock: timed(3, { optionsIndex: 1 }),
  inspectLock: timed(2),
  transact: passThrough(2),
  semaphore: sync(2),
  election: sync(1),
  barrier: sync(2),
  service: sync(1),
  partitions: sync(2),
  counter: { ...sync(2), check: checkCounter },
  sequence: sync(2),
  rateLimit: sync(2),
  topic: sync(2),
  queue: sync(2),
};

export const SEMAPHORE_METHODS = {
  acquire: { ...timed(1), span: acquiringSpan },
  tryAcquire: { ...timed(1), span: acquiringSpan },
  setLimit: timed(2),
  claimants: timed(1),
};

export const ELECTION_METHODS = {
  // A span would last as long as the leadership.
  lead: { ...passThrough(3), span: false as const },
  campaign: timed(2),
  leader: timed(1),
  observe: sync(1),
};

export const COUNTER_METHODS = {
  add: timed(2),
  addWithTtl: timed(2),
  get: timed(1),
  // The `ttl` of the store, which it calls, makes the span.
  ttl: { ...passThrough(1), span: false as const },
  reset: timed(1),
};

export const BARRIER_METHODS = { arrive: timed(1) };
export const SERVICE_METHODS = { register: timed(3, { isLasting: true }), instances: passThrough(1) };
export const PARTITIONS_METHODS = { run: timed(2, { isLasting: true }) };
export const SEQUENCE_METHODS = { next: timed(1) };
export const RATE_LIMIT_METHODS = { take: timed(2), peek: timed(2), reset: timed(2) };
