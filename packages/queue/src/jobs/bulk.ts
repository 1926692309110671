import type { KeyRange, KeyValueEntry, TransactionCommand } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { scanPages, type WaitOptions } from "@aspenjs/store-kit";
import { countFitting, transaction } from "@aspenjs/store-kit/internal/primitives";
import type { AnyQueue } from "../queue-parts.ts";
import { type Found, foundAt } from "./find.ts";
import { isSuccessorId } from "./successors.ts";

/**
 * Returns the error with the outcome `unknown`. It is for a call that makes several writes, of which earlier ones may
 * have taken effect although this one has failed.
 */
export function partlyDone(error: unknown): unknown {
  if (!(error instanceof AspenError) || error.code === "forbidden") return error;
  const { code, message, retryable, details } = error;
  return new AspenError(code, message, { details: { ...details, outcome: "unknown" }, retryable, cause: error });
}

/**
 * Sends independent transactions, packed into few writes. The writes go one after the other, because a client compares
 * the key ranges of all its concurrent writes, which is slow for many.
 * @returns how many of the transactions have succeeded
 */
export async function writeAll(
  queue: AnyQueue,
  commands: readonly TransactionCommand[],
  options?: WaitOptions,
): Promise<number> {
  const write = async (batch: TransactionCommand[]): Promise<number> => {
    try {
      const { results } = await queue.context.store.write(transaction(batch), options);
      return results.filter((result) => result.kind === "transaction" && result.succeeded).length;
    } catch (error) {
      // A batch that is too large is split in half. Its size cannot be known beforehand, because only the cluster knows
      // how many step results the jobs have stored.
      if (batch.length === 1 || !AspenError.isCode(error, "batch_too_large")) throw partlyDone(error);
      return (await write(batch.splice(0, batch.length / 2))) + (await write(batch));
    }
  };
  let count = 0;
  for (const left = [...commands]; left.length > 0;) {
    count += await write(
      left.splice(
        0,
        countFitting(left, (command) => [command]),
      ),
    );
  }
  return count;
}

/**
 * Applies `commandOf` to each job that is in the range when the call starts, so the call ends even if more jobs arrive.
 * @returns the number of jobs that were changed
 */
export async function changeAll(
  queue: AnyQueue,
  range: KeyRange,
  options: WaitOptions | undefined,
  commandOf: (
    found: Found,
    nextOnPage: KeyValueEntry | undefined,
  ) => Promise<TransactionCommand | undefined> | TransactionCommand | undefined,
): Promise<number> {
  let count = 0;
  let startRevision: number | undefined;
  for await (const { entries, revision } of scanPages(queue.context.store, { range }, options)) {
    startRevision ??= revision;
    const commands: TransactionCommand[] = [];
    for (const [position, entry] of entries.entries()) {
      if (entry.createRevision > startRevision || isSuccessorId(queue.keys, entry.key)) continue;
      const command = await commandOf(await foundAt(queue, entry, options), entries[position + 1]);
      if (command !== undefined) commands.push(command);
      // The commands are sent after each large job, because a whole page of large jobs would not fit into memory.
      if (entry.blob !== undefined) count += await writeAll(queue, commands.splice(0), options);
    }
    count += await writeAll(queue, commands, options);
  }
  return count;
}
