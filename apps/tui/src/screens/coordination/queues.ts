/** Queues with their counts and rates, their workers and their jobs. */
import type { JobState } from "@aspenjs/coordination";
import { describeQueue, JOB_STATES, listQueueNames, type QueueListing, workSince } from "@aspenjs/queue/internal";
import { assert } from "@aspenjs/runtime/internal";
import { limits } from "../../limits.ts";
import { type Line, type Part, toned } from "../../view/line.ts";
import { shortAge, shortCount } from "../../view/short-text.ts";
import type { TableColumn } from "../../view/table.ts";
import { type Page, type PageRequest, type Row, valuePage } from "../pages/page.ts";
import { readPagedRows } from "../pages/paged-rows.ts";
import { pageBinding, pagesScreen, rowBinding } from "../pages/pages-screen.ts";
import { DELETE_KEYS } from "../screen.ts";
import { jobRows, jobTable } from "./jobs.ts";
import { type GivenPrefix, namesOf, type Place, placedPage, processCells, startAt } from "./place.ts";
import { clearAction, queueActions, type QueueAddress, withQueue } from "./queue-actions.ts";
import { schedulesPage } from "./schedules.ts";

interface Sample {
  readonly queue: QueueListing;
  readonly atMs: number;
}

/** The last readings of a queue, oldest first. A rate needs several, because workers report only once a second. */
type Samples = readonly Sample[];

const QUEUE_COLUMNS: readonly TableColumn[] = [
  { heading: "NAME", widthMin: 10 },
  { heading: "WAITING", align: "right" },
  { heading: "DELAYED", align: "right", dropOrder: 3 },
  { heading: "ACTIVE", align: "right" },
  { heading: "DEAD", align: "right" },
  { heading: "DONE/S", align: "right", dropOrder: 1 },
  { heading: "FAIL/S", align: "right", dropOrder: 5 },
  { heading: "OLDEST", align: "right", dropOrder: 2 },
  { heading: "WORKERS", align: "right", dropOrder: 4 },
];
const WORKER_COLUMNS: readonly TableColumn[] = [
  { heading: "LABEL", widthMin: 10 },
  { heading: "HOST", widthMin: 10 },
  { heading: "PID", align: "right" },
  { heading: "CONCURRENCY", align: "right", dropOrder: 0 },
  { heading: "DONE", align: "right" },
  { heading: "FAILED", align: "right" },
  { heading: "ID", widthMin: 8, dropOrder: 1 },
];
const SELECT = "press Enter on a queue, and select";

export const queuesScreen = pagesScreen({
  name: "queues",
  aliases: ["queue", "jobs"],
  title: "Queues",
  start: startAt(queuesPage),
  opens: "show the jobs of the queue, then one job with its stack",
  bindings: [
    pageBinding("next", { keys: ["tab"], does: "show the jobs of the next state", hint: "state" }),
    pageBinding("previous", { keys: ["shift-tab"], does: "show the jobs of the previous state" }),
    pageBinding("workers", { keys: ["o"], does: "show the workers of the queue", hint: "workers" }),
    pageBinding("schedules", { keys: ["S"], does: "show the schedules of the queue" }),
    rowBinding(
      "retry",
      { keys: ["r"], does: "retry the dead job, or wake the delayed one", hint: "retry" },
      `${SELECT} a dead or delayed job`,
    ),
    rowBinding("retryAll", { keys: ["R"], does: "retry all dead jobs of the queue", hint: "all" }, "select a queue"),
    rowBinding("retrySome", { keys: ["E"], does: "retry dead jobs by their error or time" }, "select a queue"),
    rowBinding("pause", { keys: ["p"], does: "pause or resume the queue", hint: "pause" }, "select a queue"),
    rowBinding(
      "delete",
      { keys: DELETE_KEYS, does: "cancel the job, or delete the dead one or the schedule", hint: "delete" },
      `${SELECT} a job that waits, runs or is dead; C clears a whole state`,
    ),
    rowBinding("clear", { keys: ["C"], does: "delete all jobs of the state that is shown" }, `${SELECT} a state`),
  ],
});

/**
 * The list of queues. Only the queues that are on the screen have their jobs counted, because counting loads the node.
 */
function queuesPage(given: GivenPrefix): Page {
  let names: readonly string[] = [];
  let known = new Map<string, Samples>();
  const rowOf = (name: string): Row => {
    const samples = known.get(name);
    const queue = samples?.at(-1)?.queue;
    return {
      id: name,
      text: name,
      cells: samples && queueCells(samples),
      open: () => queuePage({ name, given }, samples),
      ...(queue && queueActions({ name, given }, queue)),
      workers: () => workersPage(name, given),
      schedules: () => schedulesPage({ name, given }),
    };
  };
  return placedPage("Queues", given, async (place, request) => {
    const { store, prefix } = place;
    if (request.isRefresh) names = await listQueueNames(store, { prefix, signal: request.signal });
    const reading = request.shownOf(names.map(rowOf)).map(async ({ id }) => {
      const before = known.get(id);
      const isWanted = request.isRefresh || before === undefined;
      return [id, isWanted ? await sampled(before ?? [], id, place, request) : before] as const;
    });
    known = new Map(await Promise.all(reading));
    return { kind: "table", columns: QUEUE_COLUMNS, rows: names.map(rowOf), empty: `no queue in ${prefix}` };
  });
}

async function sampled(before: Samples, name: string, place: Place, { host, signal }: PageRequest): Promise<Samples> {
  const queue = await describeQueue(place.store, name, { prefix: place.prefix, signal });
  const atMs = host.clock.nowMs();
  const recent = before.filter((sample, at) => at === before.length - 1 || atMs - sample.atMs <= limits.rateWindowMs);
  return [...recent, { queue, atMs }];
}

function rateOf(samples: Samples, kind: "completed" | "failed"): string {
  const spanMs = (samples.at(-1)?.atMs ?? 0) - (samples[0]?.atMs ?? 0);
  if (spanMs < limits.tickMs) return "-";
  const steps = samples.slice(1).map(({ queue }, at) => workSince(samples[at]?.queue.workers ?? [], queue.workers));
  const perSecond = (steps.reduce((sum, step) => sum + step[kind], 0) * 1_000) / spanMs;
  return perSecond > 0 && perSecond < 10 ? perSecond.toFixed(1) : shortCount(perSecond);
}

function queueCells(samples: Samples): readonly Part[] {
  const queue = samples.at(-1)?.queue;
  if (queue === undefined) return [];
  const { name, waiting, delayed, active, dead, oldestWaitMs, workers } = queue;
  return [
    name,
    ...[waiting, delayed].map(shortCount),
    queue.isPaused ? toned("warning", `paused ${shortCount(active)}`) : shortCount(active),
    dead === 0 ? "0" : toned("bad", shortCount(dead)),
    rateOf(samples, "completed"),
    rateOf(samples, "failed"),
    oldestWaitMs === undefined ? "-" : shortAge(oldestWaitMs),
    workers.length === 0 && waiting > 0 ? toned("warning", "0") : shortCount(workers.length),
  ];
}

/**
 * The page of a queue's jobs in the state `chosen`. By default it shows the dead jobs, or if there are none, the first
 * state that has jobs.
 */
function queuePage(address: QueueAddress, earlier: Samples = [], chosen?: JobState, after?: string): Page {
  const { name, given } = address;
  let samples = earlier;
  let shown = chosen;
  return placedPage(`queue ${name}`, given, async (place, request) => {
    samples = await sampled(samples, name, place, request);
    const listing = samples.at(-1)?.queue;
    assert(listing !== undefined, "a reading adds a sample");
    const state = (shown ??= ["dead" as const, ...JOB_STATES].find((each) => listing[each] > 0) ?? "waiting");
    const paged = await withQueue(address, request, (queue, options) =>
      readPagedRows(request, {
        after,
        read: async (start) => {
          const { jobs, next } = await queue.list(state, { ...options, limit: limits.jobPageRows, after: start });
          return { rows: jobRows(address, state, jobs, request.host.clock.wallMs()), next };
        },
        pageAfter: (next) => queuePage(address, samples, state, next),
      }),
    );
    const beside = (step: number) => () =>
      queuePage(address, samples, JOB_STATES.at((JOB_STATES.indexOf(state) + step) % JOB_STATES.length));
    const actions = {
      ...queueActions(address, listing),
      clear: clearAction(address, state),
      workers: () => workersPage(name, given),
      schedules: () => schedulesPage({ name, given }),
      next: beside(1),
      previous: beside(-1),
    };
    return { ...jobTable(state), ...paged, head: summary(listing, samples, state), actions };
  });
}

function summary(queue: QueueListing, samples: Samples, shown: JobState): readonly Line[] {
  const { oldestWaitMs, workers, isPaused } = queue;
  const oldest = oldestWaitMs === undefined ? "" : `; oldest ${shortAge(oldestWaitMs)}`;
  const rates = `${rateOf(samples, "completed")} done/s, ${rateOf(samples, "failed")} failed/s${oldest}`;
  return [
    JOB_STATES.map((state) => {
      const text = `${shortCount(queue[state])} ${state}`;
      return state === shown ? { text: `[${text}]`, isSelected: true } : ` ${text} `;
    }),
    [
      toned("warning", isPaused ? "paused; " : ""),
      `${rates}; ${workers.length} ${workers.length === 1 ? "worker" : "workers"} `,
      toned("faint", namesOf(workers)),
    ],
    [],
  ];
}

function workersPage(name: string, given: GivenPrefix): Page {
  return placedPage(`workers of ${name}`, given, async ({ store, prefix }, { signal }) => {
    const { workers } = await describeQueue(store, name, { prefix, signal });
    const rows = workers.map((worker) => {
      const { id, label, concurrency, completed, failed } = worker;
      const cells = [label, ...processCells(worker), ...[concurrency, completed, failed].map(String), id];
      return { id, text: `${namesOf([worker])} ${id}`, cells, open: () => valuePage(label, JSON.stringify(worker)) };
    });
    return { kind: "table", columns: WORKER_COLUMNS, rows, empty: "no workers" };
  });
}
