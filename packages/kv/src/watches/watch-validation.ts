import { AspenError } from "@aspenjs/runtime";
import { assertKeyRange, isKeyInRange } from "../entries/key-range.ts";
import { assertUserKey } from "../entries/key.ts";
import { limits } from "../limits.ts";
import type { WatchFilter, WatchRequest } from "./watch.ts";

/** @throws AspenError `invalid_request`, `key_too_large` */
export function assertWatchRequest({ filter, fromRevision, progressEveryMs }: WatchRequest): void {
  assertWatchFilter(filter);
  if (fromRevision !== undefined && !(Number.isSafeInteger(fromRevision) && fromRevision >= 1)) {
    throw new AspenError("invalid_request", "a watch starts at a revision of at least 1", {
      details: { fromRevision },
    });
  }
  assertProgressEvery(progressEveryMs);
}

/** Checks the interval of progress notices. @throws AspenError `invalid_request` */
export function assertProgressEvery(progressEveryMs: number | undefined): void {
  if (progressEveryMs === undefined) return;
  const { watchProgressMsMin: min, watchProgressMsMax: max } = limits;
  if (progressEveryMs >= min && progressEveryMs <= max) return;
  throw new AspenError("invalid_request", `the interval of progress notices is ${min} to ${max} ms`, {
    details: { progressEveryMs, min, max },
  });
}

/** @throws AspenError `invalid_request`, `key_too_large` */
export function assertWatchFilter(filter: WatchFilter): void {
  switch (filter.kind) {
    case "key":
      return assertUserKey(filter.key);
    case "prefix":
    case "range":
      return assertKeyRange(filter);
    default:
      throw new AspenError("invalid_request", "a watch filter is a key, a prefix or a range");
  }
}

/** Whether a watch with this filter reports changes of the key. */
export function isWatched(filter: WatchFilter, key: string): boolean {
  switch (filter.kind) {
    case "key":
      return key === filter.key;
    case "prefix":
    case "range":
      return isKeyInRange(key, filter);
  }
}
