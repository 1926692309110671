import type { NodeId } from "@aspenjs/ports";
import type { TableView } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import type { NodeState } from "./local-cluster/node-process.ts";
import type { NodeReading } from "./node-monitor.ts";

export interface NodeRow {
  readonly nodeId: NodeId;
  readonly address: string;
  readonly state: NodeState;
  readonly reading: NodeReading;
}

const MEBIBYTE = 1_048_576;

export function nodeTable(rows: readonly NodeRow[], view: TableView): string {
  const committed = Math.max(0, ...rows.map(({ reading }) => reading.metrics?.committedIndex ?? 0));
  return itemTable(rows, view, {
    NODE: ({ nodeId }) => nodeId,
    ROLE: ({ state, reading }) => roleText(state, reading.metrics?.role, view),
    TERM: right(({ reading }) => reading.metrics?.term ?? "-"),
    APPLIED: right(({ reading }) => reading.metrics?.appliedIndex ?? "-"),
    LAG: right(({ reading: { metrics } }) =>
      metrics === undefined ? "-" : Math.max(0, committed - metrics.appliedIndex),
    ),
    RSS: right(({ reading: { residentBytes } }) =>
      residentBytes === undefined ? "-" : `${Math.round(residentBytes / MEBIBYTE)} MiB`,
    ),
    ADDRESS: ({ address }) => address,
  });
}

function roleText(state: NodeState, role: string | undefined, { style }: TableView): string {
  switch (state.kind) {
    case "running":
      if (role === undefined) return style.warning("silent");
      return role === "leader" ? style.good(role) : role;
    case "restarting":
    case "killed":
    case "failed":
      return style.bad("down");
    case "idle":
    case "starting":
      return style.warning("starting");
    case "stopped":
      return "stopped";
  }
}

/** Returns the message about a node's new state, or `undefined` for a state that needs none. */
export function stateChangeText(nodeId: NodeId, address: string, state: NodeState): string | undefined {
  switch (state.kind) {
    case "running":
      return `node ${nodeId} listens at ${address}, process ${state.pid}`;
    case "restarting":
      return `node ${nodeId} ${state.reason}; restarting in ${state.delayMs} ms`;
    case "failed":
      return state.reason;
    case "killed":
    case "idle":
    case "starting":
    case "stopped":
      return undefined;
  }
}
