export type Callback<Result = void> = (error: unknown, result?: Result) => void;

/**
 * Passes the outcome to a Node.js-style callback, in the asynchronous context of the caller. Without a callback, the
 * caller gets the outcome as a promise.
 */
export async function passToCallback<Result>(
  outcome: Promise<Result>,
  callback: Callback<Result> | undefined,
): Promise<Result | undefined> {
  if (callback === undefined) return outcome;
  const [settled] = await Promise.allSettled([outcome]);
  if (settled.status === "fulfilled") callback(null, settled.value);
  else callback(settled.reason);
  return undefined;
}
