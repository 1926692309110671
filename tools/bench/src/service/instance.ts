/** A process with an embedded node. One instance runs the service, and any others only complete its cluster. */
import { offer } from "../harness/child-program.ts";
import { leadThreeVoters, openInstalled } from "../harness/installed-aspen.ts";
import { DISTURBANCES, fillCache, reportDeployed, type DisturbanceName, type Sessions } from "./disturbances.ts";
import { measureKeyCosts, type KeyCosts } from "./expiry.ts";
import { startFlood, type Flood, type Reading } from "./flood.ts";
import { failureOf, sendAtRate, type Sample } from "./open-loop.ts";
import { prepareRequests, requestAt } from "./requests.ts";
import { fillSessions } from "./sessions.ts";

export interface Load {
  readonly disturbance: DisturbanceName;
  readonly perSecond: number;
  readonly durationMs: number;
  readonly sessions?: Sessions | undefined;
}

export interface Outcome {
  readonly disturbance: DisturbanceName;
  readonly disturbedMs: number;
  readonly requests: readonly Sample[];
  readonly ownCalls: readonly Sample[];
  /** The errors of the worker and the subscriber. */
  readonly backgroundFailures: readonly string[];
  /** Measured after the row `expiry`. */
  readonly keyCosts?: KeyCosts;
}

export type InstanceFunctions = typeof functions;

/** The requests go on for a disturbance that outlasts the planned duration, but not for ever. */
const OVERTIME_MS_MAX = 300_000;

const [project = "", scratchDirectory = "", options = ""] = process.argv.slice(2);
const opening = openInstalled(project, JSON.parse(options) as object);
const backgroundFailures: string[] = [];
let requestCount = 0;
let gauge: (() => Promise<Reading>) | undefined;

const functions = {
  open: async () => void (await opening),
  lead: async () => leadThreeVoters(await opening),
  prepare: async () => prepareRequests(await opening, (error) => backgroundFailures.push(failureOf(error))),
  fillCache: async () => fillCache(await opening),
  fillSessions: async (count: number) => fillSessions(await opening, count),
  reportDeployed: async () => reportDeployed(await opening),
  flood: async (flood: Flood) => void (gauge = startFlood(await opening, flood)),
  gauge: () => gauge?.() ?? Promise.reject(new Error("no flood has started")),
  close: async () => (await opening).close(),
  measure,
  measureKeyCosts: async (keys: number, pids: readonly number[]) => measureKeyCosts(await opening, keys, pids),
};
offer(functions);

async function measure({ disturbance, perSecond, durationMs, sessions }: Load): Promise<Outcome> {
  const aspen = await opening;
  const disturb = await DISTURBANCES[disturbance]({ aspen, durationMs, sessions, scratchDirectory });
  const startMs = performance.now();
  let disturbedMs = durationMs + OVERTIME_MS_MAX;
  const continues = (offsetMs: number): boolean => offsetMs < Math.max(durationMs, disturbedMs);
  // The requests start first, so that they also count the time for which the disturbance blocks the thread.
  const [requests, ownCalls] = await Promise.all([
    sendAtRate({ perSecond, continues }, () => requestAt(aspen, requestCount++, sessions?.keys)),
    disturb().finally(() => (disturbedMs = performance.now() - startMs)),
  ]);
  return { disturbance, disturbedMs, requests, ownCalls, backgroundFailures: backgroundFailures.splice(0) };
}
