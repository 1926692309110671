/** A process with an embedded node. One instance runs the service, and any others only complete its cluster. */
import { answerOrders } from "../child-worker.ts";
import { leadThreeVoters, openInstalled } from "../installed-aspen.ts";
import { DISTURBANCES, fillCache, type DisturbanceName } from "./disturbances.ts";
import { failureOf, sendAtRate, type Sample } from "./open-loop.ts";
import { prepareRequests, requestAt } from "./requests.ts";

export interface Load {
  readonly disturbance: DisturbanceName;
  readonly perSecond: number;
  readonly durationMs: number;
}

export interface Outcome {
  readonly disturbance: DisturbanceName;
  readonly disturbedMs: number;
  readonly requests: readonly Sample[];
  readonly ownCalls: readonly Sample[];
  /** The errors of the worker and the subscriber. */
  readonly backgroundFailures: readonly string[];
}

/** Only a load is answered with an outcome. */
export type Order = "open" | "lead" | "prepare" | "fill" | Load;

/** The requests go on for a disturbance that outlasts the planned duration, but not for ever. */
const OVERTIME_MS_MAX = 60_000;

const [project = "", scratchDirectory = "", options = ""] = process.argv.slice(2);
const opening = openInstalled(project, JSON.parse(options) as object);
const backgroundFailures: string[] = [];
let requestCount = 0;

answerOrders(async (order: Order): Promise<Outcome | undefined> => {
  if (typeof order === "object") return measure(order);
  const aspen = await opening;
  if (order === "lead") await leadThreeVoters(aspen);
  if (order === "prepare") await prepareRequests(aspen, (error) => backgroundFailures.push(failureOf(error)));
  if (order === "fill") await fillCache(aspen);
  return undefined;
});

async function measure({ disturbance, perSecond, durationMs }: Load): Promise<Outcome> {
  const aspen = await opening;
  const disturb = await DISTURBANCES[disturbance]({ aspen, durationMs, scratchDirectory });
  const startMs = performance.now();
  let disturbedMs = durationMs + OVERTIME_MS_MAX;
  const continues = (offsetMs: number): boolean => offsetMs < Math.max(durationMs, disturbedMs);
  // The requests start first, so that they also count the time for which the disturbance blocks the thread.
  const [requests, ownCalls] = await Promise.all([
    sendAtRate({ perSecond, continues }, () => requestAt(aspen, requestCount++)),
    disturb().finally(() => (disturbedMs = performance.now() - startMs)),
  ]);
  return { disturbance, disturbedMs, requests, ownCalls, backgroundFailures: backgroundFailures.splice(0) };
}
