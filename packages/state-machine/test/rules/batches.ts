import type { CommandResult, KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry } from "@aspenjs/ports";

/** Applies the entries in batches, repeating these sizes. */
export async function applyInBatches(
  machine: KeyValueStateMachine,
  entries: readonly LogEntry[],
  batchSizes: readonly number[],
): Promise<(CommandResult | undefined)[]> {
  const results: (CommandResult | undefined)[] = [];
  for (let start = 0, batch = 0; start < entries.length; batch += 1) {
    const size = batchSizes[batch % batchSizes.length] ?? 1;
    const outcome = await machine.apply(entries.slice(start, start + size));
    if (outcome.kind !== "applied") throw new Error(outcome.fault.message);
    results.push(...outcome.results);
    start += size;
  }
  return results;
}
