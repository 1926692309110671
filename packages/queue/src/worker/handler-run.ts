import type { TransactionOperation } from "@aspenjs/api";
import { assertNoSurplus, durationUntil } from "@aspenjs/api/internal";
import {
  assertFunction,
  assertOptions,
  type Context,
  HANDLER_SCOPE,
  type HandlerScope,
  wholeMs,
} from "@aspenjs/coordination-core/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Draft } from "../transactions/draft.ts";
import { viewOf } from "../transactions/transaction-view.ts";
import type { RetryOptions } from "../job-options.ts";
import { asError, messageOf } from "../problems.ts";
import { JSON_CODEC, retryOf } from "../queue-parts.ts";
import type { JobContext } from "../queue.ts";
import { ATTEMPTS_DEFAULT } from "../steps/backoff.ts";
import type { StepWork } from "../steps/durable-calls.ts";
import { type DurableHost, DurableRun, type Suspension } from "../steps/durable-run.ts";
import type { Journal } from "../steps/journal.ts";
import type { Call } from "../steps/open-calls.ts";
import type { Ending } from "../steps/records.ts";
import type { ClaimedJob } from "./claimed-job.ts";
import { HandlerDraft, StepGuard } from "./handler-draft.ts";
import type { JobData } from "./job-data.ts";
import type { WorkerParts } from "./worker-parts.ts";

/** The attempt in which a handler runs. */
export interface RunHost {
  readonly signal: AbortSignal;
  readonly data: JobData;
  readonly claimed: ClaimedJob;
  readonly logTimeMs: number;
  readonly logTimeMsMax: number;
  untilOwnershipConfirmed(): Promise<void>;
  onHandlerEnded(end: RunEnd): void;
  onSuspended(suspension: Suspension): void;
  onStirred(): void;
  /** Aborts the handler's signal, and gives a later run of this attempt a new one. */
  abortLosers(): void;
}

/** What `snooze` or `fail` has asked for. It holds even if the handler catches what they throw. */
type Decision =
  | { readonly kind: "snooze"; readonly delayMs: number }
  | { readonly kind: "fail"; readonly error: unknown };

export type RunEnd =
  | Decision
  | { readonly kind: "done"; readonly result: unknown; readonly changes: readonly TransactionOperation[] }
  | { readonly kind: "thrown"; readonly error: unknown }
  /** The handler must be called again in the same attempt. */
  | { readonly kind: "repeat" };

/**
 * One call of a handler, with the `JobContext` that the handler gets. The signal, the transaction and the steps are set up
 * at their first use, because most handlers use none of them, and each costs more than the rest of an attempt.
 */
export class HandlerRun<Job> implements DurableHost {
  draft: Draft | undefined;
  readonly #parts: WorkerParts<Job>;
  readonly #link: HandlerScope["link"] = { handler: this };
  #host: RunHost;
  #decision: Decision | undefined;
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

  get hasDecided(): boolean {
    return this.#decision !== undefined;
  }

  get isSuspended(): boolean {
    return this.#state === "suspended";
  }

  start(): Promise<void> {
    // A handler that takes only the job cannot sleep. It runs without the `AsyncLocalStorage`, because that
    // slows down all promises in Node.js 22.
    if (this.#parts.takesOnlyJob) return this.#runJobHandler();
    return HANDLER_SCOPE.run({ link: this.#link }, () => this.#runJobHandler());
  }

  /** Lets a suspended handler go on where it is. */
  async resume(host: RunHost): Promise<void> {
    this.#host = host;
    this.#state = "running";
    try {
      await this.deref().resume();
    } catch (error) {
      await this.#giveUp(error);
    }
  }

  /** Call it when the attempt is over, or when a suspended handler cannot go on. */
  noteOver(): void {
    if (this.isSuspended) this.#durable?.drop();
    else this.#durable?.sequencer.check();
  }

  noteWoken(): void {
    this.#durable?.sequencer.noteDeadlinesChanged();
  }

  /** Returns the steps and sleeps of this run. The method is named as in `WeakRef`, because `#link` holds either. */
  deref(): DurableRun {
    return (this.#durable ??= new DurableRun(this.#parts.queue.context, this));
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
    this.#parts.report(error, retried && { id: this.#host.claimed.id, isDead: false, ...retried });
  }

  onStepEnded(name: string, { reads }: Ending): void {
    if (reads !== undefined) this.#stepGuard.noteNeeded(name, reads);
  }

  onSuspended(suspension: Suspension): void {
    this.#state = "suspended";
    this.#link.handler = new WeakRef(this.deref());
    this.#host.onSuspended(suspension);
  }

  onStirred(): void {
    this.#host.onStirred();
  }

  onStranded(): void {
    this.#giveUp(this.signal.reason).catch((error: unknown) => this.report(error));
  }

  /** Calls the handler and ends the run. Keep the name: `reasonOf` cuts stored stack traces at this method. */
  async #runJobHandler(): Promise<void> {
    const { queue, handler } = this.#parts;
    const { id, job } = this.#host.claimed;
    let result: unknown;
    let thrown: RunEnd | undefined;
    try {
      // A job that cannot be decoded fails like any other: its next attempt may reach a worker with a newer codec.
      result = await handler(queue.decode(job.payload, id), this.#jobContext());
    } catch (error) {
      thrown = { kind: "thrown", error };
    }
    const durable = this.#durable;
    if (durable !== undefined) await durable.untilRunning();
    const changes = this.#end();
    if (durable !== undefined && (await durable.finish((this.#decision ?? thrown) === undefined))) {
      this.#host.abortLosers();
    }
    const end = this.#decision ?? thrown ?? { kind: "done", result, changes };
    this.#host.onHandlerEnded(durable === undefined || end.kind === "done" ? end : await this.#prepareNextRun(end));
  }

  /** Ends the run of a handler that will never go on. */
  async #giveUp(error: unknown): Promise<void> {
    this.deref().drop();
    this.#end();
    this.#host.onHandlerEnded(await this.#prepareNextRun(this.#decision ?? { kind: "thrown", error }));
  }

  async #prepareNextRun(end: RunEnd): Promise<RunEnd> {
    const error = "error" in end ? end.error : undefined;
    const isDead = end.kind === "fail" || (end.kind === "thrown" && this.#host.claimed.isLast);
    const isFinal = await this.deref().prepareNextRun(error, isDead);
    // The step runs again, so that the handler gets an error of the right class.
    if (this.deref().hasMisjudged(error)) return { kind: "repeat" };
    return isFinal ? { kind: "fail", error } : end;
  }

  /**
   * Makes the handler's context refuse further calls.
   * @returns the operations that apply the changes of `tx`
   */
  #end(): TransactionOperation[] {
    const { draft } = this;
    this.#state = "ended";
    this.#link.handler = undefined;
    if (draft === undefined) return [];
    draft.ending = this.#parts.queue.keys.idPrefix(this.#host.claimed.id);
    const changes = draft.end();
    const problem = changes.length > 0 || draft.needsPlan ? this.#stepGuard.uncheckedRead() : undefined;
    if (problem !== undefined) this.#decision ??= { kind: "fail", error: new AspenError("invalid_request", problem) };
    return changes;
  }

  #jobContext(): JobContext {
    const { context } = this.#parts.queue;
    const { id, number, isLast, job } = this.#host.claimed;
    const signal = (): AbortSignal => this.signal;
    const tx = () => {
      this.draft ??= new HandlerDraft(context, signal, this.#stepGuard);
      if (this.#state === "ended") this.draft.end();
      return viewOf(this.draft);
    };
    return {
      id,
      attempt: number,
      isLastAttempt: isLast,
      addedAtMs: job.header.addedAt ?? job.header.at,
      group: job.header.group,
      scheduledAtMs: job.header.scheduledAt,
      step: (...given) => this.#step(given[0], () => this.#workOf(given)) as never,
      progress: (...given) => {
        assertNoSurplus<JobContext["progress"]>("progress", 1, given);
        return this.#state === "ended" ? Promise.resolve() : this.#host.data.report(given[0]);
      },
      sleep: (...given) => {
        if (this.#state === "ended") return this.deref().stopBranch();
        return this.deref().sleep(given[0], () => {
          assertNoSurplus<JobContext["sleep"]>("sleep", 2, given);
          return delayOf(context, "sleep", given[1]);
        }) as Promise<void>;
      },
      snooze: (...given) => {
        assertNoSurplus<JobContext["snooze"]>("snooze", 1, given);
        const error = new AspenError("conflict", "the job is snoozed; let this error end the handler");
        return this.#decide({ kind: "snooze", delayMs: delayOf(context, "snooze", given[0]) }, error);
      },
      fail: (...given) => {
        assertNoSurplus<JobContext["fail"]>("fail", 1, given);
        return this.#decide({ kind: "fail", error: given[0] }, asError(given[0]));
      },
      get signal() {
        return signal();
      },
      get tx() {
        return tx();
      },
    };
  }

  #step(name: string, prepare: () => StepWork): Promise<unknown> {
    const durable = this.deref();
    if (this.#state !== "ended" || !durable.open.hasSlept) return durable.step(name, prepare);
    // The call may come from an unawaited chain such as `sleep().then(…)`. A rejection would end the process.
    this.report(
      new AspenError("invalid_request", `the handler has ended, so the step "${name}" does not run; await it`),
    );
    return durable.stopBranch();
  }

  #decide(decision: Decision, error: Error): never {
    this.#decision ??= decision;
    throw error;
  }

  #workOf(given: [name: string, run: () => unknown, options?: RetryOptions | undefined]): StepWork {
    const [, run, options] = given;
    assertNoSurplus<JobContext["step"]>("step", 3, given);
    assertFunction("the second argument of step(name, run)", run);
    assertOptions(options, ["attempts", "backoff"]);
    if (this.#state === "ended" || this.hasDecided) {
      throw new AspenError("invalid_request", "the handler has ended; await each step");
    }
    const { attempts = ATTEMPTS_DEFAULT, backoff } = {
      ...this.#parts.queue.defaults,
      ...this.#host.claimed.job.header,
      ...retryOf(options ?? {}),
    };
    return { run: (call) => this.#callStep(call, run), retry: options ? { attempts, backoff } : undefined };
  }

  async #callStep(step: Call, run: () => unknown): Promise<Ending> {
    const ending = await this.#stepGuard.during(step.name, () => HANDLER_SCOPE.run({ link: this.#link, step }, run));
    try {
      return JSON_CODEC.decode(JSON_CODEC.encode(ending)) as Ending;
    } catch (cause) {
      return this.#refuse(`the result of the step "${step.name}" cannot be stored: ${messageOf(cause)}`);
    }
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
    return this.#decide({ kind: "fail", error }, error);
  }
}

function delayOf({ clock }: Context, call: string, until: number | Date): number {
  const delayMs = typeof until === "object" ? durationUntil("the date", until, clock.wallMs()) : until;
  return wholeMs(`the time of ${call}, unless it is a Date,`, delayMs);
}
