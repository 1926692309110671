/**
 * Joins the steps of several calls into one transaction, and splits its result.
 *
 * QB2  A call fails only for its own steps. If the store rejects a shared transaction, each call is sent again alone.
 *      For example, an addition to a key that contains no integer does not fail the additions to other counters.
 */
import {
  type CallOptions,
  type KeyValueStore,
  limits,
  type TransactionCommand,
  type TransactionOperation,
  type TransactionResult,
} from "@aspenjs/kv";
import { transactionByteLength, transactionShape } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { isOutage } from "../environment/retries.ts";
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

export function transaction(
  success: readonly TransactionOperation[],
  compares: TransactionCommand["compares"] = [],
  failure: readonly TransactionOperation[] = [],
): TransactionCommand {
  return { kind: "transaction", compares, success, failure };
}

/** Returns how many of the first items fit into one transaction, but at least 1. */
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

/**
 * Sends the commands as one transaction, and settles each call with its part of the result.
 * @returns the error of an outage; or `rejected` if the store has rejected a transaction of several calls. No call is
 * settled then, and the caller must send each call again alone (QB2).
 */
export async function sendTogether(
  store: KeyValueStore,
  calls: readonly BatchedCall[],
  options?: CallOptions,
): Promise<AspenError | "rejected" | undefined> {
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
    if (calls.length > 1 && !isOutage(error) && !mayHaveApplied(error)) return "rejected";
    for (const call of calls) call.reject(error);
    return error instanceof AspenError && isOutage(error) ? error : undefined;
  }
}
