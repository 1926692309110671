/** The first row: the verdict on the cluster and its leader, or why there is none, and whether writes are allowed. */
import { formatDuration, verdictOf } from "@aspenjs/operator/internal";
import {
  findingsOf,
  freshReadings,
  isCutOff,
  labelOf,
  leadershipOf,
  unaskedNodes,
  type ClusterView,
} from "../state/cluster-view.ts";
import type { DashboardModel } from "../state/dashboard-model.ts";
import { fitLine, shownWidth, spanOf, toned, type Line, type Span } from "./line.ts";

const CLUSTER_ID_SHOWN = 8;

/** In a narrow terminal the header drops the hint about help, then the term, then the cluster's id. The verdict stays. */
export function headerLine({ cluster, mayWrite, appearance, columns, nowMs }: DashboardModel): Line {
  const mode = mayWrite ? toned("warning", " WRITES ALLOWED (w)") : toned("good", " read-only (w)");
  const name = toned("strong", "aspen ");
  const id = toned("faint", cluster.clusterId === undefined ? "" : `${cluster.clusterId.slice(0, CLUSTER_ID_SHOWN)}  `);
  const { state, term = "" } = stateOf(cluster, nowMs);
  const widthOf = (line: Line): number =>
    line.reduce((sum, part) => sum + shownWidth(spanOf(part).text, appearance), 0);
  const layouts: readonly (readonly [Line, Line])[] = [
    [
      [name, id, ...state, term],
      [toned("faint", " ? Help "), mode],
    ],
    [[name, id, ...state, term], [mode]],
    [[name, id, ...state], [mode]],
  ];
  const [left, right] = layouts.find((layout) => widthOf(layout.flat()) <= columns) ?? [[name, ...state], [mode]];
  return [...fitLine(left, columns - widthOf(right), appearance), ...right];
}

function stateOf(cluster: ClusterView, nowMs: number): { readonly state: Line; readonly term?: string } {
  const { connection } = cluster;
  if (connection.kind === "refused") return { state: [toned("bad", "the ticket is refused")] };
  if (connection.kind === "noCluster") {
    const advice = connection.waitingFor === undefined ? "; press i" : "";
    return { state: [toned("warning", `the nodes belong to no cluster yet${advice}`)] };
  }
  if (connection.kind === "connecting") {
    return {
      state: [toned("warning", connection.problem === undefined ? "connecting" : `connecting: ${connection.problem}`)],
    };
  }
  if (isCutOff(cluster, nowMs)) {
    const times = cluster.nodes.flatMap(({ reading }) => reading?.atMs ?? []);
    const age = times.length === 0 ? "" : `; what you see is ${formatDuration(nowMs - Math.max(...times))} old`;
    return { state: [toned("bad", `no member is reached${age}`)] };
  }
  const verdict = verdictPart(cluster, nowMs);
  const leadership = leadershipOf(cluster, nowMs);
  if (leadership === undefined) return { state: [verdict, "  ", unseenLeaderPart(cluster, nowMs)] };
  return { state: [verdict, `  leader ${labelOf(cluster, leadership.leader)}`], term: `, term ${leadership.term}` };
}

/** Says "no leader" only if the nodes that answer know none. A leader that only the dashboard cannot reach still leads. */
function unseenLeaderPart(cluster: ClusterView, nowMs: number): Span {
  const readings = freshReadings(cluster, nowMs);
  if (readings.length === 0) return toned("faint", "");
  const isKnown = readings.some(({ answer }) => answer.metrics.leader !== undefined);
  return isKnown ? toned("warning", "no answer from the leader") : toned("bad", "no leader");
}

function verdictPart(cluster: ClusterView, nowMs: number): Span {
  const findings = findingsOf(cluster, nowMs).map(({ finding }) => finding);
  const verdict = verdictOf(findings);
  if (verdict === "unknown") return toned("warning", "health unknown");
  if (verdict === "healthy") {
    return unaskedNodes(cluster, nowMs).length > 0 ? toned("faint", "asking") : toned("good", "healthy");
  }
  const faults = findings.filter(({ severity }) => severity === "fault").length;
  return toned("bad", faults === 1 ? "1 fault" : `${faults} faults`);
}
