/** Compares one run with its job's journal: what it has left out (QW8, QW15), and what the next run repeats (QW6, QW9). */
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { leftOutOf, otherPathError, skippedStepsError, skippedStepsOf } from "./core/left-out.ts";
import { planNextRun, type Setback } from "./core/next-run.ts";
import type { Call } from "./core/open-calls.ts";
import type { RunCore } from "./core/run-core.ts";
import { messageOf } from "./errors/message.ts";
import type { Journal } from "./journal.ts";
import { isEarlierFailure, type JournalChange, repetitionOf } from "./records.ts";
import type { DurableHost } from "./run-host.ts";
import { causesOf, lacksItsClass } from "./errors/stored-error.ts";

/** The most stored failures that are forgotten in the transaction that makes a job dead, whose size is limited. */
const LAST_NOTES_MAX = 500;

/**
 * How a run has ended without success. `errors` contains what the handler has thrown, and the errors for misused steps.
 */
export type Unfinished =
  | Extract<Setback, { readonly kind: "snooze" }>
  | { readonly kind: "thrown"; readonly error: unknown }
  | { readonly kind: "fail"; readonly errors: readonly unknown[] };

/** `error` takes the place of the error that has ended the run, because it also says what to do. */
export type Sequel =
  /** With `repeat`, the handler is called again in the same attempt. */
  | { readonly kind: "retry" | "repeat"; readonly error?: AspenError | undefined }
  /** The changes must be stored together with the outcome, so that they apply only after a `dead.retry`. */
  | { readonly kind: "dead"; readonly error?: AspenError | undefined; readonly changes: readonly JournalChange[] };

/** Why a step was not begun. `orders` are the sequence numbers of the finished steps that the run had left out. */
interface Refusal {
  readonly error: AspenError;
  readonly orders: readonly number[];
}

export class RunPath {
  /**
   * Whether the run has finished a new step or begun a new sleep. A run that fails before that has not taken another
   * path, even if it has not reached all finished steps.
   */
  hasAdvanced = false;
  /** Whether the run has ended without success, so that another one may follow. */
  hasSequel = false;
  readonly #core: RunCore;
  readonly #host: DurableHost;
  /** The steps whose functions have left out nothing, which stays true. `undefined` stands for the handler. */
  readonly #onPath = new Set<Call | undefined>();
  #refusal: Refusal | undefined;
  #reported: ReadonlySet<string> | undefined;

  constructor(core: RunCore, host: DurableHost) {
    this.#core = core;
    this.#host = host;
  }

  leftOut(journal: Journal, step?: string): string[] {
    const accepted = new Set(journal.acceptedOrders);
    const names = leftOutOf(journal.finishedAt(this.#host.nowMs()), (name) => this.#core.open.hasBegun(name), step);
    return names.filter((name) => !accepted.has(Number(journal.stepOf(name)?.order)));
  }

  /**
   * Call it before the function of a step is called.
   * @throws AspenError if the step could contradict the journal, and makes the job dead (QW15, QW16)
   */
  admit(journal: Journal, call: Call): void {
    const refusal = this.#refusal ?? this.#refusalAfterRead(call) ?? this.#refusalAfterSkip(journal, call);
    if (refusal === undefined) return;
    if (this.#refusal === undefined) this.#host.onFatal(refusal.error, "refused");
    this.#refusal = refusal;
    throw refusal.error;
  }

  /** Reports what the handler, or the function of this step, has left out. @returns whether it has left out anything */
  check(journal: Journal, step?: string): boolean {
    const names = this.leftOut(journal, step);
    if (this.#refusal === undefined && names.some((name) => !this.#reported?.has(name))) {
      this.#reported = new Set(names);
      this.#host.reportOtherPath(otherPathError(this.#host.id, names));
    }
    return names.length > 0;
  }

  /** Looks only at the calls inside this step, so that a job of many such steps does not read its whole journal for each. */
  mayHaveLeftOutInside(journal: Journal, step: Call): boolean {
    return !journal.callsInside(step.name).every((name) => this.#core.open.hasBegun(name));
  }

  /** Whether this error, or one of its causes, comes from a call. */
  hasFailedWith(error: unknown): boolean {
    return [...this.#core.calls].some(
      ({ failure }) => failure !== undefined && causesOf(error).includes(failure.error),
    );
  }

  /**
   * Stages the changes of the journal after an attempt of a step has failed.
   * @returns the calls inside that step, and whether another attempt would only throw the same final failure
   */
  forgetInside(journal: Journal, step: Call, error: unknown): { calls: Call[]; isFutile: boolean } {
    const calls = step.children.splice(0);
    if (calls.length === 0) return { calls, isFutile: false };
    const notes = calls.flatMap(({ note }) => (note && journal.noteOf(note)) ?? []);
    const { forgotten, kept, restarted, finalCauses, isFutile } = planNextRun(
      { calls, notes, steps: journal.steps, endedCount: this.#core.learnedCount },
      thrown([error]),
      "step",
    );
    journal.forget(forgotten, restarted);
    for (const call of kept) journal.keep(call);
    this.#core.step({ kind: "withdrawn", calls });
    this.#onPath.delete(step);
    if (isFutile) this.#reportKept(finalCauses[0]);
    return { calls, isFutile };
  }

  /** Stages the changes of the journal after the run has ended without success. */
  prepareNextRun(journal: Journal, end: Unfinished): Sequel {
    const past = {
      calls: [...this.#core.calls],
      notes: journal.notes,
      steps: journal.steps,
      endedCount: this.#core.learnedCount,
    };
    this.hasSequel = true;
    const isSnoozed = end.kind === "snooze";
    const { causes, finalCauses, isFutile, forgotten, kept, restarted } = planNextRun(
      past,
      isSnoozed ? end : thrown(end.kind === "fail" ? end.errors : [end.error]),
      "handler",
    );
    const [final] = finalCauses;
    const failures = isSnoozed ? [] : causes.flatMap(({ failure }) => failure ?? []);
    const hasGivenUp = end.kind === "fail" || failures.some(({ isFinal }) => isFinal);
    const isDead = hasGivenUp || (isFutile && !isSnoozed);
    const mayRepeat = !isDead && final === undefined;
    // If several branches rethrow, `Promise.all` passes on only the first error. A later run replays the next failure
    // without having tried its step again, so that run must not use up an attempt.
    const isUntried =
      mayRepeat &&
      failures.length > 0 &&
      causes.every(({ note }) => note && isEarlierFailure(note, this.#host.attempt));
    const isReplayed = !isUntried && failures.some((failure) => failure.isReplayed);
    const hasLeftOut = (isDead || this.hasAdvanced || isReplayed) && this.check(journal);
    const isMisjudged = causes.some(({ failure }) => causesOf(failure?.error).some(lacksItsClass));
    const refusal = end.kind === "fail" ? this.#refusal : undefined;
    const error =
      refusal?.error ??
      (end.kind === "thrown" && !hasGivenUp ? final && this.#finalError(final, end.error) : undefined);
    // A retry may be useless if the run has only replayed a failure that is never repeated.
    const suspects = isSnoozed || causes.length > 0 ? finalCauses : past.calls;
    if (error === undefined && !this.hasAdvanced) {
      this.#reportKept(suspects.findLast(({ failure, note }) => failure?.isReplayed && note?.isKept));
    }
    const last = new Set(isDead ? forgotten.filter(({ isKept }) => isKept).slice(0, LAST_NOTES_MAX) : []);
    journal.forget(
      forgotten.filter((note) => !last.has(note)),
      restarted,
    );
    for (const call of kept) journal.keep(call);
    if (isDead) {
      const acceptance = refusal?.orders.length ? [journal.acceptanceOf(refusal.orders)] : [];
      return { kind: "dead", error, changes: [...Array.from(last, repetitionOf), ...acceptance] };
    }
    // A handler may have rethrown a replayed error only because this process lacks its class, so that `instanceof`
    // fails. The handler is then called again in the same attempt, and gets a real error from the step.
    return { kind: isUntried || (mayRepeat && isReplayed && hasLeftOut && isMisjudged) ? "repeat" : "retry", error };
  }

  #refusalAfterRead({ name }: Call): Refusal | undefined {
    const { id, firstRead } = this.#host;
    if (firstRead === undefined) return undefined;
    const message =
      `the step "${name}" does not begin, because the handler has read ${JSON.stringify(firstRead)} through tx, and after a conflict ` +
      "the step would return its old result; read with the client inside the step, or through tx after the last step";
    return { error: new AspenError("invalid_request", message, { details: { id, step: name } }), orders: [] };
  }

  #refusalAfterSkip(journal: Journal, { name, repeat, parent }: Call): Refusal | undefined {
    if (this.#onPath.has(parent) || repeat > 0 || journal.hasTried(name)) return undefined;
    if (parent !== undefined && !this.mayHaveLeftOutInside(journal, parent)) return void this.#onPath.add(parent);
    const failures = journal.notes.filter(({ kind, isFollowed }) => kind === "failure" && isFollowed);
    const finished = [...journal.steps, ...failures.map((note) => [note.name, note] as const)];
    const accepted = new Set(journal.acceptedOrders);
    const skipped = skippedStepsOf(finished, (each) => this.#core.open.hasBegun(each), parent?.name).filter(
      ([, { order = 0 }]) => !accepted.has(order),
    );
    if (skipped.length === 0) return void this.#onPath.add(parent);
    // The error takes the place of the report (QW8), so it names the parallel steps that are left out too.
    const reported = new Set(this.leftOut(journal, parent?.name));
    const leftOut = [...skipped, ...finished.filter(([each, { isSleep }]) => reported.has(each) && !isSleep)];
    const error = skippedStepsError(this.#host.id, name, [...new Set(leftOut.map(([each]) => each))]);
    return { error, orders: [...new Set(leftOut.map(([, { order = 0 }]) => order))] };
  }

  /** Returns the thrown error, with the reason why no retry repeats the failed call that has caused it. */
  #finalError(call: Call, cause: unknown): AspenError {
    const { id } = this.#host;
    const message = [messageOf(cause), finalText(id, call)].filter(Boolean).join("; ");
    return new AspenError("conflict", message, { cause, details: { id } });
  }

  #reportKept(call: Call | undefined): void {
    const { id } = this.#host;
    if (call !== undefined) this.#host.report(new AspenError("conflict", finalText(id, call), { details: { id } }));
  }
}

function finalText(id: string, { kind, name }: Call): string {
  const [what, remedy] =
    kind === "step"
      ? [`retry the failed step "${name}"`, "give the step its own attempts"]
      : ["await the result of the other job again", "await it inside a step that has attempts"];
  return `job ${JSON.stringify(id)} does not ${what}, because later steps have begun; ${remedy}, or retry the dead job with repeatFailedSteps`;
}

function thrown(given: readonly unknown[]): Setback {
  const errors = new Set(given);
  for (const each of errors) {
    if (!isError(each)) continue;
    if (each.cause !== undefined) errors.add(each.cause);
    if ("errors" in each && Array.isArray(each.errors)) for (const member of each.errors) errors.add(member);
  }
  return { kind: "thrown", errors: [...errors] };
}
