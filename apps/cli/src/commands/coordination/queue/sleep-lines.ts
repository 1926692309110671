import type { JobInfo } from "@aspenjs/coordination";
import { formatCount, printable, sleepText } from "@aspenjs/operator/internal";

const SLEEP_NAMES_SHOWN = 5;

export type Sleep = NonNullable<JobInfo["sleeps"]>[number];

/** Sums up sleeps in one line for each name, with the latest end of that name. The latest ends come first. */
export function sleepLines(sleeps: readonly Sleep[]): readonly string[] {
  const latestFirst = sleeps.toSorted((left, right) => right.untilMs - left.untilMs);
  const groups = [...Map.groupBy(latestFirst, ({ name }) => name)];
  const lines = groups.slice(0, SLEEP_NAMES_SHOWN).map(([name, group]) => {
    const text = printable(sleepText({ name, untilMs: group[0]?.untilMs ?? 0 }, Date.now(), toMinute));
    return group.length === 1 ? `  ${text}` : `  ${formatCount(group.length)} jobs: ${text} at most`;
  });
  const moreCount = groups.length - lines.length;
  return moreCount > 0 ? [...lines, `  and ${formatCount(moreCount)} more`] : lines;
}

function toMinute(atMs: number): string {
  return new Date(atMs).toJSON().replace(/:[\d.]+Z$/, "Z");
}
