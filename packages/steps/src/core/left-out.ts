/** Finds the finished steps and sleeps of earlier runs that this run has not reached (QW8). */
import { AspenError } from "@aspenjs/runtime";
import type { JournalEntry } from "../records.ts";

const NAMES_MAX = 20;

/**
 * @param finished the records of the finished steps and sleeps
 * @param step the step whose function is checked. Without it, the calls outside of all steps are checked.
 */
export function leftOutOf(
  finished: readonly (readonly [name: string, record: JournalEntry])[],
  hasBegun: (name: string) => boolean,
  step?: string,
): string[] {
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

export function otherPathError(id: string, names: readonly string[]): AspenError {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  const leftOut = `${names
    .slice(0, NAMES_MAX)
    .map((name) => JSON.stringify(name))
    .join(", ")}${more}`;
  return new AspenError(
    "conflict",
    `job ${JSON.stringify(id)} has taken another path, and has left out the finished steps or sleeps ${leftOut}; ` +
      "the usual causes are a renamed or removed step, a clock or a timer outside of steps, a changed error, " +
      "and a rethrown failure whose step has now succeeded; the job goes on, so check its effects",
    { details: { id, leftOut } },
  );
}
