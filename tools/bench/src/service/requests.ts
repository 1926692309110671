/** The ordinary requests of the service. They use no key of a disturbance. */
import type { AspenClient } from "@aspenjs/client";
import { inParallel } from "../harness/callers.ts";
import type { Request } from "./open-loop.ts";
import { hashedKey, SESSION, SESSION_TTL_MS } from "./sessions.ts";

export const VALUE = "v".repeat(256);
export const TTL_MS = 3_600_000;
/** The only kind of request that needs no quorum. */
export const STALE_GET = "stale get";

/** This is a prime, so that every user meets every kind of request. */
const USER_COUNT = 499;
/** This prime spreads the requests over old and new sessions. */
const SESSION_STRIDE = 104_729;
/** A lock has no deadline of its own, so it gets that of the other calls. */
const LOCK_WAIT_MS_MAX = 10_000;

type Handler = (aspen: AspenClient, user: number, position: number) => Promise<unknown>;

const HANDLERS = {
  async session(aspen, user) {
    await aspen.get(`sessions/${user}`);
    await aspen.put(`sessions/${user}`, VALUE, { ttlMs: TTL_MS });
  },
  "rate limit": (aspen, user) => aspen.rateLimit("requests", { limit: 100, perMs: 60_000 }).take(String(user)),
  async cache(aspen, user, position) {
    // A tenth of the users always ask for a new page, so that the share of misses stays the same during a run.
    const key = user % 10 === 0 ? `pages/new/${position}` : `pages/${user}`;
    if ((await aspen.get(key)) === undefined) await aspen.put(key, VALUE, { ttlMs: TTL_MS });
  },
  post: (aspen, _, position) => aspen.put(`posts/${String(position).padStart(9, "0")}`, VALUE),
  listing: (aspen) => aspen.scan("posts/", { limit: 10, reverse: true }),
  counter(aspen, user) {
    const counter = aspen.counter(`visits/${user}`, { ttlMs: TTL_MS });
    return Promise.all([counter.add(), counter.ttl()]);
  },
  lock: (aspen) => aspen.withLock("report", { signal: AbortSignal.timeout(LOCK_WAIT_MS_MAX) }, () => {}),
  job: (aspen) => aspen.queue("mail").add(VALUE),
  message: (aspen) => aspen.topic("news").publish(VALUE),
  [STALE_GET]: (aspen) => aspen.store.get({ key: "settings", consistency: "stale" }),
} satisfies Record<string, Handler>;

const COMMON = ["session", "post", "listing", "cache", "counter", STALE_GET, "rate limit"] as const;
/** The requests follow each other in this order, so every version gets the same ones. */
const ROTATION = [...COMMON, "lock", "cache", "job", ...COMMON, "message", "cache", STALE_GET] as const;

/** @param sessionCount the number of sessions that `fillSessions` has stored, if it has run */
export function requestAt(aspen: AspenClient, position: number, sessionCount?: number): Request {
  const kind = ROTATION[position % ROTATION.length] ?? "session";
  if (kind === "session" && sessionCount !== undefined) {
    return {
      kind,
      send: () => renewSession(aspen, hashedKey("sessions/", (position * SESSION_STRIDE) % sessionCount)),
    };
  }
  return { kind, send: () => HANDLERS[kind](aspen, position % USER_COUNT, position) };
}

async function renewSession(aspen: AspenClient, key: string): Promise<void> {
  if ((await aspen.get(key)) === undefined) throw new Error("a stored session is missing");
  await aspen.put(key, SESSION, { ttlMs: SESSION_TTL_MS });
}

/** Writes what the requests read, and starts the worker and the subscriber, which run until the process ends. */
export async function prepareRequests(aspen: AspenClient, onError: (error: unknown) => void): Promise<void> {
  await aspen.put("settings", VALUE);
  for (const prefix of ["sessions/", "pages/"]) {
    await inParallel(USER_COUNT, (user) => aspen.put(`${prefix}${user}`, VALUE, { ttlMs: TTL_MS }));
  }
  aspen.queue("mail").work(() => {}, { concurrency: 16, onError });
  consume(await aspen.topic("news").subscribe()).catch(onError);
}

async function consume(messages: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of messages) continue;
}
