/** Compares one run with its job's journal: what it has left out (QW8), and what the next run repeats (QW6, QW9). */
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import { leftOutOf, otherPathError } from "./core/left-out.ts";
import { planNextRun, type Setback } from "./core/next-run.ts";
import type { Call } from "./core/open-calls.ts";
import type { RunCore } from "./core/run-core.ts";
import type { Journal } from "./journal.ts";
import { isEarlierFailure, NOTES } from "./records.ts";
import type { DurableHost } from "./run-host.ts";
import { causesOf, lacksItsClass } from "./errors/stored-error.ts";

/** The most stored failures that are deleted in the transaction that makes a job dead, whose size is limited. */
const LAST_NOTES_MAX = 500;

/**
 * How a run has ended without success. `errors` contains what the handler has thrown, and the errors for misused steps.
 */
export type Unfinished =
  | Extract<Setback, { readonly kind: "snooze" }>
  | { readonly kind: "thrown"; readonly error: unknown }
  | { readonly kind: "fail"; readonly errors: readonly unknown[] };

export type Sequel =
  /** With `repeat`, the handler is called again in the same attempt. */
  | { readonly kind: "retry" | "repeat" }
  /** The records at these paths must be deleted with the outcome, so that only `dead.retry` repeats their steps. */
  | { readonly kind: "dead"; readonly paths: readonly string[] };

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
  #reported: ReadonlySet<string> | undefined;

  constructor(core: RunCore, host: DurableHost) {
    this.#core = core;
    this.#host = host;
  }

  leftOut(journal: Journal, step?: string): string[] {
    return leftOutOf(journal.finishedAt(this.#host.nowMs()), (name) => this.#core.open.hasBegun(name), step);
  }

  /** Reports what the handler, or the function of this step, has left out. @returns whether it has left out anything */
  check(journal: Journal, step?: string): boolean {
    const names = this.leftOut(journal, step);
    if (names.some((name) => !this.#reported?.has(name))) {
      this.#reported = new Set(names);
      this.#host.reportOtherPath(otherPathError(this.#host.id, names));
    }
    return names.length > 0;
  }

  /** Whether this error, or one of its causes, comes from a call. */
  hasFailedWith(error: unknown): boolean {
    return [...this.#core.calls].some(
      ({ failure }) => failure !== undefined && causesOf(error).includes(failure.error),
    );
  }

  /** Stages the changes of the journal after an attempt of a step has failed. @returns the calls inside that step */
  forgetInside(journal: Journal, step: Call, error: unknown): Call[] {
    const calls = step.children.splice(0);
    if (calls.length === 0) return calls;
    const notes = calls.flatMap(({ note }) => (note && journal.noteOf(note)) ?? []);
    const { forgotten, kept, restarted } = planNextRun(
      { calls, notes, steps: journal.steps, endedCount: this.#core.learnedCount },
      thrown([error]),
      "step",
    );
    journal.forget(forgotten, restarted);
    for (const call of kept) journal.keep(call);
    this.#core.step({ kind: "withdrawn", calls });
    return calls;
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
    const { causes, forgotten, kept, restarted } = planNextRun(
      past,
      isSnoozed ? end : thrown(end.kind === "fail" ? end.errors : [end.error]),
      "handler",
    );
    const failures = isSnoozed ? [] : causes.flatMap(({ failure }) => failure ?? []);
    const isDead = end.kind === "fail" || failures.some(({ isFinal }) => isFinal);
    // If several branches rethrow, `Promise.all` passes on only the first error. A later run replays the next failure
    // without having tried its step again, so that run must not use up an attempt.
    const isUntried =
      !isDead && failures.length > 0 && causes.every(({ note }) => note && isEarlierFailure(note, this.#host.attempt));
    const isReplayed = !isUntried && failures.some((failure) => failure.isReplayed);
    const hasLeftOut = (isDead || this.hasAdvanced || isReplayed) && this.check(journal);
    const isMisjudged = causes.some(({ failure }) => causesOf(failure?.error).some(lacksItsClass));
    if (!isSnoozed && causes.length === 0 && !this.hasAdvanced) this.#reportKeptFailure();
    const last = new Set(isDead ? forgotten.filter(({ isKept }) => isKept).slice(0, LAST_NOTES_MAX) : []);
    journal.forget(
      forgotten.filter((note) => !last.has(note)),
      restarted,
    );
    for (const call of kept) journal.keep(call);
    if (isDead) return { kind: "dead", paths: Array.from(last, ({ order }) => NOTES + order) };
    // A handler may have rethrown a replayed error only because this process lacks its class, so that `instanceof`
    // fails. The handler is then called again in the same attempt, and gets a real error from the step.
    return { kind: isUntried || (isReplayed && hasLeftOut && isMisjudged) ? "repeat" : "retry" };
  }

  /**
   * Reports that retrying the job may be useless: its handler has thrown an error of its own after a replayed failure,
   * and that failed step is never repeated.
   */
  #reportKeptFailure(): void {
    const step = [...this.#core.calls].findLast(({ failure, note }) => failure?.isReplayed && note?.isKept)?.name;
    if (step === undefined) return;
    const { id } = this.#host;
    const problem = `job ${JSON.stringify(id)} does not retry the failed step "${step}", because later steps have begun`;
    const remedy =
      "to retry it, throw its error, also as a cause or in an AggregateError, or retry the dead job with repeatFailedSteps";
    this.#host.report(new AspenError("conflict", `${problem}; ${remedy}`, { details: { id } }));
  }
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
