/**
 * Sends the steps of concurrent calls in one transaction, which costs the cluster far less than one for each.
 *
 * Invariants
 * QB1  Steps take effect in the order of their calls, because one transaction of a round is under way at a time.
 * QB2  A call fails for its own steps only: after a refusal, the calls of a transaction are sent one by one.
 */
import type { CallOptions, KeyValueStore, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import type { AspenError } from "@aspenjs/runtime";
import { abandonedError, assert, bindToContext, onAbort } from "@aspenjs/runtime/internal";
import { notApplied } from "../environment/retries.ts";
import { withDetails } from "../pipeline/call.ts";
import { type BatchedCall, countFitting, sendTogether } from "./transactions.ts";

interface Call extends BatchedCall {
  state: "waiting" | "sent" | "aborted";
  /** The first call of a round may stay alone, so it has `sendTogether` bound to its caller's asynchronous context. */
  readonly sendAlone: typeof sendTogether;
}

/**
 * Returns options that exempt a write from the client's limit on waiting calls. Calls in a round do not count towards
 * that limit, so one that is sent alone must not be refused either.
 */
export function unbounded(signal?: AbortSignal): CallOptions {
  return withDetails(signal && { signal }, { parent: {} });
}

/** The calls that are sent together, as far as they fit into a transaction. They must not set or delete keys directly. */
export class TransactionBatch {
  /** The collected calls, or `undefined` once the round has been sent or rejected. */
  #calls: Call[] | undefined = [];

  get isOpen(): boolean {
    return this.#calls !== undefined;
  }

  get callCount(): number {
    return this.#calls?.length ?? 0;
  }

  add(command: TransactionCommand, signal: AbortSignal | undefined): Promise<TransactionResult> {
    assert(this.#calls !== undefined, "only an open round is given calls");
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

  /** Settles all calls. @returns the error if the cluster could not be reached */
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

  /** As `send`, but each call is a write of its own, and all have been made when this returns. */
  async sendEach(store: KeyValueStore, options: CallOptions | undefined): Promise<AspenError | undefined> {
    return (await Promise.all(this.#close().map((call) => sendTransaction(store, [call], options)))).find(Boolean);
  }

  /** Fails the calls, unless the round has been sent. */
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
  if (outcome !== "refused") return outcome;
  let outage: AspenError | undefined;
  for (const call of calls) outage = await sendTransaction(store, [call], options);
  return outage;
}
