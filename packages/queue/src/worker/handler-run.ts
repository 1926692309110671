import type { TransactionOperation } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import {
  type Call,
  callStepFunction,
  causesOf,
  currentStep,
  type DurableHost,
  DurableRun,
  type JournalChange,
  type JournalEntry,
  type Journal,
  type StepWork,
  type Suspension,
} from "@aspenjs/steps/internal";
import type { JobTrace } from "@aspenjs/store-kit/internal";
import {
  HANDLER_SCOPE,
  type HandlerLock,
  type HandlerScope,
  type ResultRequest,
} from "@aspenjs/store-kit/internal/primitives";
import type { Draft } from "../transactions/draft.ts";
import { viewOf } from "../transactions/transaction-view.ts";
import { logInTrace } from "../failure-log.ts";
import { asError } from "../problems.ts";
import type { JobContext } from "../queue.ts";
import type { ClaimedJob } from "./claimed-job.ts";
import { HandlerDraft, StepGuard } from "./handler-draft.ts";
import type { HandlerSlot } from "./handler-slot.ts";
import { type CheckedStep, jobContextOf } from "./job-context.ts";
import type { JobData } from "./job-data.ts";
import { ResultWaits } from "./result-waits.ts";
import type { WorkerParts } from "./worker-parts.ts";

/** The attempt in which a handler runs. */
export interface RunHost {
  readonly signal: AbortSignal;
  readonly data: JobData;
  readonly claimed: ClaimedJob;
  readonly observer: { readonly trace: JobTrace | undefined } | undefined;
  readonly slot: HandlerSlot;
  readonly mayHaveJournal: boolean;
  readonly logTimeMs: number;
  readonly logTimeMsMax: number;
  untilOwnershipConfirmed(): Promise<void>;
  onHandlerEnded(end: RunEnd): void;
  onSuspended(suspension: Suspension): void;
  onSelfWoken(): void;
  readonly deadlocks: { noteHandlerLeft(): void };
  /** Aborts the handler's signal, and gives a later run of this attempt a new one. */
  abortLosers(): void;
}

/** What `snooze` or `fail` has asked for. It holds even if the handler catches what they throw. */
type Decision =
  | { readonly kind: "snooze"; readonly delayMs: number; readonly step: Call | undefined }
  /** `changes` of the journal must be stored together with the outcome. */
  | { readonly kind: "fail"; readonly error: unknown; readonly changes?: readonly JournalChange[] };

interface Thrown {
  readonly kind: "thrown";
  readonly error: unknown;
}

export type RunEnd =
  | Decision
  | { readonly kind: "done"; readonly result: unknown; readonly changes: readonly TransactionOperation[] }
  | Thrown
  /** The handler must be called again in the same attempt. */
  | { readonly kind: "repeat" };

/**
 * One call of a handler, with the `JobContext` that the handler gets. The signal, the transaction and the steps are set up
 * at their first use, because most handlers use none of them, and each costs more than the rest of an attempt.
 */
export class HandlerRun<Job> implements DurableHost {
  draft: Draft | undefined;
  readonly #parts: WorkerParts<Job>;
  readonly link: HandlerScope["link"] = { handler: this };
  #host: RunHost;
  #decision: Decision | undefined;
  #thrown: Thrown | undefined;
  /** The misuses of `step` and `sleep` that are not reported yet. */
  #misuses: unknown[] | undefined;
  /** Whether the handler has called `snooze` or misused a step, so that no further step may run. */
  #isStopped = false;
  /** The errors that make the job dead: errors that `fail` has thrown, and errors for a misused step. */
  #fatalErrors: Map<unknown, "failed" | "refused"> | undefined;
  #results: ResultWaits | undefined;
  #state: "running" | "suspended" | "ended" = "running";
  #durable: DurableRun | undefined;
  #guard: StepGuard | undefined;

  constructor(parts: WorkerParts<Job>, host: RunHost) {
    this.#parts = parts;
    this.#host = host;
  }

  get signal(): AbortSignal {
    return this.#host.signal;
  }

  get id(): string {
    return this.#host.claimed.publicId;
  }

  get attempt(): number {
    return this.#host.claimed.number;
  }

  get fatalError(): unknown {
    return this.#fatalErrors?.keys().next().value;
  }

  get firstRead(): string | undefined {
    const scope = HANDLER_SCOPE.getStore();
    return this.#guard?.firstRead ?? (scope?.link === this.link ? scope.transaction?.firstRead : undefined);
  }

  get isInterrupted(): boolean {
    return this.#isStopped || this.signal.aborted;
  }

  /** What the handler is known to wait for. */
  get activity(): "step" | "children" | "unknown" {
    if (this.#results?.awaitsJobOf(this.#parts.queue.keys.prefix) === true) return "children";
    return this.#durable?.core.hasWorkingCall === true ? "step" : "unknown";
  }

  get dropped(): AbortSignal {
    return this.#steps.dropped;
  }

  get isSuspended(): boolean {
    return this.#state === "suspended";
  }

  get isRunning(): boolean {
    return this.#state === "running" && !this.signal.aborted;
  }

  get durable(): DurableRun | undefined {
    return this.#durable;
  }

  get slot(): HandlerSlot {
    return this.#host.slot;
  }

  start(): Promise<void> {
    // `HANDLER_SCOPE` lets the calls that a handler makes find its run, in order to sleep or to await another job.
    return HANDLER_SCOPE.run({ link: this.link }, () => this.#runJobHandler());
  }

  /** Lets a suspended handler go on where it is. */
  async resume(host: RunHost): Promise<void> {
    this.#host = host;
    this.#state = "running";
    this.draft?.forgetValues();
    try {
      await this.#steps.resume();
    } catch (error) {
      await this.#giveUp(error);
    }
  }

  /** Call it when the attempt is over, or when a suspended handler cannot go on. */
  noteOver(): void {
    if (this.#state !== "ended") this.checkPath();
    if (this.isSuspended) this.#durable?.drop();
    else this.#durable?.sequencer.check();
  }

  noteWoken(): void {
    this.#durable?.sequencer.noteDeadlinesChanged();
  }

  /** The method is named as in `WeakRef`, because `link` holds either. */
  deref(): this {
    return this;
  }

  /** The signal of the step's attempt inside a step with a time limit, and otherwise that of the job's attempt. */
  get currentSignal(): AbortSignal {
    return currentStep(this.link)?.signal ?? this.signal;
  }

  get tx(): JobContext["tx"] {
    this.draft ??= new HandlerDraft(this.#parts.queue.context, () => this.signal, this.#stepGuard, this.#host.claimed);
    if (this.#state === "ended") this.draft.end();
    return viewOf(this.draft);
  }

  progress(value: unknown): Promise<void> {
    return this.#state === "ended" ? Promise.resolve() : this.#host.data.report(value);
  }

  step(name: string, check: () => CheckedStep): Promise<unknown> {
    const steps = this.#steps;
    if (this.#state !== "ended" || !steps.core.hasSleptAside) return steps.step(name, () => this.#workOf(check()));
    // The call may come from an unawaited chain such as `sleep().then(…)`. A rejection would end the process.
    this.report(lateCallError("step", name));
    return steps.stopBranch();
  }

  sleep(name: string, check: () => number): Promise<unknown> {
    if (this.#state !== "ended") return this.#steps.sleep(name, check);
    const hasSucceeded = (this.#decision ?? this.#thrown) === undefined && !this.isInterrupted;
    if (hasSucceeded) this.report(lateCallError("sleep", name));
    return this.#steps.stopBranch();
  }

  snooze(delayMs: number): never {
    const step = currentStep(this.link);
    const error = new AspenError("conflict", "the job is snoozed; let this error end the handler");
    if (step?.isTimedOut !== true) {
      this.#decision ??= { kind: "snooze", delayMs, step: step?.call };
      this.#isStopped = true;
      this.#host.observer?.trace?.interrupt(error);
    }
    throw error;
  }

  fail(reason: unknown): never {
    const [error, step] = [asError(reason), currentStep(this.link)];
    // If this attempt of the step has timed out, the job has continued without it, so its `fail` must not end the job.
    if (step?.isTimedOut) throw error;
    if (step !== undefined) step.hasFailed = true;
    this.#decision ??= { kind: "fail", error: reason };
    this.onFatal(error, "failed");
    throw error;
  }

  result(request: ResultRequest): Promise<unknown> {
    this.#results ??= new ResultWaits(this, this.#parts.queue.context.retryClock);
    return this.#results.result(request, this.#parts.takesOnlyJob ? undefined : this.#steps);
  }

  onQuiet(): void {
    this.#results?.check();
  }

  trackLock(acquiring: Promise<HandlerLock | undefined>): void {
    this.#steps.trackLock(acquiring);
  }

  /**
   * Reports now if the run has left out finished steps, because the job's next run may be weeks away, or may never
   * come.
   */
  checkPath(): void {
    if (this.#durable?.path.hasAdvanced === true) this.#durable.path.check(this.#durable.journal);
  }

  nowMs(): number {
    return this.#host.logTimeMs;
  }

  nowMsMax(): number {
    return this.#host.logTimeMsMax;
  }

  readJournal(): Promise<Journal> {
    return this.#host.data.readJournal();
  }

  untilOwnershipConfirmed(): Promise<void> {
    return this.#host.untilOwnershipConfirmed();
  }

  report(error: unknown, retried?: { readonly step: string; readonly attempt: number }): void {
    this.#parts.report(error, retried && { id: this.id, isDead: false, ...retried });
  }

  /** The report waits for one turn of the event loop, because an error that ends the run is reported as its failure. */
  reportMisuse(error: unknown): void {
    (this.#misuses ??= []).push(error);
    this.#parts.queue.context.retryClock.defer(() => this.#reportMisuses());
  }

  reportOtherPath(error: AspenError): void {
    // A worker that closes aborts the handler, perhaps before it has reached a step that an earlier run has finished.
    // That step only seems to be left out, so it is not reported. The job's next run makes the same check.
    if (AspenError.isCode(this.signal.reason, "shutting_down")) return;
    const fields = { id: this.id, error };
    logInTrace(this.#parts.queue, this.#host.observer?.trace, "error", "a job has taken another path", fields);
    this.report(error);
  }

  onFatal(error: unknown, kind: "failed" | "refused"): void {
    this.#decision ??= { kind: "fail", error };
    (this.#fatalErrors ??= new Map()).set(error, kind);
    if (kind !== "refused") return;
    this.#isStopped = true;
    this.reportMisuse(error);
  }

  onLeftWaiting(): void {
    this.#host.deadlocks.noteHandlerLeft();
  }

  onStepEnded(name: string, { reads }: JournalEntry): void {
    if (reads !== undefined) this.#stepGuard.noteNeeded(name, reads);
  }

  onSuspended(suspension: Suspension): void {
    this.#state = "suspended";
    this.link.handler = new WeakRef(this);
    // A later run might not call `fail` again, so such a handler stays in memory.
    this.#host.onSuspended(this.#decision === undefined ? suspension : { ...suspension, kind: "pinned" });
  }

  onSelfWoken(): void {
    this.#host.onSelfWoken();
  }

  onStranded(): void {
    this.#giveUp(this.signal.reason).catch((error: unknown) => this.report(error));
  }

  /** Calls the handler and ends the run. Keep the name: `reasonOf` cuts stored stack traces at this method. */
  async #runJobHandler(): Promise<void> {
    const { queue, handler } = this.#parts;
    const { id, job } = this.#host.claimed;
    let result: unknown;
    try {
      // A job that cannot be decoded fails like any other: its next attempt may reach a worker with a newer codec.
      result = await handler(queue.decode(job.payload, id), jobContextOf(this, queue, this.#host.claimed));
    } catch (error) {
      this.#thrown = { kind: "thrown", error };
    }
    const thrown = this.#thrown;
    // A run that makes no call at all has left out whatever earlier runs have finished (QW8).
    const hasPast = this.#host.mayHaveJournal && !this.#parts.takesOnlyJob;
    const durable = hasPast ? this.#steps : this.#durable;
    if (durable !== undefined) await durable.untilRunning("untrackedWork");
    if (durable?.core.phase === "dropped") return;
    const changes = this.#end();
    if (durable !== undefined && (await durable.finish((this.#decision ?? thrown) === undefined, hasPast))) {
      this.#host.abortLosers();
    }
    const end = this.#decision ?? thrown;
    if (end === undefined) this.#host.onHandlerEnded({ kind: "done", result, changes });
    else this.#host.onHandlerEnded(durable === undefined ? end : await this.#prepareNextRun(end, thrown));
  }

  /** Ends the run of a handler that will never go on. */
  async #giveUp(error: unknown): Promise<void> {
    this.#steps.drop();
    this.#end();
    this.#host.onHandlerEnded(await this.#prepareNextRun(this.#decision ?? { kind: "thrown", error }));
  }

  async #prepareNextRun(end: Decision | Thrown, thrown?: Thrown): Promise<RunEnd> {
    // A step after `fail`, such as a refund, has failed too. It is reported, because the dead letter shows only the
    // first error.
    const isSecond =
      end.kind === "fail" &&
      thrown !== undefined &&
      !this.#isFromFail(thrown.error) &&
      this.#steps.path.hasFailedWith(thrown.error);
    if (isSecond) this.report(thrown.error);
    // `dead.retry` continues after a misused step, and does not repeat it. A step that has called `fail` is repeated by
    // the usual rule (QW6).
    const refusals = [...(this.#fatalErrors ?? [])].flatMap(([error, kind]) => (kind === "refused" ? [error] : []));
    const errors = thrown === undefined ? refusals : [thrown.error, ...refusals];
    const sequel = await this.#steps.prepareNextRun(end.kind === "fail" ? { kind: "fail", errors } : end);
    if (sequel.kind === "repeat") return { kind: "repeat" };
    if (end.kind === "snooze") return end;
    const error = sequel.error ?? end.error;
    return sequel.kind === "dead" ? { kind: "fail", error, changes: sequel.changes } : { ...end, error };
  }

  #reportMisuses(): void {
    const end = this.#decision ?? this.#thrown;
    for (const error of this.#misuses?.splice(0) ?? []) {
      if (end === undefined || end.kind === "snooze" || end.error !== error) this.report(error);
    }
  }

  #isFromFail(error: unknown): boolean {
    return causesOf(error).some((each) => this.#fatalErrors?.has(each));
  }

  /**
   * Makes the handler's context reject further calls.
   * @returns the operations that apply the changes of `tx`
   */
  #end(): TransactionOperation[] {
    const { draft } = this;
    this.#state = "ended";
    this.link.handler = undefined;
    this.#reportMisuses();
    if (draft === undefined) return [];
    draft.ending = this.#parts.queue.keys.idPrefix(this.#host.claimed.id);
    const changes = draft.end();
    const problem = changes.length > 0 || draft.needsPlan ? this.#stepGuard.uncheckedRead() : undefined;
    if (problem !== undefined) this.#decision ??= { kind: "fail", error: new AspenError("invalid_request", problem) };
    return changes;
  }

  #workOf(checked: CheckedStep): StepWork {
    if (this.#state === "ended" || this.#isStopped) {
      throw new AspenError("invalid_request", "the handler has ended; await each step");
    }
    const { clock } = this.#parts.queue.context;
    return {
      callFunction: (step) => {
        const call = () =>
          this.#stepGuard.during(step.call.name, () =>
            callStepFunction(checked, step, { clock, link: this.link, signal: this.signal }),
          );
        return this.#host.observer?.trace?.step(step.call.name, call) ?? call();
      },
      isFromFail: (error) => this.#isFromFail(error),
      retry: checked.retry,
    };
  }

  get #steps(): DurableRun {
    return (this.#durable ??= new DurableRun(this.#parts.queue.context, this));
  }

  get #stepGuard(): StepGuard {
    return (this.#guard ??= new StepGuard(
      () => this.#durable,
      (message) => this.#refuse(message),
    ));
  }

  /** Fails the job without a retry, because a retry would repeat the step's effect and then fail in the same way. */
  #refuse(message: string): never {
    const error = new AspenError("invalid_request", message);
    this.onFatal(error, "refused");
    throw error;
  }
}

function lateCallError(kind: "step" | "sleep", name: string): AspenError {
  return new AspenError("invalid_request", `the handler has ended, so the ${kind} "${name}" does not run; await it`);
}
