/**
 * Estimates how far a peer's wall clock is from this node's: from four timestamps of each exchange, as in NTP (RFC
 * 5905, section 8), averaged. The result is for people; the cluster decides nothing by it.
 *
 * Invariants
 * KC1  The true difference lies within half of the round trip from the offset, however long each direction took.
 * KC2  Offsets and round trips are averaged with the same weights, so that KC1 holds for the averages too.
 * KC3  Only the part of the difference that is certain by KC2 is compared with the bounds, so a slow or asymmetric
 *      network raises no alarm.
 */
import type { ClockStanding } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";

/**
 * The four timestamps of one request and its response, in milliseconds since 1970. `sent` and `returned` are by this
 * node's wall clock, `received` and `answered` by the peer's.
 */
export interface ClockExchange {
  readonly sentAtMs: number;
  readonly receivedAtMs: number;
  readonly answeredAtMs: number;
  readonly returnedAtMs: number;
}

export interface ClockEstimate {
  /** By how much the peer's clock is ahead. */
  readonly offsetMs: number;
  readonly roundTripMs: number;
  readonly exchanges: number;
}

/** At which difference between wall clocks a node warns, and at which it alerts. */
export interface DriftBounds {
  readonly warnMs: number;
  readonly alertMs: number;
}

export const DRIFT_BOUNDS_DEFAULT: DriftBounds = { warnMs: 100, alertMs: 500 };

export function driftBoundsProblem({ warnMs, alertMs }: DriftBounds): string | undefined {
  return warnMs <= alertMs ? undefined : "the clock drift for a warning must not exceed that for an alert";
}

/**
 * The weight of a new measurement in the moving averages. After a clock was set, it takes about ten measurements to
 * show.
 */
const NEWEST_WEIGHT = 0.2;
const EXCHANGES_MIN = 3;

export function withExchange(estimate: ClockEstimate | undefined, exchange: ClockExchange): ClockEstimate {
  const { sentAtMs, receivedAtMs, answeredAtMs, returnedAtMs } = exchange;
  assert(returnedAtMs >= sentAtMs, "the answer comes after the request");
  const offsetMs = (receivedAtMs - sentAtMs + answeredAtMs - returnedAtMs) / 2;
  // The round trip is clamped at zero, because it comes out negative if the peer's clock was set forward during the
  // exchange.
  const roundTripMs = Math.max(0, returnedAtMs - sentAtMs - (answeredAtMs - receivedAtMs));
  if (estimate === undefined) return { offsetMs, roundTripMs, exchanges: 1 };
  return {
    offsetMs: average(estimate.offsetMs, offsetMs),
    roundTripMs: average(estimate.roundTripMs, roundTripMs),
    exchanges: estimate.exchanges + 1,
  };
}

export function clockStanding(estimate: ClockEstimate, { warnMs, alertMs }: DriftBounds): ClockStanding {
  if (estimate.exchanges < EXCHANGES_MIN) return "steady";
  const certainMs = Math.abs(estimate.offsetMs) - estimate.roundTripMs / 2;
  if (certainMs >= alertMs) return "alarming";
  return certainMs >= warnMs ? "drifting" : "steady";
}

function average(before: number, newest: number): number {
  return before + (newest - before) * NEWEST_WEIGHT;
}
