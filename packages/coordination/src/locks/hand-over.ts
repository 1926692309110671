/**
 * Passes a lock from its holder to the next waiter if both belong to the same context. The transaction that releases
 * the lock also reads the front of the wait queue, which saves the waiter a read and a watch.
 */
import type { Revision } from "@aspenjs/kv";
import { assert, unlessAborted } from "@aspenjs/runtime/internal";
import type { Lease } from "@aspenjs/store-kit";
import { type Context, transaction } from "@aspenjs/store-kit/internal/primitives";
import { expectRelease, writeClaims } from "./claim-writes.ts";
import { removeWith } from "./claims.ts";

/**
 * How long a waiter relies on the holder's release. After that it reads and watches the wait queue by itself, so that
 * it notices when another process deletes a key in it.
 */
const WAIT_MS_MAX = 10;

export class HandOver {
  readonly #context: Context;
  readonly #prefix: string;
  readonly #nextKey: string;
  readonly #ended = Promise.withResolvers<Revision | undefined>();
  #state: "waiting" | "releasing" | "over" = "waiting";

  constructor(context: Context, prefix: string, nextKey: string) {
    this.#context = context;
    this.#prefix = prefix;
    this.#nextKey = nextKey;
  }

  /**
   * The waiter calls this to wait for the holder's release.
   * @returns a revision at which the waiter's key existed and was first in the wait queue (COL2), or `undefined` if the
   * release did not report such a revision in time
   */
  async untilFirst(signal: AbortSignal): Promise<Revision | undefined> {
    const cancel = this.#context.retryClock.setTimer(WAIT_MS_MAX, () => {
      if (this.#state === "waiting") this.#ended.resolve(undefined);
    });
    try {
      return await unlessAborted(this.#ended.promise, signal);
    } finally {
      cancel();
      this.#state = "over";
    }
  }

  /**
   * The holder calls this to delete its key, and to tell the waiter whether the waiter is now first.
   * @returns `undefined` if the waiter no longer awaits the hand-over, and the holder must call `removeKeys` instead
   */
  release(lease: Lease, key: string): Promise<number | undefined> | undefined {
    if (this.#state !== "waiting") return undefined;
    this.#state = "releasing";
    const range = { kind: "prefix", prefix: this.#prefix } as const;
    const command = transaction([
      { kind: "delete", key },
      { kind: "scan", range, limit: 1, keysOnly: true },
    ]);
    const attempt = async (): Promise<number> => {
      const { results, revision } = await writeClaims(this.#context, { waitQueue: this.#prefix, command });
      const [deletion, front] = results;
      assert(deletion?.kind === "delete" && front?.kind === "scan", "a step has a result of its kind");
      if (front.entries[0]?.key === this.#nextKey) {
        expectRelease(this.#context, this.#prefix);
        this.#ended.resolve(revision);
      }
      return deletion.deletedCount;
    };
    return removeWith(this.#context, lease, attempt).finally(() => this.#ended.resolve(undefined));
  }
}
