/** Generates handlers from steps, failures, sleeps, results, `all`, `race`, `try` and loops, and runs them on plain timers. */
import { createVirtualClock } from "@aspenjs/runtime/deterministic";

export const DURATION_MS_MAX = 20_000;
/** A worker keeps a handler in memory during a short wait, so only waits of many minutes force replays. */
export const LONG_WAIT_MS_MAX = 1_200_000;

/** Returns a random handler as a tree, the names of its sleeps, and the times at which its child jobs end. */
export function generate(random, hasLongWaits) {
  const [sleeps, children] = [[], []];
  let count = 0;
  const durationMs = () => 1 + random.below(DURATION_MS_MAX);
  const waitMs = () => (hasLongWaits && random.below(2) === 0 ? 1 + random.below(LONG_WAIT_MS_MAX) : durationMs());
  const leaf = () => {
    const name = `n${count++}`;
    const kind = ["step", "step", "failure", "retried", "sleep", "sleep", "sleep", "result", "unawaited"][
      random.below(9)
    ];
    if (kind === "sleep") sleeps.push(name);
    if (kind === "result") children.push({ name, endMs: 3 * waitMs() });
    const failures = { failure: 1, retried: random.below(4) }[kind] ?? 0;
    const ms = kind === "sleep" ? waitMs() : durationMs();
    return { kind, name, failures, ms, backoffMs: waitMs(), hops: random.below(3) * 7 };
  };
  const tree = (depth) => {
    if (depth === 0 || (depth < 3 && random.below(4) === 0)) return leaf();
    const kind = ["sequence", "all", "race", "race", "try", "loop"][random.below(6)];
    const length = { try: 3, loop: 1 }[kind] ?? 2 + random.below(2);
    return {
      kind,
      rounds: random.below(12) === 0 && depth === 1 ? 60 : 2,
      parts: Array.from({ length }, () => tree(depth - 1)),
    };
  };
  const parts = [1, 2].map(() => ({ kind: "try", parts: [tree(3), leaf(), { ...leaf(), kind: "step", failures: 0 }] }));
  return { program: { kind: "sequence", parts }, sleeps, children };
}

/**
 * Stands for the services that steps call. Like a service with idempotency keys, it treats a call as the same one if it
 * is repeated before the first got its response, as happens after a crash. Every other call is a new effect.
 */
export class Services {
  #effects = [];
  #calls = new Map();

  get effects() {
    return this.#effects.toSorted((left, right) => left.localeCompare(right));
  }

  call(clock, name, { ms, failures }) {
    let call = this.#calls.get(name);
    if (call === undefined || call.endMs < clock.nowMs()) {
      call = { number: (call?.number ?? 0) + 1, endMs: clock.nowMs() + ms };
      this.#calls.set(name, call);
      this.#effects.push(`${String(clock.nowMs()).padStart(8)} ${name} #${call.number}`);
    }
    return wait(clock, call.endMs - clock.nowMs()).then(() => {
      if (call.number <= failures) throw Object.assign(new RangeError(name), { status: call.number });
      return `${name} #${call.number}`;
    });
  }
}

export function interpret(program, tools) {
  return evaluate(program, "", tools).catch(describe);
}

async function evaluate(node, round, tools) {
  const part = (each, suffix = "") => evaluate(each, round + suffix, tools);
  const values = [];
  switch (node.kind) {
    case "sequence":
      for (const each of node.parts) values.push(await part(each));
      return values;
    case "loop":
      for (let count = 0; count < node.rounds; count += 1) {
        values.push(await part(node.parts[0], count === 0 ? "" : `/${node.parts[0].kind}${depthOf(node)}.${count}`));
      }
      return values;
    case "all":
    case "race":
      return Promise[node.kind](node.parts.map((each) => part(each)));
    case "try":
      try {
        return await part(node.parts[0]);
      } catch (error) {
        return [describe(error), await part(node.parts[1])];
      } finally {
        await part(node.parts[2]);
      }
    default:
      return evaluateLeaf(node, node.name + round, tools);
  }
}

async function evaluateLeaf(node, name, { step, sleep, result, call }) {
  const { kind, ms, backoffMs, hops } = node;
  const options = kind === "retried" ? [{ attempts: 3, backoff: { delayMs: backoffMs, delayMsMax: backoffMs } }] : [];
  let value = name;
  if (kind === "unawaited") void sleep(`${name} aside`, backoffMs);
  // A step follows a result, because a race between results that are there already has no winner by time.
  if (kind === "result") value = await result(node.name);
  if (kind === "sleep") await sleep(name, ms);
  else value += await step(name, () => call(name, node), ...options);
  // Chains of promises differ in length, which must not decide a race in a later run.
  for (let hop = 0; hop < hops; hop += 1) await Promise.resolve();
  return value;
}

/**
 * Runs a generated handler in a process that never stops. `hasTie` means that two things ended in the same millisecond.
 */
export async function runOnPlainTimers({ program, children }, wakes) {
  const clock = createVirtualClock();
  const services = new Services();
  const sleeping = new Map();
  const endTimes = [...wakes.map(({ atMs }) => atMs), ...children.map(({ endMs }) => endMs)];
  const timer = (ms) => (endTimes.push(clock.nowMs() + ms), wait(clock, ms));
  const pause = (name, ms, isBackoff = false) =>
    new Promise((resolve) => {
      sleeping.set(name, { resolve, dueMs: clock.nowMs() + ms, isBackoff });
      void timer(ms).then(resolve);
    }).finally(() => sleeping.delete(name));
  const step = async (name, run, { attempts = 1, backoff } = {}) => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await run().finally(() => endTimes.push(clock.nowMs()));
      } catch (error) {
        if (attempt === attempts) throw error;
      }
      await pause(name, backoff.delayMs, true);
    }
  };
  for (const { atMs, sleep } of wakes) {
    clock.setTimer(atMs, () => {
      // A wake without a name ends only the backoffs of steps.
      const chosen = [...sleeping].flatMap(([name, each]) =>
        (sleep === undefined ? each.isBackoff : sleep === name) ? each : [],
      );
      for (const { resolve } of chosen.toSorted((left, right) => left.dueMs - right.dueMs)) clock.defer(resolve);
    });
  }
  const ends = new Map(children.map(({ name, endMs }) => [name, wait(clock, endMs).then(() => name)]));
  const tools = {
    step,
    sleep: pause,
    result: (name) => ends.get(name),
    call: (...given) => services.call(clock, ...given),
  };
  const result = await clock.settle(interpret(program, tools), Infinity);
  const hasTie = new Set(endTimes).size < endTimes.length;
  return { hasTie, outcome: { result, endMs: clock.nowMs(), effects: services.effects } };
}

function depthOf({ parts = [] }) {
  return 1 + Math.max(0, ...parts.map(depthOf));
}

function describe(error) {
  return `${error instanceof RangeError ? "expected" : "unexpected"}: ${error.message} ${error.status}`;
}

export function wait(clock, ms) {
  return new Promise((resolve) => clock.setTimer(ms, resolve));
}
