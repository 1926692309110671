/** Charts of the last minutes: requests, latencies, queues, memory. */
import { limits } from "../limits.ts";
import { labelOf, type ClusterView, type Percentiles, type Sample } from "../state/cluster-view.ts";
import { chartLines, type ChartSeries } from "../view/chart.ts";
import { fitLine, toned, type Line } from "../view/line.ts";
import { shortBytes, shortCount, shortLatency } from "../view/short-text.ts";
import type { Screen, ScreenContext } from "./screen.ts";

interface Chart {
  readonly title: string;
  readonly values: (sample: Sample) => number | undefined;
  /** Selects a second series, such as the 99th percentile, which is drawn as dots above the filled values. */
  readonly peaks?: (sample: Sample) => number | undefined;
  /** Formats a value with its unit, for the label of the vertical axis. */
  readonly unit: (value: number) => string;
  /** Formats the latest sample for the heading of the chart. */
  readonly text: (sample: Sample, cluster: ClusterView) => string;
}

const CHARTS: readonly Chart[] = [
  {
    title: "Writes/s",
    unit: rateScale,
    values: ({ writesPerSecond }) => writesPerSecond,
    text: ({ writesPerSecond }) => rateText(writesPerSecond),
  },
  {
    title: "Reads/s",
    unit: rateScale,
    values: ({ readsPerSecond }) => readsPerSecond,
    text: ({ readsPerSecond }) => rateText(readsPerSecond),
  },
  latencyChart("Write latency", ({ writeMs }) => writeMs),
  latencyChart("Read latency", ({ readMs }) => readMs),
  latencyChart("Log write", ({ logWriteMs }) => logWriteMs),
  latencyChart("Apply", ({ applyMs }) => applyMs),
  {
    title: "Queues",
    unit: shortCount,
    values: ({ proposalsInFlight, readsWaiting }) =>
      proposalsInFlight === undefined ? undefined : proposalsInFlight + (readsWaiting ?? 0),
    text: ({ proposalsInFlight, readsWaiting }) =>
      proposalsInFlight === undefined ? "-" : `${proposalsInFlight} writes, ${readsWaiting} reads`,
  },
  {
    title: "Memory",
    unit: shortBytes,
    values: ({ memoryBytes }) => {
      const nodes = Object.values(memoryBytes);
      return nodes.length === 0 ? undefined : Math.max(...nodes);
    },
    text: ({ memoryBytes }, cluster) =>
      Object.entries(memoryBytes)
        .toSorted(([, left], [, right]) => right - left)
        .map(([nodeId, byteLength]) => `${shortBytes(byteLength)} ${labelOf(cluster, Number(nodeId))}`)
        .join(", ") || "-",
  },
];

const COLUMNS_OF_CHARTS = 2;
const GAP = "  ";
const ROWS_MIN = 2;
const SCALE_WIDTH = 5;

export const activityScreen: Screen<undefined> = {
  name: "activity",
  aliases: ["charts", "metrics", "pulses"],
  title: "Activity",
  initial: undefined,
  bindings: [],
  lines: (_state, context) => {
    const { columns, rows, cluster } = context;
    // The samples are padded so that a chart always spans the same time. The time before the dashboard started is
    // blank.
    const missing = Array.from({ length: limits.historySamples - cluster.samples.length }, () => undefined);
    const samples = [...missing, ...cluster.samples];
    const width = Math.floor((columns - GAP.length) / COLUMNS_OF_CHARTS);
    const chartRows = Math.ceil(CHARTS.length / COLUMNS_OF_CHARTS);
    const height = Math.max(ROWS_MIN, Math.floor((rows - 1) / chartRows));
    const blocks = CHARTS.map((chart) => chartBlock(chart, samples, { ...context, columns: width, rows: height }));
    const lines = Array.from({ length: chartRows }, (_row, at) => {
      const [left = [], right = []] = blocks.slice(at * COLUMNS_OF_CHARTS);
      return left.map((line, row): Line => [...line, GAP, ...(right[row] ?? [])]);
    });
    const minutes = Math.round((limits.historySamples * limits.tickMs) / 60_000);
    const note = `The last ${minutes} minutes. Latency: p50 filled, p99 dots. Memory: the largest.`;
    return [...lines.flat(), [toned("faint", note)]];
  },
};

function latencyChart(title: string, latencyOf: (sample: Sample) => Percentiles | undefined): Chart {
  return {
    title,
    unit: (durationMs) => shortLatency(durationMs).replace(" ", ""),
    values: (sample) => latencyOf(sample)?.p50,
    peaks: (sample) => latencyOf(sample)?.p99,
    text: (sample) => {
      const latency = latencyOf(sample);
      return latency === undefined ? "-" : `p50 ${shortLatency(latency.p50)}  p99 ${shortLatency(latency.p99)}`;
    },
  };
}

function rateScale(perSecond: number): string {
  return perSecond < 10 ? perSecond.toFixed(1) : shortCount(perSecond);
}

function rateText(perSecond: number | undefined): string {
  return perSecond === undefined ? "-" : shortCount(perSecond);
}

function chartBlock(
  { title, values, peaks, text, unit }: Chart,
  samples: readonly (Sample | undefined)[],
  { columns, rows, appearance, cluster }: ScreenContext,
): readonly Line[] {
  const latest = samples.at(-1);
  const seriesOf = (read: Chart["values"]) =>
    samples.map((sample) => (sample === undefined ? undefined : read(sample)));
  const series: ChartSeries = {
    values: seriesOf(values),
    ...(peaks === undefined ? {} : { peaks: seriesOf(peaks) }),
  };
  const heading: Line = [toned("strong", title), " ", latest === undefined ? "" : text(latest, cluster)];
  const drawn = chartLines(series, { columns: columns - SCALE_WIDTH - 1, rows: rows - 1, isAscii: appearance.isAscii });
  const highest = Math.max(0, ...[...series.values, ...(series.peaks ?? [])].map((value) => value ?? 0));
  const lines = drawn.map((line, row): Line => {
    const bottom = row === drawn.length - 1 ? "0" : "";
    const label = row === 0 && highest > 0 ? unit(highest) : bottom;
    return [toned("faint", label.padStart(SCALE_WIDTH) + (appearance.isAscii ? "|" : "│")), toned("accent", line)];
  });
  return [heading, ...lines].map((line) => fitLine(line, columns, appearance));
}
