/**
 * Decides which calls a retry makes again (QW6, QW9). The same rules apply to a handler and to the function of a step,
 * and "the code" below means either. A note is the stored failure of a step, or a stored result of `queue.result`.
 */
import { wasActedOn, wasFollowed } from "../migrations/journal-entries.ts";
import type { JournalEntry, Note } from "../records.ts";
import type { Call } from "./open-calls.ts";
import { rejectedTogether, rivalsOf } from "./waiters.ts";

/**
 * Why the code runs again. `errors` has the thrown error and its causes. `step` is the step that called `snooze`, if
 * any.
 */
export type Setback =
  | { readonly kind: "thrown"; readonly errors: readonly unknown[] }
  | { readonly kind: "snooze"; readonly step: Call | undefined };

export interface Past {
  /** The calls that the code has made. */
  readonly calls: readonly Call[];
  /** How many calls had ended when the code gave up. */
  readonly endedCount: number;
  /** The notes of the journal that belong to that code. */
  readonly notes: readonly Note[];
  /** The finished steps and sleeps of the journal. */
  readonly steps: ReadonlyMap<string, JournalEntry>;
}

export interface NextRun {
  /** The failed calls that have ended the code. */
  readonly causes: readonly Call[];
  /** The causes that are not repeated, because another step has begun after them. */
  readonly finalCauses: readonly Call[];
  /** Whether the code would only replay its calls and throw a final failure again. */
  readonly isFutile: boolean;
  readonly forgotten: readonly Note[];
  /** The failed steps that are not repeated because the failure of a parallel step is kept. See `failuresBeside`. */
  readonly kept: readonly Call[];
  /** The names of the sleeps that start anew. */
  readonly restarted: readonly string[];
}

export function planNextRun(past: Past, setback: Setback, scope: "handler" | "step"): NextRun {
  const { calls, notes, steps } = past;
  const causes =
    setback.kind === "snooze"
      ? causeOfSnooze(past, setback.step)
      : calls.filter(({ failure }) => failure !== undefined && setback.errors.includes(failure.error));
  const [lastOrder, lastStepOrder] = [lastOrderOf(steps, true), lastOrderOf(steps, false)];
  const finalOrders = new Set(notes.filter((note) => wasFollowed(note, lastStepOrder)).map(({ order }) => order));
  const { finalCauses = [], others = [] } = Object.groupBy(causes, ({ note }) =>
    finalOrders.has(Number(note?.order)) ? "finalCauses" : "others",
  );
  // If the handler has called a failed step several times, as p-retry does, the next run repeats all of those calls.
  const repeated = new Set(others.map(({ name }) => name));
  const stays = (note: Note): boolean =>
    (note.kind !== "failure" && note.kind !== "result") ||
    finalOrders.has(note.order) ||
    (wasActedOn(note, lastOrder) && !repeated.has(note.name));
  const kept = failuresBeside(calls, new Set(notes.filter(stays).map(({ order }) => order)), finalCauses).filter(
    ({ name }) => !repeated.has(name),
  );
  const keptOrders = new Set(kept.map(({ note }) => note?.order));
  const forgotten = notes.filter((note) => !stays(note) && !keptOrders.has(note.order));
  for (const { name } of forgotten) repeated.add(name);
  const ownSteps = calls.filter(({ kind }) => kind === "step");
  const repeats = ({ name, note }: Call): boolean => (note === undefined ? !steps.has(name) : repeated.has(name));
  const startsAnew = (sleep: Call): boolean => {
    const hasOvertaken = (): boolean => ownSteps.some((step) => endedDuring(sleep, step));
    if (steps.get(sleep.name)?.isKept) return scope === "step" && !hasOvertaken();
    // If the code fails right after a sleep has ended during a step, that sleep was a time limit for the step. This
    // also finds a race that an async helper function hides from `rivalsOf`.
    if (scope === "step" || (sleep.endedAs === past.endedCount && hasOvertaken())) return true;
    return rivalsOf(sleep).some((step) => step.kind === "step" && (repeats(step) || endedDuring(sleep, step)));
  };
  const restarted = calls.filter((call) => call.kind === "sleep" && startsAnew(call)).map(({ name }) => name);
  const isFutile = finalCauses.length > 0 && !ownSteps.some((step) => step.endedAs !== undefined && repeats(step));
  return { causes, finalCauses, isFutile, forgotten, kept, restarted };
}

function lastOrderOf(steps: Past["steps"], countsSleeps: boolean): number {
  return Math.max(0, ...Array.from(steps.values(), ({ order = 0, isSleep }) => (countsSleeps || !isSleep ? order : 0)));
}

/**
 * Returns the other failed steps that are kept together with a kept failure: the members of the `Promise.all` that it
 * has rejected, and all steps that had begun before a `fail` or before a final failure that the code has thrown. For
 * example, if three parcels of an order fail, the `catch` gets only the first error, but its refund covers all three.
 * @param keptOrders the sequence numbers of the notes that stay
 */
function failuresBeside(calls: readonly Call[], keptOrders: ReadonlySet<number>, finalCauses: readonly Call[]): Call[] {
  const failed = calls.filter(({ note }) => note?.kind === "failure");
  const { kept = [], others = [] } = Object.groupBy(failed, ({ note }) =>
    keptOrders.has(Number(note?.order)) ? "kept" : "others",
  );
  const members = new Set(kept.flatMap(rejectedTogether));
  const ends = [...finalCauses, ...kept.filter(({ note }) => note?.fatal === "failed")];
  const failEnd = Math.min(...ends.map(({ endedAs = 0 }) => endedAs));
  return others.filter((call) => members.has(call) || (failEnd < Infinity && call.endedBefore.calls < failEnd));
}

function endedDuring({ endedAs = 0 }: Call, step: Call): boolean {
  return step.endedBefore.calls < endedAs && endedAs < (step.endedAs ?? Infinity);
}

/**
 * Returns the failed call that has probably led to a snooze, which is the last one. It returns none if both a sleep and
 * a step have ended since, because the code has then moved on.
 */
function causeOfSnooze({ calls, steps }: Past, step: Call | undefined): Call[] {
  const ended = calls
    .filter(({ endedAs, parent }) => endedAs !== undefined && parent === step)
    .sort((left, right) => Number(right.endedAs) - Number(left.endedAs));
  const since = new Set<Call["kind"]>();
  for (const call of ended) {
    if (since.has("sleep") && since.has("step")) break;
    if (call.failure !== undefined && !steps.has(call.name)) return [call];
    since.add(call.kind);
  }
  return [];
}
