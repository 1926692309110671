/**
 * Carries out one call of `step`, `sleep` or `queue.result`. If the job's journal has the call's ending (its value or
 * error), the call replays it. Otherwise the call does its work and records the ending. Either way, the sequencer
 * decides when the handler receives the ending.
 */
import { type Context, type ResultRequest, retryInOutage } from "@aspenjs/coordination-core/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { Backoff } from "../job-options.ts";
import { messageOf } from "../problems.ts";
import { JSON_CODEC } from "../queue-parts.ts";
import { backoffMsOf } from "./backoff.ts";
import type { Journal } from "./journal.ts";
import type { LateCalls } from "./late-calls.ts";
import { type Call, never } from "./open-calls.ts";
import type { Ending, Note, Wait } from "./records.ts";
import type { Sequencer } from "./sequencer.ts";
import { rebuiltError, storedErrorOf } from "./stored-error.ts";

/** What the calls need of their run. */
export interface CallHost {
  readonly context: Context;
  readonly sequencer: Sequencer;
  readonly lateCalls: LateCalls;
  /** The journal changes when a suspended run goes on in another attempt, so a call must not keep it across a wait. */
  readonly journal: Journal;
  /** Whether the handler has ended, has called `snooze` or `fail`, or has lost its job. Its waits then never end. */
  readonly isEnding: boolean;
  /** Whether the run is over and stores nothing more. */
  readonly isClosed: boolean;
  /** The waits that have begun since the run was started or resumed. */
  readonly newWaits: Set<Call>;
  /** An estimate of the cluster's time, which may lag behind it. */
  nowMs(): number;
  /** An upper bound of the cluster's time. Deadlines count from it, so that a slow response cannot shorten a sleep. */
  nowMsMax(): number;
  /** Resolves when the run has a slot of the worker, and asks for one if the run is suspended. */
  untilRunning(): Promise<void> | undefined;
  /** Resolves when the step's function may be called. @throws if the worker has lost the job */
  untilStepMayStart(): Promise<void>;
  /**
   * Receives each error that a call throws to the handler. `isFinal` means that a step has used up its own attempts.
   */
  onFailure(error: unknown, note: Note, isFinal: boolean): void;
  onRetry(call: Call, error: unknown, attempt: number): void;
}

export interface StepWork {
  /** Calls the step's function, and returns its result after a round trip through JSON. */
  readonly run: (call: Call) => Promise<Ending>;
  /** The step's own retry settings. Without them, its function is called once in each attempt of the job. */
  readonly retry: { readonly attempts: number; readonly backoff: Backoff | undefined } | undefined;
}

type Settled = PromiseSettledResult<Ending>;

export async function runStep(host: CallHost, call: Call, { run, retry }: StepWork): Promise<Ending> {
  const { name, repeat } = call;
  const done = host.journal.stepOf(name);
  // Only release 0.5.0 stores a result without `order`. That release ignores a stored failure of the step, so the job
  // has continued with the result, and the replay must do the same.
  const isOverruled = done !== undefined && done.order === undefined;
  const known = (isOverruled ? undefined : host.journal.noteOf({ kind: "failure", name, repeat })) ?? done;
  if (known !== undefined) return replay(host, call, known, retry !== undefined);
  host.journal.admit(name, "step");
  for (;;) {
    const backoff = host.journal.waitOf(name);
    if (backoff !== undefined) await waitOut(host, call, backoff);
    await host.untilStepMayStart();
    call.state = "running";
    const [settled] = await Promise.allSettled([run(call)]);
    call.state = "busy";
    await host.untilRunning();
    if (host.isClosed) return valueOf(settled);
    if (settled.status === "fulfilled") return saveResult(host, call, settled.value);
    const error: unknown = settled.reason;
    if (isInterruption(host, error)) throw error;
    const failedCount = (backoff?.failedCount ?? 0) + 1;
    if (retry === undefined || failedCount >= retry.attempts) {
      const order = host.journal.nextOrder();
      host.journal.stageWait(name, undefined);
      host.onFailure(error, stageNote(host, call, order, settled), retry !== undefined);
      await deliver(host, call, order);
      throw error;
    }
    host.onRetry(call, error, failedCount);
    const delayMs = backoffMsOf(retry.backoff, failedCount, host.context.random);
    await beginWait(host, call, delayMs, { failedCount, error: messageOf(error) });
  }
}

export async function runSleep(host: CallHost, call: Call, delayMs: number): Promise<Ending> {
  const { name } = call;
  const known = host.journal.stepOf(name);
  if (known === undefined || known.isParallel) host.lateCalls.expect(host.journal);
  if (known !== undefined) return replay(host, call, known, false);
  if (host.isClosed) return never();
  host.journal.admit(name, "sleep");
  const order = await waitOut(host, call, host.journal.waitOf(name) ?? (await beginWait(host, call, delayMs)));
  host.journal.stageSleepOver(name, { order, isParallel: call.isParallel, isSleep: true });
  await deliver(host, call, order);
  return {};
}

/** @param unneeded aborts when the handler no longer waits for the result */
export async function runResult(
  host: CallHost,
  call: Call,
  request: ResultRequest,
  unneeded: AbortSignal,
): Promise<Ending> {
  const known = host.journal.noteOf({ kind: "result", name: call.name, repeat: call.repeat });
  if (known !== undefined && !known.isStale) return replay(host, call, known, false);
  const waiting = Promise.allSettled([request.wait(unneeded).then((result) => ({ result }))]).then(([settled]) =>
    unneeded.aborted ? never() : settled,
  );
  const order = known?.order ?? (await orderOfResult(host, call, request, waiting));
  const recorded = waiting.then((settled) => {
    if (host.isClosed || (settled.status === "rejected" && isInterruption(host, settled.reason))) return undefined;
    const note = stageNote(host, call, order, settled);
    if (settled.status === "rejected") host.onFailure(settled.reason, note, false);
    return call.isParallel && host.journal.flush();
  });
  await host.sequencer.inOrder(order, known !== undefined, () => recorded);
  await recorded;
  return valueOf(await waiting);
}

/**
 * Returns the sequence number of a `queue.result` call, which is ordered among the sleeps by the time at which the
 * result arrived. If a sleep's deadline passed while no worker had this job, the time at which the awaited job ended is
 * used instead.
 */
async function orderOfResult(
  host: CallHost,
  call: Call,
  request: ResultRequest,
  waiting: Promise<unknown>,
): Promise<number> {
  const { sequencer, context } = host;
  const endedAtMs = host.journal.hasWaitOverAt(host.nowMs())
    ? await sequencer.pausedDuring(retryInOutage(context, context.closing, () => request.endedAtMs()))
    : undefined;
  if (endedAtMs === undefined) {
    call.state = "outside";
    sequencer.check();
    await waiting;
    call.state = "busy";
  }
  const dueMs = host.nowMs() - Math.max(0, context.clock.wallMs() - (endedAtMs ?? Infinity));
  await host.untilRunning();
  return sequencer.alarm(() => ({ dueMs, wokenMs: dueMs }));
}

async function replay(host: CallHost, call: Call, ending: Ending | Note, isFinal: boolean): Promise<Ending> {
  if (ending.isParallel || call.isParallel) await host.sequencer.inOrder(ending.order ?? 0, true);
  if (ending.error === undefined) return ending;
  assert("kind" in ending, "only a note has an error");
  const error = rebuiltError(copyOf(ending.error));
  host.onFailure(error, ending, isFinal);
  throw error;
}

async function saveResult(host: CallHost, call: Call, value: Ending): Promise<Ending> {
  const order = host.journal.nextOrder();
  const saved = host.journal.saveStep(call.name, { ...value, order, isParallel: call.isParallel });
  const settled = Promise.allSettled([saved]);
  if (call.isParallel) await host.sequencer.inOrder(order, false, () => settled);
  await saved;
  return value;
}

function stageNote(host: CallHost, { kind, name, repeat, isParallel }: Call, order: number, settled: Settled): Note {
  const ending = settled.status === "fulfilled" ? settled.value : { error: storedErrorOf(settled.reason) };
  const note: Note = { ...ending, kind: kind === "result" ? kind : "failure", name, repeat, order, isParallel };
  host.journal.stageNote(note);
  return note;
}

/** Waits until the handler may receive an ending. An ending that could decide a race is written to the store first. */
async function deliver(host: CallHost, call: Call, order: number): Promise<void> {
  if (!call.isParallel) return;
  const flushed = host.journal.flush();
  await host.sequencer.inOrder(order, false, () => flushed);
}

/** Stores the deadline of a sleep or a backoff, which no later run changes (QW1). */
async function beginWait(host: CallHost, call: Call, delayMs: number, facts?: Partial<Wait>): Promise<Wait> {
  const untilMs = Math.floor(host.context.clock.wallMs()) + delayMs;
  const wait = { ...facts, dueMs: Math.floor(host.nowMsMax()) + delayMs, untilMs };
  host.newWaits.add(call);
  host.journal.stageWait(call.name, wait);
  await host.journal.flush();
  return wait;
}

/** Waits until the deadline passes or `wake` ends the wait. @returns the sequence number of this ending */
async function waitOut(host: CallHost, call: Call, wait: Wait): Promise<number> {
  call.state = "waiting";
  const order = await host.sequencer.alarm(() => host.journal.waitOf(call.name) ?? wait);
  if (host.isEnding) return never();
  call.state = "busy";
  return order;
}

/** Whether a call has failed only because its run is ending. Such a failure is neither stored nor counted. */
function isInterruption(host: CallHost, error: unknown): boolean {
  return host.isEnding || AspenError.isCode(error, "shutting_down");
}

function valueOf(settled: Settled): Ending {
  if (settled.status === "rejected") throw settled.reason as unknown;
  return settled.value;
}

/** Copies a value of the journal, because the handler may change it, and may be called again with the same journal. */
export function copyOf<Value>(value: Value): Value {
  return typeof value === "object" ? (JSON_CODEC.decode(JSON_CODEC.encode(value)) as Value) : value;
}
