/**
 * Sends requests at a fixed rate, whether or not earlier ones have ended. A latency counts from the moment at which the
 * request was due, so a blocked event loop cannot hide the requests that it has delayed.
 */

export interface Request {
  readonly kind: string;
  readonly send: () => Promise<unknown>;
}

export interface Sample {
  readonly kind: string;
  readonly latencyMs: number;
  /** The code of the error, if the request has failed. */
  readonly failure?: string;
}

export interface Schedule {
  readonly perSecond: number;
  /** Whether a request that is due this long after the start is still sent. The first refusal ends the load. */
  readonly continues: (offsetMs: number) => boolean;
}

/** This is longer than the default deadline of a call, so only a request that outlasts its deadline is given up. */
const DRAIN_MS_MAX = 12_000;

export async function sendAtRate(
  { perSecond, continues }: Schedule,
  requestAt: (position: number) => Request,
): Promise<Sample[]> {
  const startMs = performance.now();
  const drained = Promise.withResolvers<never>();
  const samples: Promise<Sample>[] = [];
  for (let offsetMs = 0; continues(offsetMs); offsetMs = (1_000 * samples.length) / perSecond) {
    const dueMs = startMs + offsetMs;
    // A timer may fire a little early, which would make the request look faster than it is.
    for (let nowMs = performance.now(); nowMs < dueMs; nowMs = performance.now()) {
      await new Promise((resolve) => setTimeout(resolve, dueMs - nowMs));
    }
    const { kind, send } = requestAt(samples.length);
    samples.push(sampleOf({ kind, send: () => Promise.race([send(), drained.promise]) }, dueMs));
  }
  const timer = setTimeout(() => drained.reject(new Error("unanswered")), DRAIN_MS_MAX);
  return Promise.all(samples).finally(() => clearTimeout(timer));
}

/** Sends one request. Its failure is part of the result. */
export async function sampleOf({ kind, send }: Request, dueMs = performance.now()): Promise<Sample> {
  try {
    await send();
    return { kind, latencyMs: performance.now() - dueMs };
  } catch (error) {
    return { kind, latencyMs: performance.now() - dueMs, failure: failureOf(error) };
  }
}

export function failureOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return "code" in error && typeof error.code === "string" ? error.code : error.message;
}
