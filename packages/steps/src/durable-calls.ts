/**
 * Carries out one call of `step`, `sleep` or `queue.result`. If the job's journal has an entry for the call, which
 * holds its value or error, the call replays that entry. Otherwise the call does its work and records an entry. Either
 * way, the sequencer decides when the call's promise settles.
 */
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { type Context, type ResultRequest, retryInOutage } from "@aspenjs/store-kit/internal/primitives";
import { overrulesFailure } from "./migrations/journal-entries.ts";
import { type Backoff, backoffMsOf } from "./backoff.ts";
import { messageOf } from "./errors/message.ts";
import { type JournalEntry, type Note, RECORD_CODEC, type Wait } from "./records.ts";
import type { Call } from "./core/open-calls.ts";
import { IN_MEMORY_MS_MAX, type RunCore } from "./core/run-core.ts";
import type { Journal } from "./journal.ts";
import type { LateCalls } from "./late-calls.ts";
import type { DurableHost } from "./run-host.ts";
import type { RunPath } from "./run-path.ts";
import type { Sequencer } from "./sequencer.ts";
import { currentStep, type StepAttempt } from "./step-function.ts";
import { rebuiltError, storedErrorOf } from "./errors/stored-error.ts";
import { never } from "./watched-promise.ts";

/** What the calls need of their run. `DurableRun` describes the members. */
interface Run {
  readonly context: Context;
  readonly host: DurableHost;
  readonly core: RunCore;
  readonly path: RunPath;
  readonly sequencer: Sequencer;
  readonly lateCalls: LateCalls;
  readonly journal: Journal;
  readonly isEnding: boolean;
  untilRunning(by: "untrackedWork" | "call"): Promise<void> | undefined;
  leaveWaiting(call: Call): Promise<never>;
  checked(check: () => void): void;
  noteMisuse(error: unknown): void;
  untilSiblingsEnd(step: Call, error: unknown): Promise<unknown>;
  noteAttemptFailed(call: Call, error: unknown): boolean;
}

export interface StepWork {
  readonly callFunction: (attempt: StepAttempt) => Promise<JournalEntry>;
  /** Whether `fail` has thrown this error, or one of its causes. */
  readonly isFromFail: (error: unknown) => boolean;
  /** The step's own retry settings. Without them, its function is called once in each attempt of the job. */
  readonly retry: { readonly attempts: number; readonly backoff: Backoff | undefined } | undefined;
}

type Settled = PromiseSettledResult<JournalEntry>;

export async function runStep(
  run: Run,
  call: Call,
  { callFunction, isFromFail, retry }: StepWork,
): Promise<JournalEntry> {
  const { name, repeat } = call;
  const done = run.journal.stepOf(name);
  const known = (overrulesFailure(done) ? undefined : run.journal.noteOf({ kind: "failure", name, repeat })) ?? done;
  if (known !== undefined) return replay(run, call, known, retry !== undefined);
  run.checked(() => run.journal.admit(name, "step"));
  // The step starts only after the stored failures have been replayed. The handler may rethrow one of them and be
  // called again at once, and the step would otherwise run in each of those calls. After a final failure, the step
  // could also ship a part of an order that the handler has refunded.
  if (call.isParallel && run.journal.hasFailureBefore(run.host.attempt)) {
    await run.sequencer.inOrder(run.journal.nextOrder(), true);
    // Leave the call pending. The handler has ended, so a rejection could be unhandled and end the process (QW2).
    if (run.core.isGivingUp && run.core.hasSleptAside) return run.leaveWaiting(call);
    if (run.core.isGivingUp) throw noLongerAwaited();
  }
  run.path.admit(run.journal, call);
  // If an earlier run has begun a backoff for this step, only its remaining time counts.
  let delayMs = (run.journal.waitOf(name)?.dueMs ?? 0) - run.host.nowMsMax();
  for (;;) {
    const backoff = run.journal.waitOf(name);
    call.keepsSlot = delayMs <= IN_MEMORY_MS_MAX;
    if (backoff !== undefined) await waitOut(run, call, backoff);
    await untilStepMayStart(run);
    const attempt: StepAttempt = { call, signal: currentStep(run.host.link)?.signal, hasFailed: false };
    call.state = "running";
    const endWork = run.context.clock.still?.beginWork();
    const [settled] = await Promise.allSettled([callFunction(attempt)]);
    endWork?.();
    if (settled.status === "rejected" && call.children.length > 0) await run.untilSiblingsEnd(call, settled.reason);
    call.state = "busy";
    await run.untilRunning(attempt.signal?.aborted ? "call" : "untrackedWork");
    if (run.core.isClosed) return unstoredEnd(run, call, settled);
    if (settled.status === "fulfilled") return finishStep(run, call, settled.value);
    const error: unknown = settled.reason;
    const failedCount = (backoff?.failedCount ?? 0) + 1;
    const fatal = attempt.hasFailed || isFromFail(error) ? "failed" : undefined;
    const isLast = fatal !== undefined || retry === undefined || failedCount >= retry.attempts;
    // A final failure is stored even if the handler has already given up. Otherwise `dead.retry` would repeat this step,
    // although the handler may have undone it together with a parallel step that failed first (QW6).
    const isLate = isLast && run.core.isGivingUp && !run.host.isInterrupted;
    // A step that fails in a run that is ending may have been cut short. Its failure is neither stored nor counted.
    if (run.isEnding && !isLate) throw error;
    const isFutile = run.noteAttemptFailed(call, error);
    if (isLast || isFutile) {
      const order = run.journal.nextOrder();
      stageNote(run, call, settled, { order, fatal }, retry !== undefined);
      if (isFutile) run.journal.keep(call, true);
      run.journal.stageWait(name, undefined);
      await deliver(run, call, order);
      throw error;
    }
    run.host.report(error, { step: name, attempt: failedCount });
    delayMs = backoffMsOf(retry.backoff, failedCount, run.context.random);
    await beginWait(run, call, delayMs, { failedCount, error: messageOf(error) });
  }
}

export async function runSleep(run: Run, call: Call, delayMs: number): Promise<JournalEntry> {
  const { name } = call;
  const known = run.journal.stepOf(name);
  if (known === undefined || known.isParallel) run.lateCalls.expect(run.journal);
  if (known !== undefined) return replay(run, call, known, false);
  if (run.core.isClosed || !run.core.open.has(call)) return never();
  run.checked(() => run.journal.admit(name, "sleep"));
  if (run.journal.waitOf(name) === undefined) run.path.hasAdvanced = true;
  const { fatalError } = run.host;
  const order = await waitOut(run, call, run.journal.waitOf(name) ?? (await beginWait(run, call, delayMs)));
  // A sleep that began before `fail` belongs to the work that has failed, and must not lead to further steps (QW10).
  if (run.host.fatalError !== fatalError) throw run.host.fatalError;
  run.journal.stageSleepOver(name, { order, ...placeOf(call), isSleep: true });
  await deliver(run, call, order);
  return {};
}

/** @param unneeded aborts when the handler no longer waits for the result */
export async function runResult(
  run: Run,
  call: Call,
  request: ResultRequest,
  unneeded: AbortSignal,
): Promise<JournalEntry> {
  const known = run.journal.noteOf({ kind: "result", name: call.name, repeat: call.repeat });
  if (known !== undefined && !known.isStale) return replay(run, call, known, false);
  const waiting = Promise.allSettled([request.wait(unneeded).then((result) => ({ result }))]).then(([settled]) =>
    unneeded.aborted ? never() : settled,
  );
  const order = known?.order ?? (await orderOfResult(run, call, request, waiting));
  const recorded = waiting.then((settled) => {
    if (run.core.isClosed || (settled.status === "rejected" && run.isEnding)) return undefined;
    stageNote(run, call, settled, { order }, false);
    return call.isParallel && run.journal.flush();
  });
  await run.sequencer.inOrder(order, known !== undefined, () => recorded);
  await recorded;
  return valueOf(await waiting);
}

/**
 * Returns the sequence number of a `queue.result` call, which is ordered among the sleeps by the time at which the
 * result arrived. If a sleep's deadline passed while no worker had this job, the time at which the awaited job ended is
 * used instead.
 */
async function orderOfResult(run: Run, call: Call, request: ResultRequest, waiting: Promise<unknown>): Promise<number> {
  const { sequencer, context } = run;
  const endedAtMs = run.journal.hasWaitOverAt(run.host.nowMs())
    ? await sequencer.pausedDuring(retryInOutage(context, context.closing, () => request.endedAtMs()))
    : undefined;
  if (endedAtMs === undefined) {
    call.state = "outside";
    sequencer.check();
    await waiting;
    call.state = "busy";
  }
  const dueMs = run.host.nowMs() - Math.max(0, context.clock.wallMs() - (endedAtMs ?? Infinity));
  await run.untilRunning("call");
  return sequencer.alarm(() => ({ dueMs, wokenMs: dueMs }));
}

async function replay(run: Run, call: Call, entry: JournalEntry | Note, isFinal: boolean): Promise<JournalEntry> {
  run.journal.noteReached(entry);
  if (entry.isParallel || call.isParallel) await run.sequencer.inOrder(entry.order ?? 0, true);
  if (entry.isResultLost) {
    const message = `the step "${call.name}" is not repeated, and returns undefined, because its result had no JSON form`;
    run.host.report(new AspenError("invalid_request", message, { details: { id: run.host.id } }));
  }
  if (!("kind" in entry)) return entry;
  call.note = entry;
  if (entry.error === undefined) return entry;
  const error = rebuiltError(copyOf(entry.error));
  call.failure = { error, isFinal, isReplayed: true };
  if (entry.fatal !== undefined) run.host.onFatal(error, entry.fatal);
  throw error;
}

/** Resolves when the step's function may be called. @throws if the worker has lost the job */
async function untilStepMayStart({ core, journal, host }: Run): Promise<void> {
  if (!core.isClosed) await journal.flush();
  await host.untilOwnershipConfirmed();
  if (core.isClosed) return never();
  throwIfAborted(host.signal);
}

/**
 * Stores what the function of a step has returned. If the value has no JSON form, such as a circular object, the step
 * is stored both as a failure and as finished. The failure makes the job dead and is then deleted, so that `dead.retry`
 * continues after the step.
 */
async function finishStep(run: Run, call: Call, returned: JournalEntry): Promise<JournalEntry> {
  const { journal, path, host } = run;
  path.hasAdvanced = true;
  if (path.mayHaveLeftOutInside(journal, call)) path.check(journal, call.name);
  let entry: JournalEntry;
  try {
    entry = copyOf(returned);
  } catch (cause) {
    const reason = new AspenError(
      "invalid_request",
      `the result of the step "${call.name}" cannot be stored: ${messageOf(cause)}; return only the JSON data that ` +
        "the job needs, such as response.data, or nothing; the step has run, and is not repeated",
    );
    host.onFatal(reason, "refused");
    stageNote(
      run,
      call,
      { status: "rejected", reason },
      { order: journal.nextOrder(), fatal: "refused", isKept: true },
      true,
    );
    await saveResult(run, call, { isResultLost: true });
    throw reason;
  }
  return saveResult(run, call, entry);
}

async function saveResult(run: Run, call: Call, value: JournalEntry): Promise<JournalEntry> {
  const order = run.journal.nextOrder();
  const saved = run.journal.saveStep(call.name, { ...value, order, ...placeOf(call) });
  const settled = Promise.allSettled([saved]);
  if (call.isParallel) await run.sequencer.inOrder(order, false, () => settled);
  await saved.catch((error: unknown) => {
    if (AspenError.isCode(error, "value_too_large")) run.noteMisuse(error);
    throw error;
  });
  return value;
}

function placeOf({ isParallel, isSequential, isUnplaced, parent }: Call): JournalEntry {
  return { isParallel, isSequential, parent: isParallel && !isUnplaced ? (parent?.name ?? null) : undefined };
}

function stageNote(
  run: Run,
  call: Call,
  settled: Settled,
  facts: Pick<Note, "order" | "fatal" | "isKept">,
  isFinal: boolean,
): void {
  const { kind, name, repeat } = call;
  const entry = settled.status === "fulfilled" ? settled.value : { error: storedErrorOf(settled.reason) };
  call.note = {
    ...entry,
    kind: kind === "result" ? kind : "failure",
    name,
    repeat,
    ...placeOf(call),
    isKept: false,
    attempt: run.host.attempt,
    ...facts,
  };
  if (settled.status === "rejected") call.failure = { error: settled.reason, isFinal, isReplayed: false };
  run.journal.stageNote(call.note);
}

/**
 * Waits until the call's promise may settle. A journal entry that could decide a race is written to the store first.
 */
async function deliver(run: Run, call: Call, order: number): Promise<void> {
  if (!call.isParallel) return;
  const flushed = run.journal.flush();
  await run.sequencer.inOrder(order, false, () => flushed);
}

/** Stores the deadline of a sleep or a backoff, which no later run changes (QW1). */
async function beginWait(run: Run, call: Call, delayMs: number, facts?: Partial<Wait>): Promise<Wait> {
  const untilMs = Math.floor(run.context.clock.wallMs()) + delayMs;
  const wait = {
    ...facts,
    dueMs: Math.floor(run.host.nowMsMax()) + delayMs,
    untilMs,
    parent: call.isUnplaced ? undefined : (call.parent?.name ?? null),
  };
  run.core.step({ kind: "waitBegun", call });
  run.journal.stageWait(call.name, wait);
  await run.journal.flush();
  return wait;
}

/**
 * Waits until the deadline passes or `wake` ends the wait. It never rejects, and stays pending if the run has ended
 * (QW2).
 * @returns the sequence number of the wait's journal entry
 */
async function waitOut(run: Run, call: Call, wait: Wait): Promise<number> {
  call.state = "waiting";
  const order = await run.sequencer.alarm(() => run.journal.waitOf(call.name) ?? wait);
  if (run.isEnding || !run.core.open.has(call)) return never();
  call.state = "busy";
  return order;
}

/**
 * Returns or throws the result of a step that has outlasted its run, as the loser of a race may. The result is not
 * stored.
 */
function unstoredEnd({ host, path }: Run, { name }: Call, settled: Settled): JournalEntry {
  if (settled.status === "fulfilled" && path.hasSequel) {
    const problem = `the step "${name}" has succeeded after its handler had given up, so a retry runs it again`;
    host.report(
      new AspenError("conflict", `${problem}; make it end with the signal`, { details: { id: host.id, step: name } }),
    );
  }
  return valueOf(settled);
}

function valueOf(settled: Settled): JournalEntry {
  if (settled.status === "rejected") throw settled.reason as unknown;
  return settled.value;
}

/** Copies a value of the journal, because the handler may change it, and may be called again with the same journal. */
export function copyOf<Value>(value: Value): Value {
  return typeof value === "object" ? (RECORD_CODEC.decode(RECORD_CODEC.encode(value)) as Value) : value;
}

export function noLongerAwaited(): AspenError {
  return new AspenError("conflict", "the handler has ended, and no longer waits for this step");
}
