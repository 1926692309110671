/**
 * Runs a generated saga as a job, and judges it by what its owner could see: the calls of its steps, the reports, and
 * whether it ends. The judge knows no rule of the specification, so it also finds a rule that is wrong.
 */
import { World } from "@aspenjs/test-world";
import pLimit from "p-limit";
import { DURATION_MS_MAX, LONG_WAIT_MS_MAX } from "./generated-handlers.ts";
import { runSaga } from "./generated-sagas.ts";
import { TTL_MS, workWithStops } from "./stopped-workers.ts";

const OPTIONS = { attempts: 100, backoff: { delayMs: 1_000, delayMsMax: 300_000 }, keep: { completed: { count: 1 } } };

/** Returns the history of the job, as events with a `kind`, a `name`, a time and the number of their process. */
export async function recordSaga(program, random) {
  const world = new World();
  const events = [];
  const note = (client, kind, name = "") =>
    void events.push({ atMs: world.clock.nowMs(), process: world.clients.indexOf(client), kind, name });
  const calls = new Map();
  const countCall = (name) => calls.set(name, (calls.get(name) ?? 0) + 1).get(name);
  const work = (client) => {
    const sharedLimit = pLimit(1);
    const handler = (_, { step, sleep, snooze }) => {
      note(client, "run");
      let hasEnded = false;
      const notedStep = async (name, run, ...options) => {
        await step(name, () => (note(client, "called", name), run()), ...options);
        note(client, hasEnded ? "outlived" : "finished", name);
      };
      const tools = { step: notedStep, sleep, snooze, clock: client.clock, sharedLimit, countCall };
      return runSaga(program, tools).finally(() => (hasEnded = true));
    };
    const onError = ({ code, details, message }) => {
      if (code === "conflict" && details.leftOut) note(client, "report", details.leftOut);
      else if (code === "conflict" && details.step) note(client, "unstored", details.step);
      else note(client, "error", message);
    };
    return client.co.queue("q", OPTIONS).work(handler, { ttlMs: TTL_MS, concurrency: 2, onError });
  };
  const owner = world.client();
  const queue = owner.co.queue("q", OPTIONS);
  await world.settle(queue.add(0, { id: "job" }));
  const stopTimes = Array.from({ length: random.below(5) }, (_, position) =>
    random.below(position % 2 === 0 ? 5 * DURATION_MS_MAX : LONG_WAIT_MS_MAX),
  );
  workWithStops({ world, random, stopTimes, work, onStop: (client) => note(client, "stop") });
  await world.settle(queue.result("job"), TTL_MS).then(
    () => note(owner, "completed"),
    (error) => note(owner, "error", error.message),
  );
  await world.advance();
  return events;
}

/** Returns what is wrong with a history. A handler that `mayDiverge` can take another path, but not silently. */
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
    if (effects.has(no) && !isReported) faults.push(`both "${yes}" and "${no}" took effect without a report`);
  }
  if (!mayDiverge && reports !== "") faults.push(`a deterministic handler was reported for ${reports}`);
  if (namesOf("completed").length === 0) faults.push("the job has not completed");
  return faults;
}

/** A result may be lost if its process stops before it has had any time to store it, and before it calls another step. */
function isCutShort(events, position) {
  const { process, atMs } = events[position];
  const stop = events.findIndex((event) => event.process === process && event.kind === "stop");
  if (stop === -1 || events[stop].atMs > atMs) return false;
  return !events.slice(position, stop).some((event) => event.process === process && event.kind === "called");
}
