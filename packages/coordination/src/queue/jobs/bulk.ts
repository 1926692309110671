import type { KeyRange, KeyValueEntry, TransactionCommand } from "@aspenjs/api";
import { scanPages } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import type { WaitOptions } from "../../signals.ts";
import { countFitting, transaction } from "../../transactions/write-batcher.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { foundAt, type Found } from "./find.ts";

/** The outcome of one write is not that of a call with several. */
export function partlyDone(error: unknown): unknown {
  if (!(error instanceof AspenError) || error.code === "forbidden") return error;
  const { code, message, retryable, details } = error;
  return new AspenError(code, message, { details: { ...details, outcome: "unknown" }, retryable, cause: error });
}

/**
 * Sends independent transactions in few writes. They take turns, because a client compares the ranges of all writes under way.
 * @returns how many have succeeded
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
      // Only the cluster knows how many steps the jobs have stored.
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

/** Changes the jobs that are in the range at the start, so it ends although more arrive. @returns their number */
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
      if (entry.createRevision > startRevision) continue;
      const command = await commandOf(await foundAt(queue, entry, options), entries[position + 1]);
      if (command !== undefined) commands.push(command);
      // A page of large jobs would not fit into memory.
      if (entry.blob !== undefined) count += await writeAll(queue, commands.splice(0), options);
    }
    count += await writeAll(queue, commands, options);
  }
  return count;
}
