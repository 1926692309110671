/**
 * Sends the steps of concurrent calls in one transaction, which costs the cluster far less than one for each.
 *
 * Invariants
 * QB1  Steps take effect in the order of their calls, because one transaction is under way at a time.
 * QB2  A call fails for its own steps only: after a refusal, the calls of a transaction are sent one by one.
 */
import {
  type CallOptions,
  type KeyValueStore,
  limits,
  type OperationResult,
  type TransactionCommand,
  type TransactionOperation,
  type TransactionResult,
} from "@aspenjs/api";
import { isOutage, type OpenTurn, orderOf, transactionByteLength, transactionShape } from "@aspenjs/api/internal";
import { AspenError } from "@aspenjs/runtime";
import {
  abandonedError,
  assert,
  bindToContext,
  onAbort,
  outsideContext,
  throwIfAborted,
} from "@aspenjs/runtime/internal";
import type { Context } from "./context.ts";
import { mayHaveApplied } from "./retry.ts";

/**
 * The most bytes in one batch. It is far below the limit of a command, so that a full batch does not delay other
 * clients.
 */
const BATCH_BYTES_MAX = 1_048_576;

export interface BatchedCall {
  readonly command: TransactionCommand;
  readonly resolve: (result: TransactionResult) => void;
  readonly reject: (error: unknown) => void;
}

interface Call extends BatchedCall {
  state: "waiting" | "sent" | "aborted";
  /**
   * `sendTogether`, bound to the caller's asynchronous context, for when this call is sent alone. Only a call that
   * finds the batcher idle gets it, because later ones almost always share a transaction.
   */
  sendAlone?: typeof sendTogether;
}

/** The calls that are sent together, as far as they fit into a transaction. */
interface Round {
  readonly calls: Call[];
  /** Their place in the order of the client's calls. Calls that name no key take it only when they are sent. */
  readonly turn: OpenTurn | undefined;
  readonly changedKeys: Set<string>;
}

export function transaction(
  success: readonly TransactionOperation[],
  compares: TransactionCommand["compares"] = [],
  failure: readonly TransactionOperation[] = [],
): TransactionCommand {
  return { kind: "transaction", compares, success, failure };
}

/** How many of the first items fit into one transaction; at least one. */
export function countFitting<Item>(
  items: readonly Item[],
  stepsOf: (item: Item) => readonly TransactionOperation[],
  spareItems = 0,
): number {
  let itemCount = spareItems;
  const commands: TransactionCommand[] = [];
  for (const item of items) {
    const command = transaction(stepsOf(item));
    itemCount += transactionShape(command).itemCount;
    if (commands.length > 0 && itemCount > limits.transactionItemsMax) break;
    commands.push(command);
  }
  // A single item is sent whatever its size, so its bytes are not measured, which takes much longer than counting
  // steps.
  if (commands.length <= 1) return commands.length;
  let byteLength = 0;
  const position = commands.findIndex((command) => (byteLength += transactionByteLength(command)) > BATCH_BYTES_MAX);
  return position < 0 ? commands.length : Math.max(1, position);
}

/** Applies the steps together, perhaps with those of other calls. They must not set or delete keys directly. */
export async function writeBatched(
  context: Context,
  steps: readonly TransactionOperation[],
  signal?: AbortSignal,
): Promise<readonly OperationResult[]> {
  throwIfAborted(signal);
  throwIfAborted(context.closing);
  return (await context.state.get(WriteBatcher).write(transaction(steps), signal)).results;
}

/** As `writeBatched`, for steps on one key. They keep their place among all calls of the client on that key. */
export async function writeInOrder(
  context: Context,
  key: string,
  steps: readonly TransactionOperation[],
  signal?: AbortSignal,
): Promise<readonly OperationResult[]> {
  throwIfAborted(signal);
  throwIfAborted(context.closing);
  return (await context.state.get(OrderedBatcher).write(transaction(steps), signal, key)).results;
}

/** Whether `writeInOrder` is about to change the key. */
export function isChanging(context: Context, key: string): boolean {
  return context.state.get(OrderedBatcher).isChanging(key);
}

class WriteBatcher {
  readonly #context: Context;
  #waiting: Round[] = [];
  #sent: Round | undefined;
  #isSending = false;

  constructor(context: Context) {
    this.#context = context;
  }

  isChanging(key: string): boolean {
    return [this.#sent, this.#waiting.at(-1)].some((round) => round?.changedKeys.has(key) === true);
  }

  write(command: TransactionCommand, signal: AbortSignal | undefined, key?: string): Promise<TransactionResult> {
    const { promise, resolve, reject } = Promise.withResolvers<TransactionResult>();
    const call: Call = { command, resolve, reject, state: "waiting" };
    const round = this.#roundFor(key);
    round.calls.push(call);
    if (key !== undefined && command.success[0]?.kind !== "get") round.changedKeys.add(key);
    if (!this.#isSending) {
      this.#isSending = true;
      call.sendAlone = bindToContext(sendTogether);
      void outsideContext(() => this.#context.delayClose(() => this.#sendAll()));
    }
    if (signal === undefined) return promise;
    return promise.finally(
      onAbort(signal, () => {
        reject(abandonedError(signal, { outcome: call.state === "sent" ? "unknown" : "not_applied" }));
        call.state = "aborted";
      }),
    );
  }

  #roundFor(key: string | undefined): Round {
    const last = this.#waiting.at(-1);
    if (last !== undefined && (key === undefined || last.turn?.add(key) === true)) return last;
    const turn = key === undefined ? undefined : orderOf(this.#context.origin).openTurn();
    this.#waiting.push({ calls: [], turn, changedKeys: new Set() });
    return this.#roundFor(key);
  }

  async #sendAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      // Waiting one turn of the event loop lets more calls join, such as the next calls of callers that have just got
      // results.
      await new Promise<void>((resolve) => this.#context.retryClock.defer(resolve));
      const rounds = this.#waiting;
      this.#waiting = [];
      try {
        for (const round of rounds) {
          await (round.turn?.run((options) => this.#sendRound(round, options)) ?? this.#sendRound(round, undefined));
        }
      } catch (error) {
        // After an outage the remaining calls fail at once, because each further transaction would wait for its own
        // deadline.
        for (const { calls, turn } of rounds) {
          rejectUnsent(calls, error);
          turn?.end();
        }
      }
    }
    this.#isSending = false;
  }

  /** Removes the calls from the round as it sends them. @throws AspenError if the cluster could not be reached */
  async #sendRound(round: Round, options: CallOptions | undefined): Promise<void> {
    const { calls } = round;
    while (calls.length > 0) {
      this.#sent = round;
      const count = countFitting(calls, ({ command }) => command.success);
      const outage = await this.#send(calls.splice(0, count), options);
      this.#sent = undefined;
      if (outage !== undefined) throw outage;
    }
  }

  /**
   * Sends a batch, and its calls one by one if the store refuses it.
   * @returns the error if the cluster could not be reached
   */
  async #send(batch: readonly Call[], options: CallOptions | undefined): Promise<AspenError | undefined> {
    const calls = batch.filter(({ state }) => state !== "aborted");
    if (calls.length === 0) return undefined;
    for (const call of calls) call.state = "sent";
    const send = (calls.length === 1 ? calls[0]?.sendAlone : undefined) ?? sendTogether;
    const outcome = await send(this.#context.store, calls, options);
    if (outcome !== "refused") return outcome;
    let outage: AspenError | undefined;
    for (const call of calls) outage = await this.#send([call], options);
    return outage;
  }
}

/** Calls with a key have a batcher of their own, because a transaction cannot mix calls with and without a turn. */
class OrderedBatcher extends WriteBatcher {}

function rejectUnsent(calls: readonly Call[], cause: unknown): void {
  const error =
    cause instanceof AspenError
      ? new AspenError(cause.code, cause.message, { details: { outcome: "not_applied" }, cause })
      : cause;
  for (const call of calls) call.reject(error);
}

/**
 * Sends the commands as one transaction, and settles each call with its part of the result.
 * @returns the error of an outage; or `refused` if the store has refused the batch. No call is settled then, and each
 * must be sent alone, so that it fails only for its own steps (QB2, COT3).
 */
export async function sendTogether(
  store: KeyValueStore,
  calls: readonly BatchedCall[],
  options?: CallOptions,
): Promise<AspenError | "refused" | undefined> {
  try {
    const [first] = calls;
    if (first !== undefined && calls.length === 1) {
      first.resolve(await store.write(first.command, options));
      return undefined;
    }
    const steps = calls.flatMap(({ command }) => (command.compares.length === 0 ? command.success : command));
    const whole = await store.write(transaction(steps), options);
    let position = 0;
    for (const { command, resolve } of calls) {
      const isNested = command.compares.length > 0;
      const own = isNested ? whole.results[position++] : whole;
      assert(own?.kind === "transaction", "a step has a result of its kind");
      const results = isNested ? own.results : own.results.slice(position, (position += command.success.length));
      resolve({ kind: "transaction", succeeded: own.succeeded, results, revision: whole.revision });
    }
    return undefined;
  } catch (error) {
    if (calls.length > 1 && !isOutage(error) && !mayHaveApplied(error)) return "refused";
    for (const call of calls) call.reject(error);
    return error instanceof AspenError && isOutage(error) ? error : undefined;
  }
}
