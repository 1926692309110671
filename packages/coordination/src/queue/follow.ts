import type { KeyChange, Revision } from "@aspenjs/api";
import { isOutage } from "@aspenjs/api/internal";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { untilChanged } from "../changes.ts";
import type { Context } from "../context.ts";
import { backOff } from "../retry.ts";
import { AnySignal } from "../signals.ts";

export interface Follower {
  /**
   * Looks at the store, at the start and whenever changes may have been missed.
   * @returns the key to watch, or a folder, which ends with "/". `undefined` ends the following.
   */
  read(): Promise<{ readonly key: string; readonly revision: Revision } | undefined>;
  /** Without it, each change leads to another `read`. */
  readonly onChanges?: (changes: readonly KeyChange[], revision: Revision) => Promise<void> | void;
}

/** Reads, then watches from there, through outages and gaps. @throws AspenError if the signal aborts, or for a refusal */
export async function follow(context: Context, signal: AbortSignal | undefined, follower: Follower): Promise<void> {
  const { onChanges } = follower;
  for (let failureCount = 0; ;) {
    const any = new AnySignal(signal, context.closing);
    const failed = Promise.withResolvers<never>();
    let handled = Promise.resolve();
    const isDone = (changes: readonly KeyChange[], revision: Revision): boolean => {
      failureCount = 0;
      handled = handled.then(() => onChanges?.(changes, revision)).catch(failed.reject);
      return onChanges === undefined;
    };
    try {
      throwIfAborted(any.signal);
      const seen = await unlessAborted(follower.read(), any.signal);
      if (seen === undefined) return;
      const { key: first, revision: afterRevision } = seen;
      const last = first.endsWith("/") ? `${first}\u{10ffff}` : first;
      const changed = untilChanged(context, { first, last, afterRevision, signal: any.signal, isDone });
      if ((await Promise.race([changed, failed.promise])) === undefined) {
        await backOff(context, failureCount++, any.signal);
      }
    } catch (error) {
      throwIfAborted(any.signal);
      if (!isOutage(error)) throw error;
      await backOff(context, failureCount++, any.signal);
    } finally {
      any.abort();
      await handled;
    }
  }
}
