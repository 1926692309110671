import type { Revision, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { onAbort, SerialQueue, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import type { Lease } from "@aspenjs/store-kit";
import { isOutage } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  backOff,
  type Context,
  mayHaveApplied,
  settledWithin,
  untilChanged,
} from "@aspenjs/store-kit/internal/primitives";
import { REMOVAL_WAIT_MS, removeKeys } from "../locks/claims.ts";

export interface PresenceRequest {
  readonly key: string;
  readonly value: Uint8Array;
  readonly signal: AbortSignal | undefined;
  readonly onError: (error: unknown) => void;
  /** The key is written only if the compares hold. */
  readonly condition?: Pick<TransactionCommand, "compares" | "failure"> & {
    errorOf(result: TransactionResult): AspenError;
  };
}

/**
 * Keeps one key present while this process lives, such as the registration of an instance. The key is bound to the
 * shared lease, and is written again with its latest value whenever it is deleted or expires.
 */
export class Presence {
  readonly #firstContext: Context;
  readonly #request: PresenceRequest;
  readonly #stop: AnySignal;
  #value: Uint8Array;
  /** The lease of the last write that was sent. */
  #lease: Lease | undefined;
  /** Runs the writes one after the other, so that an earlier value cannot overwrite a later one. */
  readonly #writes = new SerialQueue();
  /** The signal of the current watch of the key. Aborting it ends the watch, and the key is then written again. */
  #watching: AnySignal | undefined;
  #closed: Promise<void> | undefined;

  /** Writes the key and starts to keep it present. Resolves when the key exists. */
  static async open(context: Context, request: PresenceRequest): Promise<Presence> {
    const presence = new Presence(context, request);
    try {
      const revision = await unlessAborted(presence.#write(), presence.#stop.signal);
      void presence.#keep(revision);
    } catch (error) {
      await settledWithin(context.retryClock, REMOVAL_WAIT_MS, presence.close());
      throw error;
    }
    onAbort(presence.#stop.signal, () => void presence.close().catch(request.onError));
    return presence;
  }

  private constructor(context: Context, request: PresenceRequest) {
    this.#firstContext = context;
    this.#request = request;
    this.#value = request.value;
    this.#stop = new AnySignal(request.signal, context.finalClosing);
  }

  /**
   * The context of the client's current cluster. If the cluster is replaced, the key is written again in the new
   * cluster.
   */
  get #context(): Context {
    return this.#firstContext.current;
  }

  /**
   * Replaces the value. If the write fails because of an outage, the call rejects, but the value is still written
   * later.
   */
  async update(value: Uint8Array, signal: AbortSignal | undefined): Promise<void> {
    throwIfAborted(signal);
    await unlessAborted(this.#write(value), signal);
  }

  close(): Promise<void> {
    if (this.#closed !== undefined) return this.#closed;
    this.#closed = this.#writes.settled.then(() => this.#remove());
    this.#stop.abort(new AspenError("shutting_down", "the registration is closed", { retryable: false }));
    return this.#closed;
  }

  /** Deletes the key, unless another process has taken it over and bound it to its own lease. */
  async #remove(): Promise<void> {
    const { key } = this.#request;
    const lease = this.#lease;
    if (lease === undefined) return;
    await removeKeys(this.#context, lease, [key], { key, target: "lease", operator: "=", number: lease.id });
  }

  #write(update?: Uint8Array): Promise<Revision> {
    return this.#writes.run(async () => {
      const before = this.#value;
      this.#value = update ?? before;
      try {
        return await this.#context.sharedLease.withLease({ signal: this.#stop.signal }, (lease) => this.#set(lease));
      } catch (error) {
        if (!isOutage(error) && !mayHaveApplied(error)) this.#value = before;
        else this.#watching?.abort();
        throw error;
      }
    });
  }

  async #set(lease: Lease): Promise<Revision> {
    const { key, condition } = this.#request;
    const { compares = [], failure = [] } = condition ?? {};
    throwIfAborted(this.#stop.signal);
    this.#lease = lease;
    const success = [{ kind: "set", key, value: this.#value, leaseId: lease.id } as const];
    const { signal } = lease;
    // The lease's signal stops the client from retrying this write, which could otherwise overwrite a later value.
    const writing = this.#context.store.write({ kind: "transaction", compares, success, failure }, { signal });
    const result = await unlessAborted(writing, signal);
    if (condition !== undefined && !result.succeeded) throw condition.errorOf(result);
    return result.revision;
  }

  async #keep(firstRevision: Revision): Promise<void> {
    const { signal } = this.#stop;
    let writtenAt: Revision | undefined = firstRevision;
    let isReported = false;
    for (let failureCount = 0; !signal.aborted;) {
      try {
        if (writtenAt !== undefined) await this.#untilGone(writtenAt);
        writtenAt = await this.#write();
        isReported = false;
        failureCount = 0;
      } catch (error) {
        if (signal.aborted || AspenError.isCode(error, "shutting_down")) return;
        if (!isOutage(error) && !isReported) {
          isReported = true;
          this.#request.onError(error);
        }
        // A watch that has failed starts again where it was; a write that has failed is repeated.
        if (this.#watching === undefined || this.#watching.signal.aborted) writtenAt = undefined;
        await backOff(this.#context, failureCount, signal);
        if (this.#watching?.signal.aborted === true) writtenAt = undefined;
        failureCount += 1;
      }
    }
  }

  /**
   * Resolves when the key must be written again: it is or may be deleted, its lease is lost, or an update has failed.
   */
  async #untilGone(afterRevision: Revision): Promise<void> {
    const { key } = this.#request;
    const watching = new AnySignal(this.#stop.signal, this.#lease?.signal);
    const { signal } = watching;
    this.#watching = watching;
    const isDone = (changes: readonly { readonly kind: string }[]): boolean => changes[0]?.kind === "delete";
    try {
      await untilChanged(this.#context, { first: key, last: key, afterRevision, signal, isDone });
      watching.abort();
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      watching.detach();
    }
  }
}
