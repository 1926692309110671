import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { clockStanding, withExchange, type ClockEstimate, type ClockExchange } from "./clock-estimate.ts";

const BOUNDS = { warnMs: 100, alertMs: 500 };
/** Error of the floating-point arithmetic. */
const ROUNDING_MS = 1e-3;

interface Delays {
  readonly sentAtMs: number;
  readonly thereMs: number;
  readonly respondingMs: number;
  readonly backMs: number;
}

const delayMs = fc.double({ min: 0, max: 2_000, noNaN: true });
const delays: fc.Arbitrary<Delays> = fc.record({
  sentAtMs: fc.integer({ min: 1.7e12, max: 1.8e12 }),
  thereMs: delayMs,
  respondingMs: delayMs,
  backMs: delayMs,
});
const trueOffsetMs = fc.double({ min: -1e6, max: 1e6, noNaN: true });
const exchanges = fc.array(delays, { minLength: 1, maxLength: 30 });

function exchangeOf({ sentAtMs, thereMs, respondingMs, backMs }: Delays, offsetMs: number): ClockExchange {
  const receivedAtMs = sentAtMs + thereMs + offsetMs;
  return {
    sentAtMs,
    receivedAtMs,
    answeredAtMs: receivedAtMs + respondingMs,
    returnedAtMs: sentAtMs + thereMs + respondingMs + backMs,
  };
}

function estimateOf(trips: readonly Delays[], offsetMs: number): ClockEstimate {
  let estimate: ClockEstimate | undefined;
  for (const trip of trips) estimate = withExchange(estimate, exchangeOf(trip, offsetMs));
  if (estimate === undefined) throw new Error("there is at least one exchange");
  return estimate;
}

describe("the offset of a peer's clock", () => {
  test("KC1, KC2: the true difference is within half of the round trip, after one exchange and after many", async () => {
    await fc.assert(
      fc.property(exchanges, trueOffsetMs, (trips, offsetMs) => {
        const estimate = estimateOf(trips, offsetMs);
        expect(estimate.exchanges).toBe(trips.length);
        expect(Math.abs(estimate.offsetMs - offsetMs)).toBeLessThanOrEqual(estimate.roundTripMs / 2 + ROUNDING_MS);
      }),
    );
  });

  test("KC3: clocks within the bounds are steady, however slow and asymmetric the network is", async () => {
    const small = fc.double({ min: -(BOUNDS.warnMs - 1), max: BOUNDS.warnMs - 1, noNaN: true });
    await fc.assert(
      fc.property(exchanges, small, (trips, offsetMs) => {
        expect(clockStanding(estimateOf(trips, offsetMs), BOUNDS)).toBe("steady");
      }),
    );
  });

  test("clocks beyond the bounds are noticed on a fast network, in both directions", () => {
    const trips = Array.from({ length: 3 }, () => ({ sentAtMs: 1.7e12, thereMs: 5, respondingMs: 1, backMs: 15 }));
    const standings = [99, 120, -120, 499, 520, -520].map((ms) => clockStanding(estimateOf(trips, ms), BOUNDS));
    expect(standings).toEqual(["steady", "drifting", "drifting", "drifting", "alarming", "alarming"]);
    expect(clockStanding(estimateOf(trips.slice(0, 2), 9_999), BOUNDS)).toBe("steady");
  });

  test("a clock that was set right is steady after some exchanges", () => {
    const trip = { sentAtMs: 1.7e12, thereMs: 1, respondingMs: 0, backMs: 1 };
    let estimate = estimateOf([trip, trip, trip], 900);
    for (let count = 0; count < 11; count += 1) estimate = withExchange(estimate, exchangeOf(trip, 0));
    expect(clockStanding(estimate, BOUNDS)).toBe("steady");
  });
});
