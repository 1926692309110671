/**
 * Generates handlers with the error handling and the libraries of applications. Wherever a handler chooses between two
 * branches, such as shipping and refunding, it begins the branch with a step named `NODE yes` or `NODE no`.
 */
import pLimit from "p-limit";
import pRetry from "p-retry";
import pTimeout from "p-timeout";
import { DURATION_MS_MAX, LONG_WAIT_MS_MAX, wait } from "./generated-handlers.ts";

/** These decide by nothing but the outcomes of steps and sleeps, and let no error out. */
const STEADY = {
  leaves: ["step", "sleep", "sleep", "untrackedAwait", "retriedStep", "retryInside", "retryAround", "sharedLimit"],
  trees: ["sequence", "all", "limit", "fallback", "raceWithSleep", "timeoutInside"],
};
/** These make the whole job run again. */
const SETBACKS = ["uncaught", "ownError"];
/** A limiter around a step can jam if its run ends beside it, so these families use the shared one only inside steps. */
const UNSTEADY = {
  leaves: [...STEADY.leaves.with(-1, "sharedLimitInside"), ...SETBACKS, "snooze"],
  trees: [...STEADY.trees, "compensation", "compensation", "timeoutAround", "clock"],
};
const FAMILIES = {
  steady: STEADY,
  retried: STEADY,
  unsteady: UNSTEADY,
  branching: {
    leaves: [...UNSTEADY.leaves, "slowUntrackedWork", "slowUntrackedWork", "shortRetry"],
    trees: [...UNSTEADY.trees, "reminder", "reminder", "reminder"],
  },
  limited: {
    leaves: ["step", "sleep", "slowUntrackedWork", "shortRetry", "sharedLimit", "sharedLimit", ...SETBACKS],
    trees: ["sequence", "fallback"],
  },
};

/**
 * Returns a random handler as a tree. A `steady` one is deterministic and never throws. A `retried` one also throws,
 * but only between its parts, where nothing catches the error. An `unsteady` one throws anywhere, and also decides by
 * the clock. A `branching` one also has slow work outside of steps, and branches that it awaits later. A `limited` one
 * does one thing at a time, so that its run outlasts each retried step that it puts into the shared limiter.
 */
export function generateSaga(random, family, prefix = "") {
  const { leaves, trees } = FAMILIES[family];
  let count = 0;
  const pick = (choices) => choices[random.below(choices.length)];
  const node = (kinds, parts = []) => ({
    kind: pick(kinds),
    name: `${prefix}n${count++}`,
    failures: random.below(3),
    workMs: 1 + random.below(DURATION_MS_MAX),
    shortMs: 1 + random.below(DURATION_MS_MAX),
    waitMs: 1 + random.below(pick([DURATION_MS_MAX, LONG_WAIT_MS_MAX])),
    variant: random.below(3),
    parts,
  });
  const tree = (depth) =>
    depth === 0 || random.below(4) === 0 ? node(leaves) : node(trees, [tree(depth - 1), tree(depth - 1)]);
  const between = family === "steady" ? ["sleep"] : ["sleep", ...SETBACKS];
  return node(["sequence"], [tree(3), node(between), tree(2), node(between), node(["step"])]);
}

/**
 * Runs a generated handler. Besides the job's context, `tools` has the `clock` and the `sharedLimit` of the process,
 * and `countCall`, which returns how often all processes together have called a service. `onUnhandled` gets the error
 * of a branch that has rejected before it is awaited.
 */
export async function runSaga(node, tools) {
  const { step, sleep, snooze, signal, clock, sharedLimit, countCall, onUnhandled } = tools;
  const { name, failures, workMs, shortMs, waitMs, variant, parts } = node;
  const run = (part) => runSaga(part, tools);
  const work = () => wait(clock, workMs);
  const failingWork = async () => {
    const isFailing = countCall(name) <= failures;
    await work();
    if (isFailing) throw Object.assign(new Error(`${name} is unavailable`), { status: 503 });
  };
  const choose = (isYes) => step(`${name} ${isYes ? "yes" : "no"}`, () => undefined);
  const branch = (isYes) => choose(isYes).then(() => run(parts[isYes ? 0 : 1]));
  const retriedStep = (delayMs) => step(name, failingWork, { attempts: 3, backoff: { delayMs, delayMsMax: delayMs } });
  // The libraries wait on the virtual clock in place of their own timers.
  const retry = (call) => pRetry(call, { minTimeout: 0, onFailedAttempt: () => wait(clock, shortMs) });
  const customTimers = {
    setTimeout: (callback, ms) => clock.setTimer(ms, callback),
    clearTimeout: (cancel) => cancel(),
  };
  const timeout = (promise) => pTimeout(promise, { milliseconds: shortMs, customTimers });

  const kinds = {
    step: () => step(name, work),
    sleep: () => sleep(name, waitMs),
    untrackedAwait: work,
    retriedStep: () => retriedStep(waitMs),
    retryInside: () => step(name, () => retry(failingWork)),
    retryAround: () => retry((attempt) => step(variant === 0 ? name : `${name} try ${attempt}`, failingWork)),
    // A handler that leaves its worker for a long wait cannot free a limiter, so this backoff is short.
    sharedLimit: () => sharedLimit(() => retriedStep(shortMs)),
    sharedLimitInside: () => step(name, () => sharedLimit(failingWork), { backoff: { delayMs: shortMs } }),
    shortRetry: () => retriedStep(shortMs),
    slowUntrackedWork: () => wait(clock, 5 * workMs),
    reminder: async () => {
      let isAwaited = false;
      const remind = async () => {
        await sleep(name, waitMs);
        // A step rejects once its signal has aborted, as a plain request with that signal would.
        await step(`${name} remind`, work).catch((error) => signal.aborted || Promise.reject(error));
      };
      const reminder = remind();
      reminder.catch((error) => isAwaited || onUnhandled(error));
      await kinds.sequence();
      isAwaited = true;
      await reminder;
    },
    uncaught: () => step(name, failingWork),
    ownError: failingWork,
    snooze: () => countCall(name) <= failures && snooze(waitMs),
    sequence: async () => {
      for (const part of parts) await run(part);
    },
    all: () => Promise.all(parts.map(run)),
    limit: () => pLimit(1 + variant).map([...parts, { ...node, kind: "step" }], run),
    fallback: () => succeeds(step(name, failingWork)).then(branch),
    raceWithSleep: () =>
      Promise.race([succeeds(step(name, failingWork)), sleep(`${name} limit`, waitMs).then(() => false)]).then(branch),
    timeoutInside: () => succeeds(step(name, () => timeout(work()))).then(branch),
    timeoutAround: () => succeeds(timeout(step(name, work))).then(branch),
    clock: () => branch(clock.nowMs() < waitMs),
    compensation: async () => {
      try {
        await run(parts[0]);
        await step(name, failingWork);
      } catch (error) {
        await branch(false);
        if (variant === 0) return;
        throw variant === 1 ? error : new Error(`${name} was undone`, { cause: error });
      }
      await choose(true);
    },
  };
  await kinds[node.kind]();
}

/** Like a careful handler, this catches only the errors that it knows, so a stored error must keep what identifies it. */
async function succeeds(promise) {
  try {
    await promise;
    return true;
  } catch (error) {
    if (error.status === 503 || error.name === "TimeoutError") return false;
    throw error;
  }
}
