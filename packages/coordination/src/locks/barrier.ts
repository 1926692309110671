import { limits, type TransactionCommand } from "@aspenjs/kv";
import { onAbort } from "@aspenjs/runtime/internal";
import type { WaitOptions } from "@aspenjs/store-kit";
import {
  AnySignal,
  assertInteger,
  assertOptions,
  assertWaitOptions,
  type Context,
  retryInOutage,
  untilChanged,
} from "@aspenjs/store-kit/internal/primitives";
import { findVariant, onlyVariant, variantConflict } from "../variants.ts";
import { type Joined, removeKeys, withClaim } from "./claims.ts";
import { lossOfKey, lossOfLease } from "./lock-handle.ts";

/**
 * The most parties at a barrier. One `move` step lets them all pass, and its result must have room for all their keys.
 */
const PARTIES_MAX = Math.floor(limits.resultBytesMax / limits.keyBytesMax);

/** How many parties a barrier waits for. */
export interface BarrierOptions {
  /**
   * The number of callers that wait for each other, at most 4,096. All that wait at one time must give the same number.
   */
  readonly parties: number;
}

/** Lets parties wait for each other, in any number of rounds. */
export interface Barrier {
  /**
   * Waits until all parties have arrived. A party that aborts or loses its lease before then no longer counts.
   * @returns the round: a number that is the same for all its parties, and higher than that of every earlier round
   * @throws AspenError `conflict` if others wait for another number of parties
   */
  arrive(options?: WaitOptions): Promise<number>;
}

/**
 * Creates a barrier. Each party that arrives writes a key, its claim, under `waiting/`. The write of the last party
 * moves all claims to `passed/`, where each party finds and deletes its own. So a party whose watch has missed the move
 * still learns that it has passed.
 */
export function barrier(context: Context, name: string, options: BarrierOptions): Barrier {
  const prefix = context.prefixOf("barrier", name);
  assertOptions(options, ["parties"]);
  assertInteger("the number of parties", options?.parties, 1, PARTIES_MAX);
  const { parties } = options;
  const what = `the place at the barrier "${name}"`;
  const variants = `${prefix}waiting/`;
  const from = `${variants}${parties}/`;
  const to = `${prefix}passed/`;
  const keysOf = (key: string): string[] => [from, to].map((folder) => folder + key.slice(key.lastIndexOf("/") + 1));
  const passIfComplete: TransactionCommand = {
    kind: "transaction",
    compares: [{ range: { kind: "prefix", prefix: from }, target: "count", operator: ">", number: parties - 1 }],
    success: [{ kind: "move", from, to, limit: parties, keysOnly: true }],
    failure: [],
  };
  const command = (claim: { readonly value: Uint8Array; readonly leaseId: number }): TransactionCommand => ({
    kind: "transaction",
    compares: onlyVariant(variants, parties),
    success: [{ kind: "append", prefix: from, ...claim }, passIfComplete],
    failure: findVariant(variants, parties),
  });
  const pass = async ({ lease, result, key }: Joined, stop: AnySignal): Promise<number> => {
    if (key === undefined) {
      throw variantConflict(`the number of parties at the barrier "${name}"`, variants, parties, result.results);
    }
    const [, passing] = result.results;
    const isLast = passing?.kind === "transaction" && passing.succeeded;
    const ignoreLease = onAbort(lease.signal, () => stop.abort(lossOfLease(what, lease)));
    const waiting = isLast ? result.revision : untilPassed(context, keysOf(key), result.revision, stop.signal);
    const round = await Promise.resolve(waiting).finally(ignoreLease);
    if (round === undefined) throw lossOfKey(what);
    await removeKeys(context, lease, keysOf(key));
    return round;
  };
  return {
    async arrive(how) {
      assertWaitOptions(how);
      const stop = new AnySignal(how?.signal, context.closing);
      const request = { demand: {}, prefix, command, keysOf, signal: stop.signal };
      return withClaim(context, request, (joined) => pass(joined, stop)).finally(() => stop.detach());
    },
  };
}

/**
 * Waits until the party's key has left `waiting/`.
 * @returns the revision at which it was moved to `passed/`, or `undefined` if it was deleted
 */
function untilPassed(
  context: Context,
  keys: readonly string[],
  arrivedAt: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  const [key = ""] = keys;
  let afterRevision = arrivedAt;
  return retryInOutage(context, signal, async () => {
    for (;;) {
      await untilChanged(context, { first: key, last: key, afterRevision, signal });
      const { entries, revision } = await context.store.getMulti({ keys }, { signal });
      const [waiting, passed] = entries;
      if (waiting === undefined) return passed?.modRevision;
      afterRevision = revision;
    }
  });
}
