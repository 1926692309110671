/**
 * Collects the steps of concurrent calls and sends them in one transaction, which costs the cluster far less than one
 * transaction for each call. Counters, rate limits and additions of jobs use it.
 *
 * QB1  Steps take effect in the order of their calls. A batch that needs several transactions sends one at a time.
 */
import type { CallOptions, KeyValueStore, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import type { AspenError } from "@aspenjs/runtime";
import { abandonedError, assert, bindToContext, onAbort } from "@aspenjs/runtime/internal";
import { notApplied } from "../environment/retries.ts";
import { withDetails } from "../pipeline/call.ts";
import { type BatchedCall, countFitting, sendTogether } from "./transactions.ts";

interface Call extends BatchedCall {
  state: "waiting" | "sent" | "aborted";
  /**
   * Sends this call when it is alone in its transaction. For the first call of a batch, it runs in the caller's
   * asynchronous context, so that the write appears in the caller's trace.
   */
  readonly sendAlone: typeof sendTogether;
}

/**
 * Returns options that exempt a write from the client's limit on waiting calls. Calls in a batch do not count towards
 * that limit, so the limit must not reject a call that happens to be sent alone.
 */
export function unbounded(signal?: AbortSignal): CallOptions {
  return withDetails(signal && { signal }, { parent: {} });
}

/** A batch of calls, sent in as few transactions as they fit into. Their steps must not set or delete keys directly. */
export class TransactionBatch {
  /** The collected calls, or `undefined` once the batch has been sent or rejected. */
  #calls: Call[] | undefined = [];

  get isOpen(): boolean {
    return this.#calls !== undefined;
  }

  get callCount(): number {
    return this.#calls?.length ?? 0;
  }

  add(command: TransactionCommand, signal: AbortSignal | undefined): Promise<TransactionResult> {
    assert(this.#calls !== undefined, "only an open batch accepts calls");
    const { promise, resolve, reject } = Promise.withResolvers<TransactionResult>();
    const sendAlone = this.#calls.length === 0 ? bindToContext(sendTogether) : sendTogether;
    const call: Call = { command, resolve, reject, state: "waiting", sendAlone };
    this.#calls.push(call);
    if (signal === undefined) return promise;
    return promise.finally(
      onAbort(signal, () => {
        reject(abandonedError(signal, { outcome: call.state === "sent" ? "unknown" : "not_applied" }));
        call.state = "aborted";
      }),
    );
  }

  /**
   * Sends the batch, and settles all its calls.
   * @returns the error if the cluster could not be reached
   */
  async send(store: KeyValueStore, options: CallOptions | undefined): Promise<AspenError | undefined> {
    const calls = this.#close();
    while (calls.length > 0) {
      const count = countFitting(calls, ({ command }) => command.success);
      const outage = await sendTransaction(store, calls.splice(0, count), options);
      if (outage === undefined) continue;
      // The remaining calls fail at once, because each further transaction would wait for its own deadline.
      const error = notApplied(outage);
      for (const call of calls) call.reject(error);
      return outage;
    }
    return undefined;
  }

  /** Like `send`, but sends each call as a separate write. All writes are handed to the store synchronously. */
  async sendEach(store: KeyValueStore, options: CallOptions | undefined): Promise<AspenError | undefined> {
    return (await Promise.all(this.#close().map((call) => sendTransaction(store, [call], options)))).find(Boolean);
  }

  /** Rejects the calls with the error, unless the batch has been sent. */
  reject(error: unknown): void {
    for (const call of this.#close()) call.reject(error);
  }

  #close(): Call[] {
    const calls = this.#calls ?? [];
    this.#calls = undefined;
    return calls;
  }
}

async function sendTransaction(
  store: KeyValueStore,
  fitting: readonly Call[],
  options: CallOptions | undefined,
): Promise<AspenError | undefined> {
  const calls = fitting.filter(({ state }) => state !== "aborted");
  const [first] = calls;
  if (first === undefined) return undefined;
  for (const call of calls) call.state = "sent";
  const outcome = await (calls.length === 1 ? first.sendAlone : sendTogether)(store, calls, options);
  if (outcome !== "rejected") return outcome;
  let outage: AspenError | undefined;
  for (const call of calls) outage = await sendTransaction(store, [call], options);
  return outage;
}
