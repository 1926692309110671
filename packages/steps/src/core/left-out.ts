/** Finds the finished steps and sleeps of earlier runs that this run has not reached (QW8, QW15). */
import { AspenError } from "@aspenjs/runtime";
import { sequenceTestOf } from "../migrations/journal-entries.ts";
import type { JournalEntry } from "../records.ts";

const NAMES_MAX = 20;

type Finished = readonly (readonly [name: string, record: JournalEntry])[];

/**
 * @param finished the records of the finished steps and sleeps
 * @param step the step whose function is checked. Without it, the calls outside of all steps are checked.
 */
export function leftOutOf(finished: Finished, hasBegun: (name: string) => boolean, step?: string): string[] {
  // A parallel call whose `parent` is unknown may be nested in any parallel step that finished later. A replay does not
  // call that step's function, so the nested call must not count as left out.
  const mayBeNested = ({ isParallel, parent }: JournalEntry): boolean => isParallel === true && parent === undefined;
  const outer = finished.filter(([name, record]) => hasBegun(name) && record.isParallel && !record.isSleep);
  const outerOrder = Math.max(0, ...outer.map(([, { order = 0 }]) => order));
  return finished
    .filter(([name, { parent }]) => !hasBegun(name) && (parent ?? undefined) === step)
    .filter(([, record]) => !mayBeNested(record) || (record.order ?? 0) >= outerOrder)
    .map(([name]) => name);
}

/**
 * Returns the finished steps that ran one after the other, and that the run must reach before it begins a new step. A
 * sleep is not among them, because it has no effect that a new step could repeat.
 * @param finished the records of the finished steps and sleeps, and of the final failures
 * @param step the step in whose function the new step is called, if any
 */
export function skippedStepsOf(finished: Finished, hasBegun: (name: string) => boolean, step?: string): Finished {
  const reached = finished.flatMap(([name, record]) => (hasBegun(name) ? record : []));
  const isInSequence = sequenceTestOf(reached);
  const reachedOrder = Math.max(0, ...reached.map(({ order = 0 }) => order));
  const names = new Set(finished.map(([name]) => name));
  // A step that has not finished has no record, so the steps inside it are the only sign that the run has left it out.
  const isOrphan = ({ parent, order = 0 }: JournalEntry): boolean =>
    typeof parent === "string" && !hasBegun(parent) && !names.has(parent) && order > reachedOrder;
  return finished
    .filter(([name, record]) => !hasBegun(name) && !record.isSleep && isInSequence(record))
    .filter(([, record]) => (record.parent ?? undefined) === step || (step === undefined && isOrphan(record)))
    .toSorted(([, left], [, right]) => (left.order ?? 0) - (right.order ?? 0));
}

export function otherPathError(id: string, names: readonly string[]): AspenError {
  const leftOut = listOf(names);
  return new AspenError(
    "conflict",
    `job ${JSON.stringify(id)} has taken another path, and has left out the finished steps or sleeps ${leftOut}; ` +
      "the usual causes are a renamed or removed step, a clock or a timer outside of steps, a changed error, " +
      "and a failed step that was repeated and has now succeeded; the job goes on, so check its effects",
    { details: { id, leftOut } },
  );
}

export function skippedStepsError(id: string, step: string, names: readonly string[]): AspenError {
  const leftOut = listOf(names);
  return new AspenError(
    "conflict",
    `job ${JSON.stringify(id)} does not begin the new step "${step}", because it has left out the finished steps ${leftOut}; ` +
      "check its effects, and undo any deploy that has renamed, added or removed a step; " +
      `if the code stays as it is, dead.retry accepts the new path, and runs "${step}" despite ${leftOut}`,
    { details: { id, step, leftOut } },
  );
}

function listOf(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  const shown = names.slice(0, NAMES_MAX).map((name) => JSON.stringify(name));
  return shown.join(", ") + more;
}
