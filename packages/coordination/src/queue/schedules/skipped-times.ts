/**
 * When clocks are set forward, a time of day that they skip still gets its occurrence, at the end of the gap. The cron library
 * leaves that occurrence out if the gap ends at midnight, as in Greenland. This finds the gaps itself.
 */

/** The first occurrence after a time; `undefined` if there is none. Times are milliseconds since 1970. */
export type NextOccurrence = (afterMs: number) => number | undefined;

/** No time zone changes its offset twice within this time. */
const STRIDE_MS = 14 * 86_400_000;
/** The library cannot say that a schedule has one occurrence left, so that one is looked for this far. */
const SEARCHED_MS_MAX = 400 * 86_400_000;

/** @param onWall the same schedule on a clock that is never set, whose times count as if they were UTC */
export function withSkippedTimes(inZone: NextOccurrence, onWall: NextOccurrence, timeZone: string): NextOccurrence {
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  const offsetMsAt = (atMs: number): number => {
    const [, sign = "+", hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(atMs)) ?? [];
    return (sign === "-" ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
  };
  return (afterMs) => {
    const nextMs = inZone(afterMs);
    const endMs = nextMs ?? afterMs + SEARCHED_MS_MAX;
    for (let fromMs = afterMs; fromMs < endMs; fromMs += STRIDE_MS) {
      let [lowMs, highMs] = [fromMs, Math.min(endMs, fromMs + STRIDE_MS)];
      const [beforeMs, laterMs] = [offsetMsAt(lowMs), offsetMsAt(highMs)];
      if (laterMs <= beforeMs) continue;
      while (highMs - lowMs > 1) {
        const middleMs = Math.floor((lowMs + highMs) / 2);
        if (offsetMsAt(middleMs) === beforeMs) lowMs = middleMs;
        else highMs = middleMs;
      }
      if ((onWall(highMs + beforeMs - 1) ?? Infinity) < highMs + laterMs) return highMs;
    }
    return nextMs;
  };
}
