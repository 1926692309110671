import type { CancelTimer, Clock } from "@aspenjs/runtime";

const CHECK_MS = 5_000;

/**
 * Returns timers that also fire soon after the machine was suspended. Ordinary timers stand still during a suspend on
 * Linux, so one for a date would be late by that long. The callback must check for itself whether its time has come.
 */
export function timersAcrossSuspend(clock: Clock): Pick<Clock, "setTimer"> {
  // The wall clock of a test moves only with its timers.
  if (clock.still !== undefined) return clock;
  return {
    setTimer(delayMs, callback) {
      const dueMs = clock.nowMs() + delayMs;
      const differenceMs = clock.wallMs() - clock.nowMs();
      let cancel: CancelTimer;
      const wait = (leftMs: number): void => {
        cancel = leftMs <= CHECK_MS ? clock.setTimer(Math.max(0, leftMs), callback) : clock.setTimer(CHECK_MS, check);
      };
      const check = (): void => {
        if (clock.wallMs() - clock.nowMs() - differenceMs > CHECK_MS) callback();
        else wait(dueMs - clock.nowMs());
      };
      wait(delayMs);
      return () => cancel();
    },
  };
}
