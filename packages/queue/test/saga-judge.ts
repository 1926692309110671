/**
 * Runs generated sagas as jobs, and judges them by what their owner could see: the calls of their steps, the hooks, the
 * reports, and whether they end. The judge knows no rule of the specification, so it also finds a rule that is wrong.
 */
import { World } from "@aspenjs/test-world";
import pLimit from "p-limit";
import { DURATION_MS_MAX, LONG_WAIT_MS_MAX } from "./generated-handlers.ts";
import { runSaga } from "./generated-sagas.ts";
import { TTL_MS, workWithStops } from "./stopped-workers.ts";

const OPTIONS = { attempts: 100, backoff: { delayMs: 1_000, delayMsMax: 300_000 }, keep: { completed: { count: 9 } } };

/**
 * Returns the history of the jobs, as events with a `kind`, a `name`, a time and the number of their process.
 * @param cancelTimes when each job is cancelled, if it is
 */
export async function recordSagas(programs, random, { concurrency = 2, cancelTimes = [] } = {}) {
  const world = new World();
  const events = [];
  const note = (client, kind, name = "") =>
    void events.push({ atMs: world.clock.nowMs(), process: world.clients.indexOf(client), kind, name });
  const calls = new Map();
  const countCall = (name) => calls.set(name, (calls.get(name) ?? 0) + 1).get(name);
  const cancelled = new Set();
  const work = (client) => {
    const sharedLimit = pLimit(1);
    const slots = countSlots(cancelled, (ids) => ids.length > concurrency && note(client, "overdrawn", ids.join()));
    const handler = (number, { id, step, sleep, snooze, signal }) => {
      note(client, "run", id);
      let hasEnded = false;
      const { withBackoff, endRun } = slots.beginRun(id);
      const notedStep = async (name, run, ...options) => {
        const noted = () => (note(client, "called", name), run());
        await withBackoff(options[0]?.backoff, noted, (attempt) => step(name, attempt, ...options));
        note(client, hasEnded ? "outlived" : "finished", name);
      };
      const onUnhandled = ({ message }) => note(client, "unhandled", message);
      const tools = {
        step: notedStep,
        sleep,
        snooze: (delayMs) => (endRun(), snooze(delayMs)),
        signal,
        clock: client.clock,
        sharedLimit,
        countCall,
        onUnhandled,
      };
      return runSaga(programs[number], tools).finally(() => (hasEnded = true));
    };
    const onError = ({ code, details, message }) => {
      if (code === "conflict" && details.leftOut) note(client, "report", details.leftOut);
      else if (code === "conflict" && details.step) note(client, "unstored", details.step);
      else note(client, "error", message);
    };
    return client.co.queue("q", OPTIONS).work(handler, { ttlMs: TTL_MS, concurrency, onError, ...slots.hooks });
  };
  const owner = world.client();
  const queue = owner.co.queue("q", OPTIONS);
  const added = await world.settle(queue.addMany([...programs.keys()], (number) => ({ id: `job ${String(number)}` })));
  const stopTimes = Array.from({ length: random.below(5) }, (_, position) =>
    random.below(position % 2 === 0 ? 5 * DURATION_MS_MAX : LONG_WAIT_MS_MAX),
  );
  workWithStops({ world, random, stopTimes, work, onStop: (client) => note(client, "stop") });
  const follow = async ({ id }, number) => {
    const cancel = () => (cancelled.add(id), note(owner, "cancel", id), void queue.cancel(id));
    if (cancelTimes[number] !== undefined) world.clock.setTimer(cancelTimes[number], cancel);
    const isExpected = ({ details }) => details?.state === "cancelled" || details?.state === "dead";
    await queue.result(id).catch((error) => isExpected(error) || Promise.reject(error));
    const { state, error } = (await queue.get(id)) ?? {};
    if (state === "dead") note(owner, error.code === "conflict" ? "refused" : "dead", error.message);
  };
  await world.settle(Promise.all(added.map(follow)), TTL_MS).then(
    () => note(owner, "completed"),
    (error) => note(owner, "error", error.message),
  );
  await world.advance();
  return events;
}

/**
 * Follows which jobs of one worker are in slots: those between `onStart` and `onEnd`, and those that are suspended with
 * a step in a short backoff. `onStart` gets their ids whenever a handler starts or goes on.
 */
function countSlots(cancelled, onStart) {
  const [inSlots, backoffs] = [new Set(), new Map()];
  const hooks = {
    onStart: ({ id }) => onStart([...inSlots.add(id)].filter((each) => !cancelled.has(each))),
    onEnd: ({ id }, outcome) => (outcome === "suspended" && backoffs.get(id)?.size > 0) || inSlots.delete(id),
  };
  const beginRun = (id) => {
    const failed = new Set();
    backoffs.set(id, failed);
    const withBackoff = (backoff, run, callStep) => {
      const attempt = async () => {
        failed.delete(run);
        await Promise.resolve(run()).catch((error) => {
          if (backoff?.delayMsMax <= 60_000) failed.add(run);
          throw error;
        });
      };
      return callStep(attempt).finally(() => failed.delete(run));
    };
    return { withBackoff, endRun: () => backoffs.get(id) === failed && backoffs.delete(id) };
  };
  return { hooks, beginRun };
}

/** Returns what is wrong with a history. A handler that `mayDiverge` can take another path, but not silently, and its job may die instead. */
export function faultsOf(events, mayDiverge) {
  const faults = [];
  const namesOf = (wanted) => events.filter(({ kind }) => kind === wanted).map(({ name }) => name);
  const reports = namesOf("report").join(", ");
  const finished = new Set<string>();
  for (const [position, { kind, name }] of events.entries()) {
    if (kind === "called" && finished.has(name)) faults.push(`the finished step "${name}" has repeated`);
    // A step that succeeds after its handler has given up on it may repeat, but only if the owner is told.
    const isFinished = kind === "finished" || (kind === "outlived" && !namesOf("unstored").includes(name));
    if (isFinished && !isCutShort(events, position)) finished.add(name);
  }
  // No worker can report a step whose result was lost, but a deterministic handler must not even begin both branches.
  const effects = mayDiverge ? finished : new Set<string>(namesOf("called"));
  for (const yes of [...effects].filter((name) => name.endsWith(" yes"))) {
    const no = yes.replace("yes", "no");
    const isReported = [yes, no].some((name) => reports.includes(JSON.stringify(name)));
    // The report may be left to the job's next run, which a cancelled job does not get.
    const isCancelled = namesOf("cancel").some((id) => yes.startsWith(id));
    if (effects.has(no) && !isReported && !isCancelled) {
      faults.push(`both "${yes}" and "${no}" took effect without a report`);
    }
  }
  if (!mayDiverge && reports !== "") faults.push(`a deterministic handler was reported for ${reports}`);
  for (const ids of namesOf("overdrawn")) faults.push(`${ids} were in slots at once, beyond the concurrency`);
  for (const message of namesOf("unhandled")) faults.push(`a branch has had the unhandled rejection "${message}"`);
  const deaths = [...namesOf("dead"), ...(mayDiverge ? [] : namesOf("refused"))];
  for (const message of deaths) faults.push(`a job has died of "${message}"`);
  if (namesOf("completed").length === 0) faults.push("a job has not ended");
  return faults;
}

/** A result may be lost if its process stops before it has had any time to store it, and before it calls another step. */
function isCutShort(events, position) {
  const { process, atMs } = events[position];
  const stop = events.findIndex((event) => event.process === process && event.kind === "stop");
  if (stop === -1 || events[stop].atMs > atMs) return false;
  return !events.slice(position, stop).some((event) => event.process === process && event.kind === "called");
}
