/**
 * Reads the journals that workers of releases 0.5.0 to 0.8.0 have written.
 *
 * - Release 0.5.0 knows only the records under `steps/`, and stores no `order` in them. It deletes the other records with
 *   the job. When it finishes a sleep or a step that a later release began, it leaves the record under `waits/` behind,
 *   as a crash can do in any release.
 * - Release 0.6.0 stores no `isKept`, and no `parent` of a parallel call.
 * - Release 0.8.0 stores no `isFollowed` and no `isSequential`. It ignores `repeated` and `accepted` notes, and leaves them
 *   in place because they have `isKept`.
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
 * Whether another step has begun after a failure (QW6). Release 0.8.0 stores only `isKept`, which a sleep sets too, so a
 * step that finished after the failure is the only evidence.
 * @param lastStepOrder the sequence number of the step that finished last
 */
export function wasFollowed(note: Note, lastStepOrder: number): boolean {
  // A step whose result has no JSON form has both a failure and a later result, which is not that of another step.
  if (note.fatal === "refused") return false;
  return note.isFollowed ?? (note.error !== undefined && note.isKept !== false && note.order < lastStepOrder);
}

/**
 * Returns a test for whether a run must reach a finished step before it begins a new one (QW15). Release 0.8.0 lets a job
 * continue without a finished step, for example after a deploy has removed it. The job may have done so if this run has
 * reached a later entry of that release, and the step then stays left out.
 * @param reached the journal entries that this run has reached
 */
export function sequenceTestOf(reached: readonly JournalEntry[]): (entry: JournalEntry) => boolean {
  const passedOrder = Math.max(
    0,
    ...reached.map(({ isSequential, order = 0 }) => (isSequential === undefined ? order : 0)),
  );
  return ({ isSequential, isParallel, order = 0 }) => isSequential ?? (isParallel !== true && order > passedOrder);
}

/**
 * Returns the record of a sleep that the job's header says is over. The stored record may not show that, because release
 * 0.5.0 stores no deadline when it begins a sleep, and does not mark the record when `wake` ends the sleep.
 */
export function endedWait(stored: Wait | undefined, nowMs: number): Wait {
  return { dueMs: nowMs, untilMs: 0, wokenMs: nowMs, ...stored };
}
