/**
 * Infers what a handler is doing from how it awaits its steps and sleeps.
 *
 * A combinator is recognized by the callbacks that it passes to `then` of its members. `Promise.race` gives all members
 * the same two callbacks. `Promise.all` shares only the callback for a failure, and `Promise.any` only the callback for
 * a value. Once a shared callback has been called, the combinator is settled, and waits for no other member. A member
 * that is wrapped in an async function appears only as an `await`. Untracked work, which is any work outside of steps,
 * does not appear at all.
 */
import { isAwaited, isSettled, type Call, type Callback, type OpenCalls, type Waiter } from "./open-calls.ts";

/**
 * Whether the handler may continue when this call settles, without waiting for its other calls. That is not so inside
 * `Promise.all`.
 */
export function mayWinRace({ waiters }: Call): boolean {
  return [...waiters].some((waiter) => !isSettled(waiter) && (waiter.isChained || !isInAll(waiter)));
}

function isInAll(waiter: Waiter): boolean {
  return waiter.kind === "member" && waiter.onFailed.calls.size > waiter.onDone.calls.size;
}

/**
 * Returns the waiters whose combinator has already settled, so that the call's result no longer reaches the handler
 * through them.
 */
export function abandonedWaiters({ waiters }: Call): Waiter[] {
  return [...waiters].filter((waiter) => isSettled(waiter) && !waiter.isChained);
}

/** Returns the calls that are known to be in one race with this one, including itself. */
export function rivalsOf({ waiters }: Call): Call[] {
  return [...waiters].flatMap((waiter) => (waiter.kind === "member" ? [...waiter.onDone.calls] : []));
}

/**
 * Returns the members of each `Promise.all` or `Promise.race` that has this call as a direct member, including this call.
 * A member such as `step(…).catch(…)` is not direct, because its failure need not reject the whole.
 */
export function rejectedTogether({ waiters }: Call): Call[] {
  return [...waiters].flatMap((waiter) =>
    waiter.kind === "member" && !waiter.isChained ? [...waiter.onFailed.calls] : [],
  );
}

/** Whether the call is executing, which prevents a suspension. A step that awaits a nested step or sleep is not. */
export function isWorking(open: OpenCalls, { state, children }: Call): boolean {
  return state === "busy" || (state === "running" && !children.some((child) => open.has(child) && isAwaited(child)));
}

/**
 * Whether the handler seems to wait for nothing but these sleeps and backoffs. It must await each of them directly or
 * through `Promise.all`. If another call has settled meanwhile, that call may have won a race, and the handler may be
 * doing untracked work. The only exception is another member of the same `Promise.all`.
 */
export function onlySleeps(open: OpenCalls, waits: readonly Call[]): boolean {
  const checked = new Set<Callback>();
  const isSure = (waiter: Waiter): boolean => {
    const endedCount = open.endedCount - waiter.endedBefore;
    if (waiter.kind !== "member") return waiter.kind === "await" && endedCount === 0;
    const { onFailed } = waiter;
    if (isSettled(waiter) || checked.has(onFailed)) return true;
    checked.add(onFailed);
    const fillers = [...onFailed.calls].filter(
      ({ endedAs = 0, waiters }) =>
        endedAs > waiter.endedBefore && [...waiters].every(({ kind, isChained }) => kind === "member" && !isChained),
    );
    return isInAll(waiter) && endedCount === fillers.length;
  };
  return waits.every(({ waiters }) => [...waiters].every(isSure));
}
