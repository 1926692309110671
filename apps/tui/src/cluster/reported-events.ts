/** The events that nodes report to any client. Their logs go to their standard output, which no request can read. */
import { labelOf, type ClusterView } from "../state/cluster-view.ts";
import type { NodeEvent } from "./node-logs.ts";

/**
 * Returns when each member started, and the changes of leader that it has seen, oldest first.
 * @param wallOffsetMs how far this machine's wall clock is ahead of its monotonic clock
 */
export function reportedEvents(view: ClusterView, wallOffsetMs: number): readonly NodeEvent[] {
  const events = view.nodes.flatMap(({ member: { nodeId }, reading }) => {
    if (reading?.activity === undefined) return [];
    const { uptimeMs, leaderChanges } = reading.activity;
    const wallMsOf = (ageMs: number): number => reading.atMs + wallOffsetMs - ageMs;
    return [
      { nodeId, wallMs: wallMsOf(uptimeMs), level: "info", message: "started", fields: "" } as const,
      ...leaderChanges.map(({ term, leader, ageMs }) => {
        const known = { nodeId, wallMs: wallMsOf(ageMs), fields: `term=${term}` };
        if (leader === undefined) return { ...known, level: "warn", message: "knows no leader" } as const;
        const message = leader === nodeId ? "leads" : `follows ${labelOf(view, leader)}`;
        return { ...known, level: "info", message } as const;
      }),
    ];
  });
  return events.toSorted((left, right) => left.wallMs - right.wallMs);
}
