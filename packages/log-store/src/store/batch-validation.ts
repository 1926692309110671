import type { HardState, LogId, LogState, LogWriteBatch } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";

/** Throws unless the condition holds. By default that is an assertion; a user's call gets an `AspenError` instead. */
type Demand = (condition: boolean, problem: string) => void;

/**
 * Asserts that a batch follows from `state`, which includes all earlier calls. A violation is a bug of consensus, not a fault
 * of the disk, and must not be stored.
 */
export function assertLogWriteBatch(state: LogState, batch: LogWriteBatch, demand: Demand = assert): void {
  if (batch.hardState !== undefined) assertHardStateFollows(state.hardState, batch.hardState, demand);
  if (batch.truncateFrom !== undefined) {
    demand(batch.truncateFrom > state.purged.index, `truncation at ${batch.truncateFrom} reaches purged entries`);
    demand(batch.truncateFrom > state.committed, `truncation at ${batch.truncateFrom} reaches committed entries`);
  }
  const keptThrough = Math.min(state.last.index, (batch.truncateFrom ?? Infinity) - 1);
  let expectedIndex = keptThrough + 1;
  for (const entry of batch.entries) {
    demand(entry.index === expectedIndex, "an entry does not have the index after that of the entry before it");
    expectedIndex += 1;
  }
  if (batch.committed !== undefined) {
    demand(batch.committed >= state.committed, "committed goes back");
    demand(batch.committed < expectedIndex, "committed is beyond the last entry");
  }
}

/** Asserts that a term has one vote, which never changes, and that terms never decrease (dissertation section 3.4). */
function assertHardStateFollows(before: HardState, after: HardState, demand: Demand): void {
  demand(after.term >= before.term, `term goes back from ${before.term} to ${after.term}`);
  const isVoteKept = after.term > before.term || before.vote === undefined || before.vote === after.vote;
  demand(isVoteKept, `the vote of term ${before.term} changes from ${before.vote} to ${after.vote}`);
}

/** @param termAt the term of the entry at `through.index`; `undefined` when the log does not hold it */
export function assertPurge(
  state: LogState,
  through: LogId,
  termAt: number | undefined,
  demand: Demand = assert,
): void {
  demand(through.index <= state.last.index, `purge through ${through.index} goes beyond the last entry`);
  demand(termAt === through.term, `purge through term ${through.term}, but entry ${through.index} has ${termAt}`);
}

export function assertReset(state: LogState, to: LogId, demand: Demand = assert): void {
  demand(to.index >= state.purged.index, `the new start ${to.index} lies before the purge point`);
  demand(to.index >= state.committed, `the new start ${to.index} lies before the committed index`);
}
