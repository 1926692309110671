/**
 * Reads the journals that workers of releases 0.5.0 and 0.6.0 have written.
 *
 * - Release 0.5.0 knows only the records under `steps/`, and stores no `order` in them. It deletes the other records with
 *   the job. When it finishes a sleep or a step that a later release began, it leaves the record under `waits/` behind,
 *   as a crash can do in any release.
 * - Release 0.6.0 stores no `isKept`, and no `parent` of a parallel call.
 */
import type { JournalEntry, Note, Wait } from "../records.ts";

/**
 * Whether a replay must return this result even if the journal also has a failure of the same step. Release 0.5.0, whose
 * results have no `order`, ignores a stored failure and runs the step again. The job has then continued with the result.
 */
export function overrulesFailure(result: JournalEntry | undefined): boolean {
  return result !== undefined && result.order === undefined;
}

/**
 * Whether the handler has acted on a note (QW6). Release 0.6.0 does not store `isKept`, so a step that finished after the
 * note is the only evidence.
 * @param lastStepOrder the sequence number of the step or sleep that finished last
 */
export function wasActedOn({ isKept, order }: Note, lastStepOrder: number): boolean {
  return isKept ?? order < lastStepOrder;
}

/**
 * Returns the record of a sleep that the job's header says is over. The stored record may not show that, because release
 * 0.5.0 stores no deadline when it begins a sleep, and does not mark the record when `wake` ends the sleep.
 */
export function endedWait(stored: Wait | undefined, nowMs: number): Wait {
  return { dueMs: nowMs, untilMs: 0, wokenMs: nowMs, ...stored };
}
