/**
 * The `tx` of a handler, which must not be used inside a step.
 *
 * QT6  A later run skips a stored step, and so would commit without checking what that step has read through `tx`. Such
 *      a read is therefore rejected. While steps run in parallel, it is not known whose read it is. Those steps store
 *      the names of these reads, and a run that skips them may commit only if it has made the same reads itself.
 */
import type { DurableRun, JournalEntry } from "@aspenjs/steps/internal";
import type { Context } from "@aspenjs/store-kit/internal/primitives";
import type { AddOptions } from "../job-options.ts";
import { ChildHashes, type Parent } from "../jobs/derived-ids.ts";
import type { QueueParts } from "../queue-parts.ts";
import { Draft } from "../transactions/draft.ts";

export class StepGuard {
  readonly durable: () => DurableRun | undefined;
  readonly #refuse: (message: string) => never;
  /** The keys that this run has read through `tx`. */
  readonly #reads: string[] = [];
  /** The keys that were read during the stored steps of this run, each with the step's name. */
  readonly #neededReads = new Map<string, string>();
  /** The step whose function was called last, and whether that has reached its first `await`. */
  #latest: { readonly name: string; hasYielded: boolean } | undefined;

  constructor(durable: () => DurableRun | undefined, refuse: (message: string) => never) {
    this.durable = durable;
    this.#refuse = refuse;
  }

  get firstRead(): string | undefined {
    return this.#reads[0];
  }

  /** Calls the function of a step. */
  async during(name: string, run: () => unknown): Promise<JournalEntry> {
    const readCount = this.#reads.length;
    const step = { name, hasYielded: false };
    this.#latest = step;
    const running = new Promise((resolve) => resolve(run()));
    step.hasYielded = true;
    const result = await running.finally(() => (this.#latest = undefined));
    const reads = this.#reads.slice(readCount);
    return reads.length === 0 ? { result } : { result, reads };
  }

  noteChange(): void {
    if (this.#currentStep === undefined) return;
    this.#refuse(`a retry would lose changes of tx during the step "${this.#currentStep}"; make them after it`);
  }

  noteRead(name: string): void {
    this.#reads.push(name);
    if (this.#currentStep !== undefined) this.#refuse(readInStep(this.#currentStep));
  }

  noteNeeded(step: string, reads: readonly string[]): void {
    for (const read of reads) if (!this.#neededReads.has(read)) this.#neededReads.set(read, step);
  }

  /** Returns why the run must not commit, if a step has stored a read that this run has not made. */
  uncheckedRead(): string | undefined {
    for (const name of this.#reads) this.#neededReads.delete(name);
    const [step] = this.#neededReads.values();
    return step && readInStep(step);
  }

  /**
   * The name of the step whose function is running. It is unknown once calls have run in parallel, because a use of `tx`
   * may then come from any of them, or from other code.
   */
  get #currentStep(): string | undefined {
    return this.#latest?.hasYielded === true && this.durable()?.open.hasOverlapped === true
      ? undefined
      : this.#latest?.name;
  }
}

/**
 * The draft behind a handler's `tx`. While one of its reads is in flight, the job is not suspended and no step or sleep
 * settles. The jobs that it adds get derived ids (QI2).
 */
export class HandlerDraft extends Draft {
  readonly #guard: StepGuard;
  readonly #parent: Parent;
  #hashes: ChildHashes | undefined;

  constructor(context: Context, signal: () => AbortSignal, guard: StepGuard, parent: Parent) {
    super(context, signal);
    this.#parent = parent;
    this.#guard = guard;
    this.onChange = () => guard.noteChange();
    this.onRead = (name) => guard.noteRead(name);
  }

  override get(key: string): ReturnType<Draft["get"]> {
    return this.#inOrder(super.get(key));
  }

  override scan(prefix: string, limit: number): ReturnType<Draft["scan"]> {
    return this.#inOrder(super.scan(prefix, limit));
  }

  override addJob<Job>(queue: QueueParts<Job>, data: Job, options: AddOptions | undefined): void {
    super.addJob(queue, data, options, (this.#hashes ??= new ChildHashes(this.#parent)));
  }

  #inOrder<Value>(read: Promise<Value>): Promise<Value> {
    return this.#guard.durable()?.sequencer.pausedDuring(read) ?? read;
  }
}

function readInStep(step: string): string {
  return `a retry would not check what tx reads during the step "${step}"; read it after the last step, or read with the client`;
}
