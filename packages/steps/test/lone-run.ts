import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { HANDLER_SCOPE } from "@aspenjs/store-kit/internal/primitives";
import { RECORD_CODEC } from "../src/records.ts";
import { DurableRun } from "../src/durable-run.ts";
import { Journal } from "../src/journal.ts";
import { callStepFunction } from "../src/step-function.ts";
import { storedErrorOf } from "../src/errors/stored-error.ts";

export const refuse = () => Promise.reject(new Error("no"));
export const awaiting = async (promise) => void (await promise);
export const TWICE = { retry: { attempts: 2, backoff: { delayMs: 100 } } };

/** The stored failure of the step with this name. */
export function failureOf(name, facts = {}) {
  return { kind: "failure", name, repeat: 0, order: 1, error: storedErrorOf(new Error("no")), ...facts };
}

/** A host in the second attempt of its job, which only records what the run tells it. */
function hostOf(clock, journal, signal) {
  const told = { reports: [], suspensions: [], selfWakes: 0 };
  const report = (error) => void told.reports.push(error.message);
  const host = {
    id: "a",
    attempt: 2,
    link: {},
    signal,
    isInterrupted: false,
    nowMs: () => clock.nowMs(),
    nowMsMax: () => clock.nowMs(),
    readJournal: () => Promise.resolve(journal),
    untilOwnershipConfirmed: () => Promise.resolve(),
    report,
    reportMisuse: report,
    reportOtherPath: report,
    onFatal: () => undefined,
    onStepEnded: () => undefined,
    onLeftWaiting: () => undefined,
    onSuspended: ({ kind }) => told.suspensions.push(kind),
    onSelfWoken: () => (told.selfWakes += 1),
  };
  return { host, told };
}

/** One run without a worker, whose journal begins with these records. `stored` has the records by their paths. */
export function loneRun(records = {}, writeDelaysMs = {}) {
  const clock = createVirtualClock();
  const controller = new AbortController();
  const stored = new Map(Object.entries(records));
  const delay = (delayMs) => new Promise((resolve) => clock.setTimer(delayMs, resolve));
  const store = async (path, value) => {
    if (value === undefined) stored.delete(path);
    else stored.set(path, RECORD_CODEC.decode(value));
    if (path in writeDelaysMs) await delay(writeDelaysMs[path]);
  };
  const journal = new Journal(
    { store },
    Array.from(stored, ([path, record]) => [path, RECORD_CODEC.encode(record)]),
  );
  const { host, told } = hostOf(clock, journal, controller.signal);
  const run = new DurableRun({ clock, retryClock: clock, random: { below: () => 0 } }, host);
  const inHandler = (call) => (HANDLER_SCOPE.getStore() ? call() : HANDLER_SCOPE.run({ link: host.link }, call));
  const workOf = (work, { timeoutMs, ...options } = {}) => ({
    callFunction: async (attempt) => ({
      result: await callStepFunction({ run: work, timeoutMs }, attempt, { ...host, clock }),
    }),
    isFromFail: () => false,
    ...options,
  });
  return {
    clock,
    run,
    host,
    told,
    stored,
    abort: (reason) => controller.abort(reason),
    delay,
    step: (name, work = () => name, options) => inHandler(() => run.step(name, () => workOf(work, options))),
    sleep: (name, delayMs) => inHandler(() => run.sleep(name, () => delayMs)),
    result: (name, wait) => inHandler(() => run.result({ name, wait })),
  };
}
