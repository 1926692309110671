import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import {
  assertFunction,
  assertWaitOptions,
  type Context,
  currentHandler,
  entriesUnder,
  trackInHandler,
} from "@aspenjs/store-kit/internal/primitives";
import { type Claimants, claimantsOf } from "./claimants.ts";
import { type Hold, type LockHandle, runHolding } from "./lock-handle.ts";
import { joinWaitQueue, EXCLUSIVE_WEIGHT } from "./wait-queue.ts";

/** How to take a lock. The deadline and the signal end the wait only; they do not release a lock that is held. */
export interface LockOptions extends WaitOptions {
  /** Any number of `shared` holders, or one `exclusive` holder. Default: `exclusive`. */
  readonly mode?: "exclusive" | "shared";
}

export async function lock(context: Context, name: string, options?: LockOptions): Promise<LockHandle> {
  const handle = await trackInHandler(enter(context, name, options, true));
  assert(handle !== undefined, "a call that may wait ends with a lock handle");
  return handle;
}

export function tryLock(context: Context, name: string, options?: LockOptions): Promise<Hold | undefined> {
  return trackInHandler(enter(context, name, options, false));
}

type Work<Value> = (handle: Hold) => Value;

export async function withLock<Value>(
  context: Context,
  name: string,
  optionsOrWork: LockOptions | Work<Value> | undefined,
  maybeWork?: Work<Value>,
): Promise<Awaited<Value>> {
  const isShort = typeof optionsOrWork === "function";
  if (isShort && maybeWork !== undefined) {
    throw new AspenError("invalid_request", "the options come before the callback: withLock(name, options, callback)");
  }
  const work = (isShort ? optionsOrWork : maybeWork) as Work<Value>;
  assertFunction("the callback of withLock", work);
  return await context.keepLeaseDuring(async () => {
    const handle = await lock(context, name, isShort ? undefined : optionsOrWork);
    const value = await runHolding(handle, work);
    const { loss } = handle;
    // Do not report a closing client as a loss. It aborts the handle's signal, but keeps the lock until the callback
    // ends.
    if (loss !== undefined && loss.code !== "shutting_down") throw loss;
    return value;
  }, currentHandler()?.dropped);
}

export async function inspectLock(context: Context, name: string, options?: WaitOptions): Promise<Claimants> {
  assertWaitOptions(options);
  return claimantsOf(await entriesUnder(context.store, context.prefixOf("lock", name), options), EXCLUSIVE_WEIGHT);
}

async function enter(
  context: Context,
  name: string,
  options: LockOptions | undefined,
  mayWait: boolean,
): Promise<LockHandle | undefined> {
  const prefix = context.prefixOf("lock", name);
  assertWaitOptions(options, ["mode"]);
  const { mode = "exclusive", signal } = options ?? {};
  if (mode !== "exclusive" && mode !== "shared") {
    throw new AspenError("invalid_request", 'the mode of a lock must be "exclusive" or "shared"');
  }
  const isEmpty = { range: { kind: "prefix", prefix }, target: "count", operator: "=", number: 0 } as const;
  const outcome = await joinWaitQueue(context, {
    what: `the lock "${name}"`,
    prefix,
    demand: mode === "shared" ? { isShared: true } : {},
    compares: mayWait || mode === "shared" ? [] : [isEmpty],
    mayWait,
    signal,
  });
  return outcome.kind === "held" ? outcome.handle : undefined;
}
