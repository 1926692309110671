/**
 * The steps, sleeps and awaited results of one call of a handler. It notices when the handler waits for nothing but
 * deadlines, and then suspends the run. "Steps and sleeps" in SPEC.md defines run, ending, wait and journal.
 *
 * A suspension settles no promise and aborts no signal, so `catch` and `finally` see nothing of it (QW2). The worker
 * just lets go of the run, and the garbage collector frees it.
 */
import {
  AnySignal,
  type Context,
  escapeName,
  HANDLER_SCOPE,
  type HandlerHold,
  type ResultRequest,
} from "@aspenjs/coordination-core/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { type CallHost, copyOf, runResult, runSleep, runStep, type StepWork } from "./durable-calls.ts";
import type { Journal } from "./journal.ts";
import { LateCalls } from "./late-calls.ts";
import { type Call, never, OpenCalls, WatchedPromise } from "./open-calls.ts";
import type { Ending, Note, Wait } from "./records.ts";
import { endMsOf, Sequencer } from "./sequencer.ts";
import { causesOf, lacksItsClass } from "./stored-error.ts";

/** What a suspended handler waits for. */
export interface Suspension {
  /** Its sleeps and the backoffs of its steps, the earliest first. */
  readonly waits: readonly (Wait & { readonly name: string })[];
  /** The time until the first of them ends. */
  readonly delayMs: number;
  /** Whether the handler must stay in memory, because it also awaits a result, or sleeps inside a step. */
  readonly isPinned: boolean;
  readonly journalSize: number;
}

export interface DurableHost {
  readonly signal: AbortSignal;
  /** Whether the handler has called `snooze` or `fail`. */
  readonly hasDecided: boolean;
  nowMs(): number;
  nowMsMax(): number;
  readJournal(): Promise<Journal>;
  untilOwnershipConfirmed(): Promise<void>;
  report(error: unknown, retried?: { readonly step: string; readonly attempt: number }): void;
  onStepEnded(name: string, ending: Ending): void;
  onSuspended(suspension: Suspension): void;
  /**
   * Is called when a suspended handler continues because something other than a sleep has ended. The host must then
   * call `resume` or `drop`.
   */
  onStirred(): void;
  /**
   * Is called when the handler awaits a sleep that will never end, because the attempt is over or the handler has
   * called `snooze` or `fail`.
   */
  onStranded(): void;
}

type State =
  | { readonly kind: "running" | "closed" | "dropped" }
  | { readonly kind: "suspended"; resumed?: PromiseWithResolvers<void> }
  /** The handler has ended, and the run waits for the steps that are still under way. */
  | { readonly kind: "finishing"; readonly needed: ReadonlySet<Call>; readonly resolve: () => void };

export class DurableRun implements CallHost {
  readonly context: Context;
  readonly sequencer: Sequencer;
  readonly lateCalls: LateCalls;
  readonly open: OpenCalls = new OpenCalls();
  readonly newWaits: Set<Call> = new Set();
  readonly #host: DurableHost;
  readonly #usedNames = new Set<string>();
  readonly #holds = new Set<Promise<HandlerHold | undefined>>();
  readonly #failures = new Map<unknown, { readonly note: Note; readonly isFinal: boolean }>();
  readonly #unawaitedErrors = new Map<object, unknown>();
  readonly #dropped = new AnySignal();
  #unneeded: AnySignal | undefined;
  #state: State = { kind: "running" };
  #journal: Journal | undefined;
  #hasStoppedBranch = false;

  constructor(context: Context, host: DurableHost) {
    this.context = context;
    this.#host = host;
    this.sequencer = new Sequencer(context, this);
    this.lateCalls = new LateCalls({
      context,
      open: this.open,
      sequencer: this.sequencer,
      report: (error) => host.report(error),
    });
  }

  get journal(): Journal {
    assert(this.#journal !== undefined, "a call reads the journal first");
    return this.#journal;
  }

  get dropped(): AbortSignal {
    return this.#dropped.signal;
  }

  get isEnding(): boolean {
    return this.#state.kind === "finishing" || this.isClosed || this.#host.hasDecided || this.#host.signal.aborted;
  }

  get isClosed(): boolean {
    return this.#state.kind === "closed" || this.#state.kind === "dropped";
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
    if (this.isEnding || HANDLER_SCOPE.getStore()?.step !== undefined) return request.wait();
    const resumed = this.untilRunning();
    // The call must settle even if the run is dropped, because its caller may outlive the run. An example is a listener
    // on a socket that the handler has opened.
    if (resumed !== undefined) {
      return Promise.allSettled([unlessAborted(resumed, this.dropped)]).then(() => this.result(request));
    }
    const { signal } = (this.#unneeded ??= new AnySignal());
    return this.#call("result", request.name, () => (call) => runResult(this, call, request, signal));
  }

  noteHold(acquiring: Promise<HandlerHold | undefined>): void {
    const forget = (): void => {
      this.#holds.delete(acquiring);
      if (this.open.size > 0) this.sequencer.check();
    };
    this.#holds.add(acquiring);
    acquiring.then((hold) => (hold === undefined ? forget() : (hold.onReleased = forget)), forget);
    void this.untilRunning();
  }

  /** Goes on with a suspended run, in the same attempt or in a new one. */
  async resume(): Promise<void> {
    const journal = await this.#host.readJournal();
    const state = this.#state;
    if (state.kind !== "suspended") return;
    this.#journal = journal;
    this.#state = { kind: "running" };
    this.newWaits.clear();
    this.sequencer.resume();
    this.sequencer.noteDeadlinesChanged();
    state.resumed?.resolve();
  }

  /** Gives up a run whose handler waits. The handler never goes on, so its locks and permits are released for it. */
  drop(): void {
    if (this.isClosed) return;
    this.#state = { kind: "dropped" };
    this.sequencer.pause();
    this.lateCalls.close();
    this.#unneeded?.abort();
    this.#releaseHolds();
  }

  /** Stops a branch of the handler's code that calls `sleep` or `step` after the handler has ended. */
  stopBranch(): Promise<never> {
    this.#hasStoppedBranch = true;
    this.sequencer.check();
    return never();
  }

  /**
   * Waits, after the handler has ended, for the steps that are still under way, so that their results are stored. It
   * skips a step that may have lost a race against a sleep. If the handler has succeeded (`isDone`), it skips a step
   * that may have lost a race against any call.
   * @returns whether a step or a result has outlasted a sleep, and should be aborted
   */
  async finish(isDone: boolean): Promise<boolean> {
    const { open, sequencer } = this;
    const needed = new Set(
      open.all.filter((call) => call.kind === "step" && !open.isOvertaken(call, isDone ? "calls" : "sleeps")),
    );
    sequencer.close();
    this.lateCalls.close();
    if (needed.size > 0) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#state = { kind: "finishing", needed, resolve };
      sequencer.check();
      await promise;
    }
    this.#state = { kind: "closed" };
    if (this.#holds.size > 0) sequencer.check();
    for (const error of this.#unawaitedErrors.values()) this.#host.report(error);
    const hasLosers = open.some((call) => call.kind !== "sleep" && open.isOvertaken(call, "sleeps"));
    if (hasLosers) this.#unneeded?.abort();
    return hasLosers;
  }

  /**
   * Prepares the journal for the next run, after the handler has thrown or snoozed.
   * @returns whether the error comes from a step that has used up its own attempts
   */
  async prepareNextRun(error: unknown, isDead: boolean): Promise<boolean> {
    const cause = causesOf(error)
      .map((each) => this.#failures.get(each))
      .find(Boolean);
    this.#journal?.forgetRecentNotes(cause?.note, isDead);
    await this.#journal?.flush();
    return cause?.isFinal === true;
  }

  /**
   * Whether the handler may have thrown a replayed failure only because `instanceof` does not know its class. The sign
   * of that is a step or a sleep that an earlier run has reached, and this run has not.
   */
  hasMisjudged(error: unknown): boolean {
    return (
      causesOf(error).some((each) => this.#failures.has(each) && causesOf(each).some(lacksItsClass)) &&
      this.journal.storedNames.some((name) => !this.open.hasBegun(name))
    );
  }

  nowMs(): number {
    return this.#host.nowMs();
  }

  nowMsMax(): number {
    return this.#host.nowMsMax();
  }

  nextOrder(): number {
    return this.journal.nextOrder();
  }

  untilRunning(): Promise<void> | undefined {
    const state = this.#state;
    if (state.kind === "dropped") return never();
    if (state.kind !== "suspended") return undefined;
    if (state.resumed === undefined) {
      state.resumed = Promise.withResolvers();
      this.#host.onStirred();
    }
    return state.resumed.promise;
  }

  async untilStepMayStart(): Promise<void> {
    if (!this.isClosed) await this.journal.flush();
    await this.#host.untilOwnershipConfirmed();
    if (this.isClosed) return never();
    throwIfAborted(this.#host.signal);
  }

  onFailure(error: unknown, note: Note, isFinal: boolean): void {
    this.#failures.set(error, { note, isFinal });
    // If the handler still runs in the next turn of the event loop, it has caught the error, which is then stored.
    this.sequencer.check();
  }

  onRetry(call: Call, error: unknown, attempt: number): void {
    // The retry repeats the steps and sleeps that are nested in this step, so their names must be free again.
    for (const { name } of call.children.splice(0)) this.#usedNames.delete(name);
    this.#host.report(error, { step: call.name, attempt });
  }

  onQuiet(): void {
    const { open } = this;
    const state = this.#state;
    if (state.kind === "finishing" && !open.some((call) => state.needed.has(call) && open.isWorking(call))) {
      state.resolve();
    }
    if (state.kind === "closed" && this.#holds.size > 0 && !open.some((call) => open.isWorking(call))) {
      if (this.#hasStoppedBranch || open.awaitedWaits().length > 0) this.#releaseHolds();
    }
    if (state.kind !== "running") return;
    if (this.#journal?.hasStaged === true) return void this.sequencer.pausedDuring(this.journal.flush());
    const waiting = open.awaitedWaits();
    if (waiting.length === 0) return;
    if (this.isEnding) this.#host.onStranded();
    else if (this.#holds.size === 0) this.#suspendUnlessDue(waiting);
  }

  /** Releases the locks and permits of code that waits for ever, and so cannot release them itself. */
  #releaseHolds(): void {
    this.#dropped.abort();
    const release = (hold: HandlerHold | undefined): void => {
      // Other work may still run under the lock, so the release is reported to it as an ordinary loss of the lock.
      const message = "the lock or permit was lost: the run of the job that held it has ended during a sleep";
      hold?.lose(new AspenError("conflict", message, { details: { isLost: true } }));
      hold?.release().catch((error: unknown) => this.#host.report(error));
    };
    // A failure to acquire is ignored here, because the handler's own call rejects with it.
    for (const acquiring of this.#holds) acquiring.then(release, () => undefined);
    this.#holds.clear();
  }

  #suspendUnlessDue(waiting: readonly Call[]): void {
    const nowMs = this.nowMs();
    const waits = waiting
      .map((call) => {
        const wait = this.journal.waitOf(call.name) ?? { dueMs: nowMs, untilMs: 0 };
        return { ...wait, name: call.name, endMs: endMsOf(wait, nowMs), isNew: this.newWaits.has(call) };
      })
      .sort((left, right) => left.endMs - right.endMs);
    // A new wait suspends the run even if it is over already, so that a loop of short sleeps lets other jobs run.
    if (waits.some(({ endMs, isNew }) => endMs <= nowMs && !isNew)) return;
    this.#state = { kind: "suspended" };
    this.sequencer.pause();
    this.#host.onSuspended({
      waits,
      delayMs: Math.max(0, Math.ceil((waits[0]?.endMs ?? 0) - nowMs)),
      isPinned: this.open.some(({ state }) => state !== "waiting"),
      journalSize: this.journal.size,
    });
  }

  #call(kind: Call["kind"], name: string, prepare: () => (call: Call) => Promise<Ending>): Promise<unknown> {
    const isLate = this.lateCalls.noteCall(name);
    const call = this.open.begin(kind, name, HANDLER_SCOPE.getStore()?.step);
    // The sequencer must notice if the handler now awaits work outside any step. See `late-calls.ts` (QW4).
    if (kind === "sleep") this.sequencer.check();
    const onAwaited = (): void => {
      this.#unawaitedErrors.delete(call);
      if (call.isAwaited) return;
      call.isAwaited = true;
      if (call.state !== "waiting") return;
      // This wait may end before those for which the run is suspended.
      void this.untilRunning();
      this.sequencer.check();
    };
    const ending = this.#carryOut(call, isLate, prepare);
    return new WatchedPromise(ending, onAwaited, kind === "sleep" ? this.#watchChain : undefined);
  }

  /** Reports the failure of an unawaited chain such as `sleep().then(…)`, which would otherwise end the process. */
  readonly #watchChain = <Value>(chained: Promise<Value>): Promise<Value> => {
    let isAwaited = false;
    chained.catch((error: unknown) => {
      if (isAwaited) return;
      if (this.isClosed) this.#host.report(error);
      else this.#unawaitedErrors.set(chained, error);
    });
    const onAwaited = (): void => {
      isAwaited = true;
      this.#unawaitedErrors.delete(chained);
    };
    return new WatchedPromise(chained, onAwaited, this.#watchChain);
  };

  /** Leaves a sleep pending for ever once its attempt is over, so that no later code or `catch` block runs (QW2). */
  #leaveWaiting(call: Call): Promise<never> {
    call.state = "waiting";
    this.sequencer.check();
    return never();
  }

  async #carryOut(call: Call, isLate: boolean, prepare: () => (call: Call) => Promise<Ending>): Promise<unknown> {
    const { kind, name } = call;
    let isNameTaken = false;
    try {
      const work = prepare();
      if (kind !== "result") isNameTaken = this.#takeName(name);
      await this.untilRunning();
      this.#journal ??= await this.#host.readJournal();
      const late = { kind: "late", name, repeat: 0 } as const;
      if (isLate && this.journal.noteOf(late) === undefined) {
        this.journal.stageNote({ ...late, order: this.nextOrder() });
      }
      const ending = await work(call);
      if (kind === "sleep" && this.isEnding) return await this.#leaveWaiting(call);
      this.#host.onStepEnded(name, ending);
      return copyOf(ending.result);
    } catch (error) {
      // The attempt has ended while the journal was read, which the handler's `catch` must not take for a failure.
      if (kind === "sleep" && this.#host.signal.aborted) return await this.#leaveWaiting(call);
      // The handler may call a failed step again under the same name.
      if (isNameTaken) this.#usedNames.delete(name);
      if (!call.isAwaited) this.#unawaitedErrors.set(call, error);
      throw error;
    } finally {
      this.open.end(call);
      if (this.open.size > 0 || this.#state.kind !== "running") this.sequencer.check();
    }
  }

  #takeName(name: string): true {
    escapeName("the name of a step", name);
    if (this.#usedNames.has(name)) {
      throw new AspenError("invalid_request", `the step "${name}" has run already; give each its own name`);
    }
    this.#usedNames.add(name);
    return true;
  }
}
