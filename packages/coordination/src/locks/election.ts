import type { KeyValueEntry, Revision } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { abandonedError, assert, onAbort, throwIfAborted } from "@aspenjs/runtime/internal";
import { json, type WaitOptions } from "@aspenjs/store-kit";
import { isOutage } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  assertFunction,
  assertOptions,
  assertWaitOptions,
  backOff,
  type Context,
  retryInOutage,
  startDeadline,
  untilChanged,
  whole,
} from "@aspenjs/store-kit/internal/primitives";
import { claimantOf } from "./claimants.ts";
import { type Hold, isCausedBy, type LockHandle, runHolding } from "./lock-handle.ts";
import { joinWaitQueue, WAIT_QUEUE_END } from "./wait-queue.ts";

/**
 * The largest value of a candidate. It is small because the value is stored in a key that the other candidates read.
 */
const VALUE_BYTES_MAX = 8 * 1_024;
const CODEC = json<unknown>();

/** The candidate that leads. */
export interface Leader<Value> {
  readonly value: Value;
  /** The leader's fencing token, which is higher than every earlier leader's token. */
  readonly token: number;
  /** The option `label` of the leader's `Coordination`, or else a random id of that `Coordination`. */
  readonly label: string;
}

/** Chooses one leader among candidates, in the order of their arrival. Values are JSON of at most 8 KiB. */
export interface Election<Value, Input = never> {
  /**
   * Runs the callback as the leader, and resigns and resolves when it returns. If the leadership is lost, `hold.signal`
   * aborts, and after the callback has ended the candidate joins the election again. It outlasts any outage.
   *
   * The signal, or closing the client, aborts `hold.signal` of a leader, and rejects the call of a candidate that
   * waits. `deadlineMs` limits only the wait for the first leadership.
   */
  lead(value: Value | Input, work: (hold: Hold) => unknown, options?: WaitOptions): Promise<void>;
  /** Waits until this candidate is the leader, as `lock` waits for a lock. To resign, release the hold. */
  campaign(value: Value | Input, options?: WaitOptions): Promise<Hold>;
  /** Returns the current leader, or `undefined` while there is no candidate. */
  leader(options?: WaitOptions): Promise<Leader<Value> | undefined>;
  /**
   * Yields the current leader, and then each change. A slow reader skips to the latest. It ends when the client closes.
   */
  observe(options?: Pick<WaitOptions, "signal">): AsyncIterableIterator<Leader<Value> | undefined> & AsyncDisposable;
}

interface Contest {
  readonly context: Context;
  readonly what: string;
  readonly prefix: string;
}

export function election<Value>(context: Context, name: string): Election<Value> {
  const contest = { context, prefix: context.prefixOf("election", name), what: `the leadership of "${name}"` };
  return {
    lead(value, work, options) {
      const leading: Promise<void> = lead(contest, value, work, options).catch((error: unknown) => {
        // If `lead` was stopped on purpose, mark its rejection as handled. Applications often do not await `lead`, and
        // the rejection would end the process. A wrong argument is a bug of the application, so that error stays
        // unhandled.
        if (context.closing.aborted || options?.signal?.aborted === true) {
          if (error instanceof AspenError && error.code !== "invalid_request") leading.catch(() => undefined);
        }
        throw error;
      });
      return leading;
    },
    async campaign(value, options) {
      assertWaitOptions(options);
      return campaign(contest, checked(value), options?.signal);
    },
    async leader(options) {
      assertWaitOptions(options);
      return leaderOf((await readFirst(contest, options)).entry);
    },
    observe: (options) => observe(contest, options),
  };
}

/**
 * Checks the size of a candidate's value and returns a copy, so that later changes of the caller's object have no
 * effect.
 */
function checked(value: unknown): unknown {
  if (value === undefined) return undefined;
  const bytes = CODEC.encode(value);
  const size = bytes.byteLength;
  if (size <= VALUE_BYTES_MAX) return CODEC.decode(bytes);
  throw new AspenError("value_too_large", `the value of a candidate has ${size} bytes, more than ${VALUE_BYTES_MAX}`, {
    details: { size, max: VALUE_BYTES_MAX },
  });
}

async function campaign({ context, what, prefix }: Contest, value: unknown, signal?: AbortSignal): Promise<LockHandle> {
  const outcome = await joinWaitQueue(context, { what, prefix, demand: { value }, mayWait: true, signal });
  assert(outcome.kind === "held", "a call without conditions that may wait ends with a lock handle");
  return outcome.handle;
}

async function lead(
  contest: Contest,
  given: unknown,
  work: (handle: Hold) => unknown,
  options?: WaitOptions,
): Promise<void> {
  const { context } = contest;
  assertFunction("the callback of lead", work);
  assertWaitOptions(options);
  const value = checked(given);
  const deadline =
    options?.deadlineMs === undefined ? undefined : startDeadline(context.retryClock, options.deadlineMs);
  const stop = new AnySignal(options?.signal, deadline?.signal, context.closing);
  const { signal } = stop;
  try {
    await context.keepLeaseDuring(async () => {
      for (;;) {
        const handle = await campaignUntilElected(contest, value, signal);
        deadline?.cancel();
        const isFinished = await serve(handle, work, signal);
        // The deadline may have passed just as the candidate was elected. `serve` has then resigned without a callback.
        throwIfAborted(deadline?.signal);
        if (!isFinished) throwIfAborted(context.epoch);
        if (isFinished || signal.aborted) return;
      }
    });
  } finally {
    deadline?.cancel();
    stop.detach();
  }
}

async function campaignUntilElected(contest: Contest, value: unknown, signal: AbortSignal): Promise<LockHandle> {
  for (let failureCount = 0; ; failureCount += 1) {
    try {
      return await campaign(contest, value, signal);
    } catch (error) {
      throwIfAborted(signal);
      if (!isOutage(error) && !AspenError.isCode(error, "not_found")) throw error;
    }
    await backOff(contest.context, failureCount, signal);
  }
}

/**
 * Runs the leader's callback, and then resigns.
 * @returns `true` if the callback has finished while it was still the leader
 */
async function serve(handle: LockHandle, work: (handle: Hold) => unknown, stop: AbortSignal): Promise<boolean> {
  const ignoreStop = onAbort(stop, () => handle.lose(abandonedError(stop)));
  try {
    return await runHolding(handle, async () => {
      try {
        if (handle.loss === undefined) await work(handle);
      } finally {
        ignoreStop();
      }
      return handle.loss === undefined;
    });
  } catch (error) {
    // Check for a loss only after the release. A failed guard may reveal the loss of the leadership before the watch
    // does, and the release then aborts the signal.
    if (isCausedBy(handle.signal, error) || (handle.signal.aborted && mayFollowFromLoss(error))) return false;
    throw error;
  }
}

/**
 * Whether an error of the leader's callback may have the same cause as the loss of the leadership, such as an outage.
 * After such an error the candidate joins the election again instead of failing.
 */
function mayFollowFromLoss(error: unknown): boolean {
  if (!(error instanceof AspenError)) return false;
  return isOutage(error) || error.code === "conflict" || error.details["isLost"] === true;
}

async function readFirst(
  { context, prefix }: Contest,
  options: WaitOptions | undefined,
): Promise<{ readonly entry: KeyValueEntry | undefined; readonly revision: Revision }> {
  const { entries, revision } = await context.store.scan({ range: { kind: "prefix", prefix }, limit: 1 }, options);
  const [entry] = await whole(context.store, entries, options);
  return { entry, revision };
}

function leaderOf<Value>(entry: KeyValueEntry | undefined): Leader<Value> | undefined {
  if (entry === undefined) return undefined;
  const { value, token, label } = claimantOf(entry);
  return { value: value as Value, token, label };
}

function observe<Value>(contest: Contest, options: WaitOptions | undefined): ReturnType<Election<Value>["observe"]> {
  assertOptions(options, ["signal"]);
  const closed = new AnySignal();
  const leaders = leadersOf<Value>(contest, closed.signal, options?.signal);
  // A generator's own `return` would wait until the next leader is known, so the wait is aborted first.
  const end = (): Promise<IteratorResult<Leader<Value> | undefined>> => {
    closed.abort();
    return leaders.return();
  };
  return {
    next: () => leaders.next(),
    return: end,
    [Symbol.asyncDispose]: async () => void (await end()),
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

async function* leadersOf<Value>(
  contest: Contest,
  closed: AbortSignal,
  ofCaller: AbortSignal | undefined,
): AsyncGenerator<Leader<Value> | undefined, void> {
  const { context, prefix } = contest;
  const stop = new AnySignal(closed, ofCaller, context.closing);
  const { signal } = stop;
  const untilOtherThan = async (known: string | undefined): Promise<KeyValueEntry | undefined> => {
    for (;;) {
      const { entry, revision } = await readFirst(contest, { signal });
      if ((entry?.key ?? prefix) !== known) return entry;
      const last = entry?.key ?? prefix + WAIT_QUEUE_END;
      await untilChanged(context, { first: known, last, afterRevision: revision, signal });
    }
  };
  try {
    for (let known: string | undefined; ;) {
      const before = known;
      const entry = await retryInOutage(context, signal, () => untilOtherThan(before));
      known = entry?.key ?? prefix;
      yield leaderOf(entry);
    }
  } catch (error) {
    if (!closed.aborted && (context.isReplaced || !context.closing.aborted)) throw error;
  } finally {
    stop.detach();
  }
}
