import type { KeyChange, Revision } from "@aspenjs/kv";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { isOutage } from "@aspenjs/store-kit/internal";
import { AnySignal, backOff, type Context, untilChanged } from "@aspenjs/store-kit/internal/primitives";

export interface Follower {
  /**
   * Reads the current state from the store. It is called at the start, and whenever changes may have been missed.
   * @returns the key to watch, or a prefix that ends with "/", and the revision of the read; `undefined` to stop
   */
  read(): Promise<{ readonly key: string; readonly revision: Revision } | undefined>;
  /** Receives the changes of each revision. If it is not given, each change leads to another call of `read`. */
  readonly onChanges?: (changes: readonly KeyChange[], revision: Revision) => Promise<void> | void;
}

/**
 * Reads the store and then watches it from that revision. After an outage or missed changes, it starts again with a
 * read.
 * @throws AspenError if the signal aborts, or if the store rejects a call
 */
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
