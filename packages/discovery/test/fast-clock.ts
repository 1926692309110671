import type { Clock } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";

const FACTOR = 10;

/** Runs ten times faster than real time, so that a period of one second takes 100 ms. For sources on real sockets. */
export function createFastClock(): Clock {
  const clock = createSystemClock();
  return {
    ...clock,
    nowMs: () => clock.nowMs() * FACTOR,
    setTimer: (delayMs, callback) => clock.setTimer(delayMs / FACTOR, callback),
  };
}
