import type { BesideWriterReport, LatencyReport } from "./beside-writer.ts";
import type { FailoverReport } from "./failover.ts";
import type { FloorFigure } from "./floor.ts";
import type { GrowthReport } from "./growth/growth.ts";
import type { Point } from "./point.ts";
import type { SqlBesideWriterReport } from "./sql-beside-writer.ts";
import { leftByStrangers, type PhaseMemory, type StrangersBesideWriterReport } from "./strangers-beside-writer.ts";
import type { Delivery, WatchersReport } from "./watchers.ts";

/** Columns as wide as their widest cell, numbers to the right. */
function renderTable(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const cells = [head, ...rows.map((row) => row.map(String))];
  const widths = head.map((_, column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  return cells.map((row) => row.map((cell, column) => cell.padStart(widths[column] ?? 0)).join("  ")).join("\n");
}

export function renderGrowth(reports: readonly GrowthReport[]): string {
  const head = [
    "keys",
    "imported/s",
    "of the first",
    "server µs/import",
    "put/s",
    "get/s",
    "count s",
    "start s",
    "start after kill -9 s",
  ];
  return renderTable(
    head,
    reports.map((report) => [
      report.keys,
      Math.round(report.import.perSecond),
      `${Math.round((100 * report.import.perSecond) / (reports[0]?.import.perSecond ?? Number.NaN))}%`,
      Math.round(report.import.cpuUs),
      Math.round(report.put.perSecond),
      Math.round(report.get.perSecond),
      report.countSeconds.toFixed(2),
      report.startSeconds.toFixed(1),
      report.replaySeconds.toFixed(1),
    ]),
  );
}

/** Compares each cluster with its paired one, or else with the first. */
export function renderSlowdowns(reports: readonly GrowthReport[]): string {
  const [first] = reports;
  const rows = reports.flatMap((report) =>
    (["import", "storedImport", "put", "get"] as const).map((phase) => {
      const { perSecond, cpuUs, paired: few = (first ?? report)[phase] } = report[phase];
      const rates = [Math.round(perSecond), Math.round(few.perSecond), (few.perSecond / perSecond).toFixed(2)];
      return [
        report.keys,
        phase === "storedImport" ? "import into SQLite" : phase,
        ...rates,
        cpuUs.toFixed(1),
        few.cpuUs.toFixed(1),
      ];
    }),
  );
  return renderTable(["keys", "load", "ops/s", "with few keys", "times slower", "server µs/op", "with few keys"], rows);
}

export function renderPoints(points: readonly Point[]): string {
  const head = [
    "system",
    "mode",
    "callers",
    "ops/s",
    "p50 ms",
    "p99 ms",
    "server µs/op",
    "client µs/op",
    "RSS MiB",
    "errors",
  ];
  return renderTable(
    head,
    points.map((point) => [
      point.system,
      point.mode,
      point.callers,
      point.opsPerSecond,
      point.p50Ms,
      point.p99Ms,
      point.serverCpuUsPerOp,
      point.clientCpuUsPerOp,
      point.rssMiB.join("/"),
      point.errors,
    ]),
  );
}

/** Our figures divided by the other system's, point by point: on a shared machine only ratios are meaningful. */
export function renderRatios(ours: readonly Point[], theirs: readonly Point[]): string {
  const rows = ours.flatMap((point) => {
    const other = theirs.find((candidate) => candidate.mode === point.mode && candidate.callers === point.callers);
    if (other === undefined) return [];
    const ratio = (point.opsPerSecond / other.opsPerSecond).toFixed(2);
    return [[point.mode, point.callers, point.opsPerSecond, other.opsPerSecond, `${ratio}x`]];
  });
  return renderTable(["mode", "callers", "aspen ops/s", `${theirs[0]?.system ?? "other"} ops/s`, "ratio"], rows);
}

export function renderFloor(figures: readonly FloorFigure[]): string {
  return renderTable(
    ["floor", "per second"],
    figures.map((figure) => [figure.what, figure.perSecond]),
  );
}

export function renderFailover(signal: string, report: FailoverReport): string {
  const sorted = report.gapsMs.toSorted((left, right) => left - right);
  const at = (share: number) => Math.round(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0);
  const verdict = report.counter === report.acknowledged ? "none lost, none doubled" : "WRITES LOST OR DOUBLED";
  return [
    `${signal}: ${sorted.length} runs, gap between acknowledgements: median ${at(0.5)} ms, maximum ${at(1)} ms`,
    `  ${report.acknowledged} increments acknowledged, counter ${report.counter}: ${verdict}`,
    ...report.errors.map((error) => `  the writer saw ${error}`),
  ].join("\n");
}

export function renderWatchers(report: WatchersReport): string {
  const { watchers, writes, seconds, told, expected, faults, warmUpMs, deliveryMs, residentMib } = report;
  const line = ({ p50, p99, max }: Delivery): string =>
    `from the call to the watcher: p50 ${p50} ms, p99 ${p99} ms, max ${max} ms`;
  const memory = residentMib.map((nodes) => nodes.join("/")).join(", ");
  return [
    `${watchers} watchers, ${writes} changes told in ${seconds} s (${Math.round(writes / seconds)}/s)`,
    `told ${told} of ${expected} changes with those of the warm-up, ${faults} missed or doubled`,
    `${line(deliveryMs)}; while warming up: ${line(warmUpMs)}`,
    `RSS in MiB of each node before the first write, after the warm-up, and after each quarter: ${memory}`,
  ].join("\n");
}

export function renderSqlBesideWriter({ queries, queryP50Ms, ...latencies }: SqlBesideWriterReport): string {
  const asked = `${queries} queries, p50 ${queryP50Ms.toFixed(1)} ms`;
  return [...besideWriterLines("queries", latencies), asked].join("\n");
}

export function renderStrangersBesideWriter(report: StrangersBesideWriterReport): string {
  const { attack, phases, ...latencies } = report;
  const { halfOpenConnections, hugeFrames, requestsWithoutTicket } = attack.counts;
  return [
    ...besideWriterLines("floods", latencies),
    `${halfOpenConnections} connections that never say who they are, ${hugeFrames} frames of 4 GiB`,
    `${requestsWithoutTicket} requests without a ticket, ${attack.turnedAway} attempts that did not get so far`,
    "",
    renderMemory(phases),
  ].join("\n");
}

const PHASE_NAMES = {
  before: "writes before",
  quiet: "writes alone",
  disturbed: "writes and floods",
  afterwards: "writes afterwards",
};

function renderMemory(phases: readonly PhaseMemory[]): string {
  const rows = phases.map(({ kind, nodes }) => [
    PHASE_NAMES[kind],
    nodes.map(({ heldMib }) => heldMib.toFixed(1)).join(" / "),
    nodes.map(({ residentMib }) => Math.round(residentMib)).join(" / "),
  ]);
  const left = leftByStrangers(phases).map((mib) => mib.toFixed(1));
  return [
    renderTable(["at the end of", "MiB in use by each node", "MiB resident"], rows),
    `left by the floods, MiB of each node: ${left.join(" / ")}`,
  ].join("\n");
}

function besideWriterLines(disturbance: string, { quiet, disturbed }: BesideWriterReport): readonly string[] {
  const line = (name: string, { writes, p50Ms, p99Ms }: LatencyReport): string =>
    `${name.padEnd(20)} ${String(writes).padStart(8)} writes  p50 ${p50Ms.toFixed(1)} ms  p99 ${p99Ms.toFixed(1)} ms`;
  return [
    line(`without ${disturbance}`, quiet),
    line(`with ${disturbance}`, disturbed),
    `p99 of the writer: ${(disturbed.p99Ms / quiet.p99Ms).toFixed(2)} times`,
  ];
}
