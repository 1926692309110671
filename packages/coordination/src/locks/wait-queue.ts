/**
 * The wait queue of locks, semaphores and elections.
 *
 * Each call appends one key under a common prefix, so the keys are in the order of arrival. That key is the call's
 * claim (see `claims.ts`). A claim has a weight: the number of its permits, 1 for a shared lock, or `EXCLUSIVE_WEIGHT`.
 * No process grants the lock: each waiter computes from the claims ahead whether its own claim is granted. For example,
 * with a limit of 3 and claims of the weights 2, 2 and 1, only the first claim is granted.
 *
 * If all waiters watched the whole wait queue, each release would wake all of them. COL3 and COL4 avoid that.
 *
 * COL1  A claim is granted when its weight and the weights of all claims ahead fit into the limit. Claims ahead only
 *       disappear, so claims are granted in order, and a stale view of the wait queue can delay a grant but never cause
 *       a wrong grant.
 * COL2  A grant is based on one revision at which the claim itself existed, and on a lease that is alive.
 * COL3  A waiter watches only its own claim, and the nearest claims that suffice to block it.
 * COL4  Of the waiters of one context in one wait queue, only the first reads and watches. Even that waiter does not
 *       while it awaits a `HandOver`.
 */
import {
  type Compare,
  type KeyChange,
  type KeyValueEntry,
  limits,
  type OperationResult,
  type RangeCompare,
  type Revision,
  type ScanPage,
  type ScanRequest,
  type ScanResult,
  type TransactionOperation,
} from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { onAbort, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import type { Lease } from "@aspenjs/store-kit";
import { AnySignal, type Context, retryInOutage, untilChanged, whole } from "@aspenjs/store-kit/internal/primitives";
import { claimOf, type Demand, type Joined, removeKeys, withClaim } from "./claims.ts";
import { HandOver } from "./hand-over.ts";
import { LockHandle, lossOfKey, lossOfLease } from "./lock-handle.ts";

/**
 * The capacity of a lock or an election. An exclusive claim weighs this much and so fills it; a shared claim weighs 1.
 */
export const EXCLUSIVE_WEIGHT = 2 ** 40;
const FIRST_PAGE_MAX = 64;
/** A key suffix that sorts after every stamp that the store appends, and so marks the end of a wait queue. */
export const WAIT_QUEUE_END = "~";

export function weightOf({ isShared, permits }: Demand): number {
  if (isShared === true) return 1;
  return typeof permits === "number" && permits >= 1 ? permits : EXCLUSIVE_WEIGHT;
}

export interface WaitRequest {
  /** Names what is waited for in error messages, such as `the lock "a"`. */
  readonly what: string;
  readonly prefix: string;
  readonly demand: Demand;
  /**
   * Only a semaphore sets this: its limit at the time of joining, the key that stores a changed limit, and a function
   * that reads the limit from the entry of that key.
   */
  readonly limit?: { readonly initial: number; readonly key: string; of(entry: KeyValueEntry | undefined): number };
  /** The conditions for joining the wait queue, and what to read if they fail. */
  readonly compares?: readonly (Compare | RangeCompare)[];
  readonly failure?: readonly TransactionOperation[];
  readonly mayWait: boolean;
  readonly signal: AbortSignal | undefined;
}

export type Outcome =
  | { readonly kind: "held"; readonly handle: LockHandle }
  | { readonly kind: "busy" }
  | { readonly kind: "comparesFailed"; readonly results: readonly OperationResult[] };

/** The claims nearest ahead of a waiter at one revision, nearest first. */
interface View {
  readonly revision: Revision;
  readonly ahead: readonly { readonly key: string; readonly weight: number }[];
  /** Whether `ahead` extends to the front of the wait queue. */
  readonly isComplete: boolean;
  readonly limit: number;
}

/** The waiters of one context, by the prefix of their wait queue and in the order of their keys. */
class Waiters {
  readonly byPrefix = new Map<string, Waiter[]>();
}

/**
 * Joins the wait queue. Resolves when the claim is granted, when the caller would have to wait but may not, or when the
 * request's compares fail.
 */
export async function joinWaitQueue(context: Context, request: WaitRequest): Promise<Outcome> {
  const { prefix, demand, compares = [], failure = [] } = request;
  const stop = new AnySignal(request.signal, context.closing);
  const isBehindOwn = request.mayWait && context.state.get(Waiters).byPrefix.has(prefix);
  const limit = isBehindOwn ? 2 : firstPageSize(request);
  const scanAhead = {
    kind: "scan",
    range: { kind: "prefix", prefix },
    reverse: true,
    limit,
    keysOnly: isExclusive(request),
  } as const;
  try {
    return await withClaim(
      context,
      {
        demand,
        prefix,
        signal: stop.signal,
        waitsForHolder: request.mayWait && isExclusive(request),
        command: (claim) => ({
          kind: "transaction",
          compares,
          success: [{ kind: "append", prefix, ...claim }, scanAhead],
          failure,
        }),
      },
      (joined) => waitForGrant(context, request, joined, stop),
    );
  } finally {
    stop.detach();
  }
}

async function waitForGrant(context: Context, request: WaitRequest, joined: Joined, stop: AnySignal): Promise<Outcome> {
  const { lease, result, key } = joined;
  const [, page] = result.results;
  if (key === undefined || page?.kind !== "scan") return { kind: "comparesFailed", results: result.results };
  const { what } = request;
  const token = result.revision;
  const ignoreLease = onAbort(lease.signal, () => stop.abort(lossOfLease(what, lease)));
  try {
    const waiter = new Waiter(context, request, { key, token, signal: stop.signal });
    const entries = await whole(context.store, page.entries);
    const seenAt = await waiter.untilHeld(
      waiter.viewOf({ ...page, entries }, token, request.limit?.initial ?? EXCLUSIVE_WEIGHT),
    );
    if (seenAt === undefined) {
      await removeKeys(context, lease, [key]);
      return { kind: "busy" };
    }
    assertStillWanted(what, lease, stop.signal);
    return {
      kind: "held",
      handle: new LockHandle(context, { what, key, token, lease, seenAt, handOver: waiter.handOver }),
    };
  } finally {
    ignoreLease();
  }
}

/** Throws if the call was aborted or the lease has ended, because a grant requires a live lease (COL2). */
function assertStillWanted(what: string, lease: Lease, signal: AbortSignal): void {
  throwIfAborted(signal);
  if (!lease.isAlive) throw lossOfLease(what, lease);
}

/**
 * Whether the request is exclusive. Any claim ahead then blocks it, so it needs only their keys and not their values.
 */
function isExclusive({ demand }: WaitRequest): boolean {
  return weightOf(demand) === EXCLUSIVE_WEIGHT;
}

/** How many keys to read first: the caller's own claim, and as many ahead as usually show whether it must wait. */
function firstPageSize({ demand, limit }: WaitRequest): number {
  return 1 + Math.min(FIRST_PAGE_MAX, (limit?.initial ?? EXCLUSIVE_WEIGHT) - weightOf(demand) + 1);
}

class Waiter {
  /** Once this waiter holds the lock, its release passes the lock to the context's next waiter through this object. */
  handOver: HandOver | undefined;
  readonly #context: Context;
  readonly #request: WaitRequest;
  readonly #key: string;
  readonly #token: Revision;
  readonly #signal: AbortSignal;
  readonly #weight: number;
  /** Called when the waiter has become the first of its context. */
  #wake: (() => void) | undefined;
  /**
   * A revision at which this claim was granted, if an earlier waiter of the same context has already determined that.
   */
  #heldAt: Revision | undefined;
  /** The key of the claim that was directly ahead when this waiter joined the wait queue. */
  #keyAhead: string | undefined;
  /** The hand-over that the holder of `#keyAhead` has offered to this waiter. */
  #awaited: HandOver | undefined;
  /** The newest revision at which this waiter has seen the wait queue. A read of an earlier revision is useless. */
  #knownRevision: Revision;

  constructor(context: Context, request: WaitRequest, own: { key: string; token: Revision; signal: AbortSignal }) {
    this.#context = context;
    this.#request = request;
    this.#key = own.key;
    this.#token = own.token;
    this.#signal = own.signal;
    this.#weight = weightOf(request.demand);
    this.#knownRevision = own.token;
  }

  /**
   * Waits until the claim is granted.
   * @returns a revision at which the claim was granted, or `undefined` if the caller would have to wait and may not
   */
  async untilHeld(atArrival: View): Promise<Revision | undefined> {
    const { prefix, mayWait } = this.#request;
    if (!mayWait) {
      const view = this.#decides(atArrival) ? atArrival : await this.#readView();
      return this.#fits(view) ? view.revision : undefined;
    }
    const byPrefix = this.#context.state.get(Waiters).byPrefix;
    if (!byPrefix.has(prefix) && this.#fits(atArrival)) return atArrival.revision;
    const own = byPrefix.get(prefix) ?? [];
    byPrefix.set(prefix, own);
    this.#keyAhead = atArrival.ahead[0]?.key;
    // Insert the waiter by its key, because responses may arrive in another order than the claims were created.
    own.splice(own.findLastIndex((other) => other.#key < this.#key) + 1, 0, this);
    try {
      const isFirst = own[0] === this;
      // Only the context's first waiter in a wait queue reads and watches (COL4). Later waiters sleep until they are
      // first.
      if (!isFirst) await unlessAborted(new Promise<void>((resolve) => (this.#wake = resolve)), this.#signal);
      if (this.#heldAt !== undefined) return this.#heldAt;
      const known = isFirst && this.#decides(atArrival) ? atArrival : await this.#untilHandedOver();
      const view = await this.#untilRoom(known);
      await this.#admitLaterWaiters(own, view);
      if (own[0] === this) this.#offerTo(own[1]);
      return view.revision;
    } finally {
      own.splice(own.indexOf(this), 1);
      const [next] = own;
      if (next === undefined) byPrefix.delete(prefix);
      else next.#wake?.();
    }
  }

  /**
   * Converts a scan, which runs from this waiter's own claim towards the front of the wait queue, into a view.
   * @throws AspenError if the claim is gone, or if the limit is now below its weight
   */
  viewOf({ entries, isTruncated }: ScanPage, revision: Revision, limit: number): View {
    const { what } = this.#request;
    if (entries[0]?.key !== this.#key) throw lossOfKey(what);
    if (this.#weight > limit) {
      const message = `the limit of ${what} was lowered to ${limit}, below the ${this.#weight} permits of this call`;
      throw new AspenError("conflict", message, { details: { limit } });
    }
    const ahead = entries.slice(1).map((entry) => ({ key: entry.key, weight: weightOf(claimOf(entry)) }));
    return { revision, ahead, isComplete: !isTruncated, limit };
  }

  /**
   * Offers to pass the lock directly to the next waiter at the release. The next waiter must be right behind this
   * waiter, and unable to share the lock with it. Semaphores are left out, because their limit can change.
   */
  #offerTo(next: Waiter | undefined): void {
    if (next === undefined || next.#keyAhead !== this.#key || next.#wake === undefined) return;
    if (this.#request.limit !== undefined || this.#weight + next.#weight <= EXCLUSIVE_WEIGHT) return;
    this.handOver = new HandOver(this.#context, this.#request.prefix, next.#key);
    next.#awaited = this.handOver;
  }

  async #untilHandedOver(): Promise<View | undefined> {
    const revision = await this.#awaited?.untilFirst(this.#signal);
    if (revision === undefined) return undefined;
    this.#knownRevision = revision;
    return { revision, ahead: [], isComplete: true, limit: EXCLUSIVE_WEIGHT };
  }

  #untilRoom(first: View | undefined): Promise<View> {
    let known = first;
    return retryInOutage(this.#context, this.#signal, async () => {
      for (;;) {
        const view = known ?? (await this.#readView());
        known = undefined;
        if (this.#fits(view)) return view;
        known = await this.#untilUnblocked(view);
      }
    });
  }

  /** Whether this claim is granted: its weight and the weights of all claims ahead fit into the limit (COL1). */
  #fits(view: View): boolean {
    return view.isComplete && this.#blockerCount(view) === undefined;
  }

  #decides(view: View): boolean {
    return view.isComplete || this.#blockerCount(view) !== undefined;
  }

  /**
   * How many of the nearest claims ahead suffice to block this one, or `undefined` if those in the view do not block
   * it.
   */
  #blockerCount({ ahead, limit }: View): number | undefined {
    let room = limit - this.#weight;
    const position = ahead.findIndex(({ weight }) => (room -= weight) < 0);
    return position < 0 ? undefined : position + 1;
  }

  /**
   * Reads the claims ahead in a single scan, so that they and this claim are seen at one revision (COL2). It repeats
   * the scan with a larger page until the page shows whether the claim is granted. If even the largest page does not
   * show that, the claim waits.
   */
  async #readView(): Promise<View> {
    const { prefix, limit: stored } = this.#request;
    const range = { kind: "range", start: prefix, end: `${this.#key}\u0000` } as const;
    for (let size = firstPageSize(this.#request); ; size = Math.min(size * 16, limits.scanLimitMax)) {
      const page = await this.#scan({ range, reverse: true, limit: size, keysOnly: isExclusive(this.#request) });
      // Read the limit after the wait queue. Permits that were released after the limit was lowered then count against
      // the new limit.
      const limit = stored?.of((await this.#context.store.get({ key: stored.key }, { signal: this.#signal })).entry);
      const view = this.viewOf(page, page.revision, limit ?? EXCLUSIVE_WEIGHT);
      if (this.#decides(view) || size === limits.scanLimitMax) return view;
    }
  }

  /**
   * Scans the wait queue, first with a stale read, which needs no quorum. That is safe because a stale view can only
   * delay a grant (COL1). If the node is behind `#knownRevision`, a linearizable read follows.
   */
  async #scan(request: ScanRequest): Promise<ScanResult> {
    const { store } = this.#context;
    const options = { signal: this.#signal };
    const isQuorumNeeded = this.#knownRevision === Infinity;
    const local = isQuorumNeeded ? undefined : await store.scan({ ...request, consistency: "stale" }, options);
    const page =
      local !== undefined && local.revision >= this.#knownRevision ? local : await store.scan(request, options);
    this.#knownRevision = page.revision;
    return { ...page, entries: await whole(store, page.entries, options) };
  }

  /**
   * Watches this claim and the nearest claims that block it (COL3), until enough of the blocking claims are deleted or
   * the limit changes.
   * @returns the new view if the changes alone determine it, or `undefined` if the wait queue must be read again
   */
  async #untilUnblocked(view: View): Promise<View | undefined> {
    const { what, limit: stored } = this.#request;
    const count = this.#blockerCount(view);
    const blockers = new Map(view.ahead.slice(0, count).map(({ key, weight }) => [key, weight]));
    let excess = count === undefined ? 1 : sum(blockers.values()) + this.#weight - view.limit;
    let isLost = false;
    const isDone = (changes: readonly KeyChange[]): boolean => {
      for (const key of changes.filter(({ kind }) => kind === "delete").map(changedKey)) {
        isLost ||= key === this.#key;
        excess -= blockers.get(key) ?? 0;
        blockers.delete(key);
      }
      return isLost || excess <= 0;
    };
    const waiting = new AnySignal(this.#signal);
    const since = { afterRevision: view.revision, signal: waiting.signal };
    const first = [...blockers.keys()].at(-1) ?? this.#request.prefix;
    const waits = [untilChanged(this.#context, { ...since, first, last: this.#key, isDone })];
    if (stored !== undefined) {
      waits.push(untilChanged(this.#context, { ...since, first: stored.key, last: stored.key }));
    }
    const revision = await Promise.race(waits).finally(() => waiting.abort());
    if (isLost) throw lossOfKey(what);
    this.#knownRevision = revision ?? Infinity;
    const isKnown = stored === undefined && view.isComplete && count === view.ahead.length;
    if (revision === undefined || !isKnown) return undefined;
    return { ...view, revision, ahead: view.ahead.filter(({ key }) => blockers.has(key)) };
  }

  /**
   * Finds, with one read, the later waiters of this context that also fit into the limit, and marks them as granted.
   * Otherwise each of 100 waiting readers, for example, would scan all holders after a writer has released the lock.
   */
  async #admitLaterWaiters(own: readonly Waiter[], view: View): Promise<void> {
    let room = view.limit - this.#weight - sum(view.ahead.map(({ weight }) => weight));
    if (room < 2 || (own[1] ?? this).#weight > room) return;
    // Waiters that joined after the view's revision are left out, because the limit may have changed by then.
    const laterWaiters = own
      .slice(0, room + 1)
      .filter((other) => other.#key > this.#key && other.#token <= view.revision);
    const last = laterWaiters.at(-1);
    if (last === undefined) return;
    const range = { kind: "range", start: `${this.#key}\u0000`, end: `${last.#key}\u0000` } as const;
    const read = (): Promise<ScanResult> => this.#scan({ range, limit: Math.min(room, limits.scanLimitMax) });
    const { entries, revision } = await retryInOutage(this.#context, this.#signal, read);
    const byKey = new Map(laterWaiters.map((later) => [later.#key, later]));
    for (const entry of entries) {
      room -= weightOf(claimOf(entry));
      const later = byKey.get(entry.key);
      if (room >= 0 && later !== undefined) later.#heldAt = revision;
    }
  }
}

function sum(numbers: Iterable<number>): number {
  let total = 0;
  for (const number of numbers) total += number;
  return total;
}
