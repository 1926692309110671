/**
 * The steps, sleeps and awaited results of one call of a handler. It gives the handler its promises, tells `RunCore`
 * what happens, and carries out what that decides.
 *
 * A suspension settles no promise and aborts no signal, so `catch` and `finally` see nothing of it (QW2). If the job
 * leaves its worker, the garbage collector frees the run.
 */
import { AspenError } from "@aspenjs/runtime";
import { assert, throwIfAborted, unlessAborted, unreachable } from "@aspenjs/runtime/internal";
import {
  AnySignal,
  escapeName,
  HANDLER_SCOPE,
  type Context,
  type HandlerLock,
  type ResultRequest,
} from "@aspenjs/store-kit/internal/primitives";
import { type Call, isAwaited, type OpenCalls } from "./core/open-calls.ts";
import { IN_MEMORY_MS_MAX, RunCore, type RunEffect, type RunEvent, type Suspension } from "./core/run-core.ts";
import { copyOf, runResult, runSleep, runStep, type StepWork } from "./durable-calls.ts";
import type { Journal } from "./journal.ts";
import { LateCalls } from "./late-calls.ts";
import type { JournalEntry } from "./records.ts";
import { RunLocks } from "./run-locks.ts";
import type { DurableHost } from "./run-host.ts";
import { RunPath, type Sequel, type Unfinished } from "./run-path.ts";
import { Sequencer } from "./sequencer.ts";
import { currentStep } from "./step-function.ts";
import { causesOf } from "./errors/stored-error.ts";
import { never, WatchedPromise, type Watcher } from "./watched-promise.ts";

/** The promises of the calls inside steps. */
const NESTED_PROMISES = new WeakMap<Call, Promise<unknown>>();

export class DurableRun implements Watcher {
  readonly context: Context;
  readonly host: DurableHost;
  readonly core: RunCore = new RunCore();
  readonly path: RunPath;
  readonly sequencer: Sequencer;
  readonly lateCalls: LateCalls;
  readonly #lastCalls = new Map<string, Call>();
  #locks: RunLocks | undefined;
  #unawaitedErrors: Map<object, unknown> | undefined;
  #misuses: Set<unknown> | undefined;
  #unneeded: AnySignal | undefined;
  #journal: Journal | undefined;
  #resumed: PromiseWithResolvers<void> | undefined;
  #onClosed: (() => void) | undefined;

  constructor(context: Context, host: DurableHost) {
    this.context = context;
    this.host = host;
    this.path = new RunPath(this.core, host);
    this.sequencer = new Sequencer(context, this);
    this.lateCalls = new LateCalls(this);
  }

  get open(): OpenCalls {
    return this.core.open;
  }

  /**
   * The job's journal. It is replaced when a suspended run resumes in another attempt, so a call must not keep it
   * across a wait.
   */
  get journal(): Journal {
    assert(this.#journal !== undefined, "a call reads the journal first");
    return this.#journal;
  }

  get dropped(): AbortSignal {
    return (this.#locks ??= new RunLocks()).released;
  }

  get hasLocks(): boolean {
    return (this.#locks?.size ?? 0) > 0;
  }

  /** Whether the handler has ended or is interrupted. Its waits then never end. */
  get isEnding(): boolean {
    return this.core.phase === "finishing" || this.core.isClosed || this.host.isInterrupted;
  }

  /** @param prepare checks the arguments, so that a wrong one rejects the promise like any other failure */
  step(name: string, prepare: () => StepWork): Promise<unknown> {
    return this.#call("step", name, () => {
      const work = prepare();
      return (call) => runStep(this, call, work);
    });
  }

  sleep(name: string, prepare: () => number): Promise<unknown> {
    return this.#call("sleep", name, () => {
      const delayMs = prepare();
      return (call) => runSleep(this, call, delayMs);
    });
  }

  result(request: ResultRequest): Promise<unknown> {
    // A result that is awaited inside a step needs no record, because the step's own result is stored.
    if (this.isEnding || currentStep(this.host.link) !== undefined) return request.wait();
    const resumed = this.untilRunning("call");
    // Wait until the run resumes or is dropped. The call must settle in both cases, because its caller may outlive the
    // run, as a listener on a socket that the handler has opened does.
    if (resumed !== undefined) {
      return Promise.allSettled([unlessAborted(resumed, this.dropped)]).then(() => this.result(request));
    }
    const { signal } = (this.#unneeded ??= new AnySignal());
    return this.#call("result", request.name, () => (call) => runResult(this, call, request, signal));
  }

  trackLock(acquiring: Promise<HandlerLock | undefined>): void {
    (this.#locks ??= new RunLocks()).add(acquiring, () => this.sequencer.check());
    void this.untilRunning("call");
  }

  /** Resumes a suspended run, in the same attempt or in a new attempt. */
  async resume(): Promise<void> {
    const journal = await this.host.readJournal();
    if (!this.core.isSuspended) return;
    this.#journal = journal;
    this.tell({ kind: "resumed" });
    this.sequencer.resume();
    this.sequencer.noteDeadlinesChanged();
    this.#resumed?.resolve();
    this.#resumed = undefined;
  }

  /** Abandons a run whose handler waits, and releases its locks and permits. */
  drop(): void {
    if (this.core.isClosed) return;
    this.tell({ kind: "dropped" });
    this.sequencer.pause();
    this.lateCalls.close();
    this.#unneeded?.abort();
    this.host.onLeftWaiting();
  }

  /** Stops a branch of the handler's code that calls `sleep` or `step` after the handler has ended. */
  stopBranch(): Promise<never> {
    this.tell({ kind: "branchStopped" });
    this.host.onLeftWaiting();
    this.sequencer.check();
    return never();
  }

  /** Leaves a call pending for ever once its run is over, so that no later code or `catch` block runs (QW2). */
  leaveWaiting(call: Call): Promise<never> {
    call.state = "waiting";
    this.sequencer.check();
    return never();
  }

  /**
   * Waits, after the handler has ended, for the steps whose results must still be stored.
   * @param hasPast whether earlier runs may have left a journal
   * @returns whether a step or a result has outlasted a sleep, and should be aborted
   */
  async finish(isDone: boolean, hasPast: boolean): Promise<boolean> {
    const { open, sequencer } = this;
    sequencer.close();
    this.lateCalls.close();
    await new Promise<void>((resolve) => {
      this.#onClosed = resolve;
      this.tell({ kind: "handlerEnded", isDone });
    });
    if (this.#locks !== undefined) sequencer.check();
    for (const error of this.#unawaitedErrors?.values() ?? []) this.host.report(error);
    if (hasPast) {
      this.#journal ??= await this.host
        .readJournal()
        .catch((error: unknown) => void (this.host.signal.aborted || this.host.report(error)));
    }
    if (isDone && this.#journal !== undefined) this.path.check(this.#journal);
    const hasLosers = open.some((call) => call.kind !== "sleep" && open.isOvertaken(call, "sleeps"));
    if (hasLosers) this.#unneeded?.abort();
    if (open.some(isAwaited)) this.host.onLeftWaiting();
    return hasLosers;
  }

  async prepareNextRun(end: Unfinished): Promise<Sequel> {
    if (this.#journal === undefined) return { kind: "retry" };
    const sequel = this.path.prepareNextRun(this.#journal, end);
    await this.#journal.flush();
    return sequel;
  }

  nowMs(): number {
    return this.host.nowMs();
  }

  nextOrder(): number {
    return this.journal.nextOrder();
  }

  /** Resolves when the run has a slot of the worker, and asks for one if the run is suspended. */
  untilRunning(by: "untrackedWork" | "call"): Promise<void> | undefined {
    this.tell({ kind: "selfWoken", by });
    if (this.core.phase === "dropped") return never();
    return this.core.isSuspended ? (this.#resumed ??= Promise.withResolvers()).promise : undefined;
  }

  /** Runs a check of the handler's arguments. If the check throws, the error is reported as a misuse and rethrown. */
  checked<Value>(check: () => Value): Value {
    try {
      return check();
    } catch (error) {
      this.noteMisuse(error);
      throw error;
    }
  }

  /**
   * Reports a misuse (QW14), unless the run has failed. Such a run rejects all further steps, which is not the
   * handler's fault.
   */
  noteMisuse(error: unknown): void {
    if (this.core.isGivingUp || this.host.isInterrupted) return;
    (this.#misuses ??= new Set()).add(error);
    this.host.reportMisuse(error);
  }

  /**
   * Prepares the next attempt of a step, which repeats the calls inside it under the same names.
   * @returns whether the step has thrown the final failure of a step inside it, as each further attempt would
   */
  noteAttemptFailed(call: Call, error: unknown): boolean {
    const { calls, isFutile } = this.path.forgetInside(this.journal, call, error);
    for (const { name } of calls) this.#lastCalls.delete(name);
    for (const [name, { isUnplaced }] of this.#lastCalls) if (isUnplaced) this.#lastCalls.delete(name);
    return isFutile;
  }

  /**
   * If a step has failed with the error of a step nested in it, waits for its other nested steps, so that a retry finds
   * their results stored.
   */
  untilSiblingsEnd({ children }: Call, error: unknown): Promise<unknown> {
    const isFromChild = children.some(
      ({ failure }) => failure !== undefined && causesOf(error).includes(failure.error),
    );
    const running = children.filter(
      (call) =>
        isFromChild && call.kind === "step" && call.state !== "waiting" && !this.open.isOvertaken(call, "sleeps"),
    );
    return Promise.allSettled(running.flatMap((call) => NESTED_PROMISES.get(call) ?? []));
  }

  onQuiet(): void {
    const status = {
      nowMs: this.nowMs(),
      hasStaged: this.#journal?.hasStaged === true,
      hasLocks: this.hasLocks,
      isInterrupted: this.host.isInterrupted,
      waitOf: (name: string) => this.journal.waitOf(name),
    };
    this.tell({ kind: "quiet", status });
    this.host.onQuiet?.();
  }

  onAwaited(call: Call, promise: object): void {
    this.#unawaitedErrors?.delete(promise);
    if (call.state === "outside") this.sequencer.check();
    if (call.state !== "waiting" || isAwaited(call)) return;
    // This wait may end before those for which the run is suspended.
    void this.untilRunning("untrackedWork");
    this.sequencer.check();
  }

  onUnawaitedError(promise: object, error: unknown): void {
    if (this.#misuses?.has(error) === true) return;
    if (this.core.isClosed) this.host.report(error);
    else if (error !== this.host.fatalError) (this.#unawaitedErrors ??= new Map()).set(promise, error);
  }

  tell(event: RunEvent): void {
    for (const effect of this.core.step(event)) this.#perform(effect);
  }

  #perform(effect: RunEffect): void {
    const { host, sequencer } = this;
    switch (effect.kind) {
      case "keep":
        return this.journal.keep(effect.call, effect.isFollowed);
      case "flush":
        return void sequencer.pausedDuring(this.journal.flush());
      case "suspend":
        sequencer.pause();
        return host.onSuspended(this.#possiblyBusyIfStepsAreLeft(effect.suspension));
      case "askForSlot":
        return host.onSelfWoken();
      case "reportUntrackedWork":
        return host.report(untrackedWorkError(host.id));
      case "strand":
        return host.onStranded();
      case "close":
        return this.#onClosed?.();
      case "releaseLocks":
        return this.#locks?.release((error) => host.report(error));
      default:
        return unreachable(effect);
    }
  }

  /**
   * Marks a long suspension as possibly busy if the run has not reached a step that an earlier run finished. The job
   * then stays in memory for a while. Untracked work may still lead to that step, so reporting the step as left out
   * could be wrong.
   */
  #possiblyBusyIfStepsAreLeft(suspension: Suspension): Suspension {
    const wouldLeave = suspension.kind === "asleep" && suspension.dueMs > this.nowMs() + IN_MEMORY_MS_MAX;
    const isPossiblyBusy = wouldLeave && this.path.hasAdvanced && this.path.leftOut(this.journal).length > 0;
    return isPossiblyBusy ? { ...suspension, kind: "possiblyBusy" } : suspension;
  }

  #call(kind: Call["kind"], name: string, prepare: () => (call: Call) => Promise<JournalEntry>): Promise<unknown> {
    const isLate = this.lateCalls.noteCall(name);
    const call = this.open.begin(kind, name, currentStep(this.host.link)?.call);
    const hasContext = HANDLER_SCOPE.getStore()?.link === this.host.link;
    if (!hasContext && this.open.some(({ state }) => state === "running")) call.isUnplaced = true;
    // The sequencer must notice if the handler now awaits work outside any step. See `late-calls.ts`.
    if (kind === "sleep") this.sequencer.check();
    const settled = this.#carryOut(call, isLate, prepare);
    if (call.parent !== undefined) NESTED_PROMISES.set(call, settled);
    return new WatchedPromise(settled, call, this);
  }

  async #carryOut(call: Call, isLate: boolean, prepare: () => (call: Call) => Promise<JournalEntry>): Promise<unknown> {
    const { kind, name } = call;
    try {
      const work = this.checked(prepare);
      throwIfAborted(currentStep(this.host.link)?.signal);
      if (kind !== "result") this.#takeName(call);
      await this.untilRunning("untrackedWork");
      this.#journal ??= await this.host.readJournal();
      this.tell({ kind: "called", call });
      const late = { kind: "late", name, repeat: 0 } as const;
      if (isLate && this.journal.noteOf(late) === undefined) {
        this.journal.stageNote({ ...late, order: this.nextOrder() });
      }
      const entry = await work(call);
      if (kind === "sleep" && this.isEnding) return await this.leaveWaiting(call);
      this.host.onStepEnded(name, entry);
      return copyOf(entry.result);
    } catch (error) {
      // The attempt has ended while the journal was read, which the handler's `catch` must not take for a failure.
      if (kind === "sleep" && this.host.signal.aborted) return await this.leaveWaiting(call);
      // The handler may call a failed step again under the same name.
      if (this.#lastCalls.get(name) === call && call.note?.fatal === undefined) this.#lastCalls.delete(name);
      throw error;
    } finally {
      this.tell({ kind: "callEnded", call });
      // If the handler still runs in the next turn of the event loop, it has caught the failure, which is then stored.
      if (this.open.size > 0 || call.failure !== undefined || this.core.phase !== "running") this.sequencer.check();
    }
  }

  #takeName(call: Call): void {
    const { name } = call;
    const last = this.#lastCalls.get(name);
    // A loop of retries in the handler must not repeat a step that has called `fail`.
    if (last?.failure !== undefined) throw last.failure.error;
    this.checked(() => {
      escapeName("the name of a step", name);
      if (last === undefined) return;
      throw new AspenError("invalid_request", `the step "${name}" has run already; give each its own name`);
    });
    this.#lastCalls.set(name, call);
  }
}

function untrackedWorkError(id: string): AspenError {
  return new AspenError(
    "invalid_request",
    `job ${JSON.stringify(id)} has awaited other work beside a sleep or a long backoff, so concurrency and timeoutMs ` +
      "did not count that work; put it into a step of its own, and limit its time with step(name, run, { timeoutMs }) instead of a race; " +
      "use a limiter inside steps",
    { details: { id } },
  );
}
