import type { KeyRange } from "../entries/key-range.ts";
import type { Revision } from "../entries/key-value-entry.ts";
import { compareKeys } from "../entries/key.ts";
import { limits } from "../limits.ts";
import type { WatchFilter, WatchRequest } from "./watch.ts";

/**
 * Marks a watch request that wants progress notices at once. It is a symbol, so that views pass it on with the request
 * and stores that do not know it ignore it.
 */
const IMMEDIATE_PROGRESS = Symbol.for("@aspenjs/api/promptProgress");

/**
 * Asks for a progress notice as soon as the store knows of a later revision, instead of by a timer: the clock of a
 * store in memory may stand still. A store that does not know this request uses the shortest interval.
 */
export function watchWithProgress(filter: WatchFilter, fromRevision: Revision): WatchRequest {
  const request = { filter, fromRevision, progressEveryMs: limits.watchProgressMsMin, [IMMEDIATE_PROGRESS]: true };
  return request;
}

export function wantsImmediateProgress(request: WatchRequest): boolean {
  return IMMEDIATE_PROGRESS in request;
}

/**
 * Returns a watch request for an empty range, which a node answers with an immediate progress notice for all watches of
 * the client, instead of the regular one each second. The empty range lies within the given one, so that the same
 * ticket allows it.
 */
export function progressRequest(within: KeyRange): WatchRequest {
  const start = within.kind === "prefix" ? within.prefix : within.start;
  return { filter: { kind: "range", start, end: start } };
}

export function isProgressRequest(filter: WatchFilter): boolean {
  return filter.kind === "range" && compareKeys(filter.start, filter.end) >= 0;
}
