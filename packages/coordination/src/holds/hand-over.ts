/**
 * Passes a lock to the next claim if that waits in the same context. The release itself then reads the front of the
 * line, which saves the waiter a read and a watch.
 */
import type { Revision } from "@aspenjs/api";
import type { Lease } from "@aspenjs/api/views";
import { assert, unlessAborted } from "@aspenjs/runtime/internal";
import type { Context } from "../context.ts";
import { transaction } from "../transactions/write-batcher.ts";
import { expectRelease, writeClaims } from "./claim-writes.ts";
import { removeWith } from "./claims.ts";

/** After this time a waiter reads and watches by itself, so that it notices claims that others delete. */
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

  /** For the waiter. @returns a revision at which its claim was the first, if the release has shown one (COL2) */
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

  /** For the holder, in place of `removeKeys`. @returns `undefined` if the waiter no longer relies on it */
  release(lease: Lease, key: string): Promise<number | undefined> | undefined {
    if (this.#state !== "waiting") return undefined;
    this.#state = "releasing";
    const range = { kind: "prefix", prefix: this.#prefix } as const;
    const command = transaction([
      { kind: "delete", key },
      { kind: "scan", range, limit: 1, keysOnly: true },
    ]);
    const attempt = async (): Promise<number> => {
      const { results, revision } = await writeClaims(this.#context, { line: this.#prefix, command });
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
