import { averagedMedian } from "../harness/statistics.ts";
import { MISSING, renderTable } from "../harness/table.ts";
import { ratiosOf, summarize, valuesOf } from "./results.ts";
import type { Results, Subject, Summary } from "./results.ts";
import { PEERS, type Figure } from "./rows.ts";

export const SUBJECT_NAMES: Readonly<Record<Subject, string>> = {
  aspen: "Aspen",
  etcd: "etcd",
  "etcd-tls": "etcd with TLS",
  disk: "three synced copies",
};

const COSTS = [
  ["p99Ms", "p99 ms"],
  ["serverCpuUs", "server CPU µs"],
] as const;
const START_MARK = "<!-- The command writes everything from here to the next comment. -->";
const END_MARK = "<!-- End of what the command writes. -->";

/** Returns the results as Markdown, laid out so that the formatter has nothing to change. */
export function renderResults({ setups, samples, problems }: Results): string {
  const summaries = summarize(samples);
  const isLarge = ({ samples: [first] }: Summary) => first?.row === "large-value" || first?.row === "small-files";
  const withEtcd = summaries.filter((summary) => !isLarge(summary));
  const peers = PEERS.filter((peer) => samples.some(({ subject }) => subject === peer));
  const blocks = [
    comparisonTable("load", withEtcd, peers),
    costTable(
      withEtcd.filter((summary) => summary.samples[0]?.p99Ms !== undefined),
      ["aspen", ...peers],
    ),
    comparisonTable("large values", summaries.filter(isLarge), ["disk"]),
    problems
      .map(({ row, subject, run, message }) => `- **${row}, ${SUBJECT_NAMES[subject]}, run ${run}:** ${message}`)
      .join("\n"),
    ...new Set(Object.values(setups)),
  ];
  return blocks.filter((block) => block !== "").join("\n\n");
}

export function replaceBetweenMarks(page: string, text: string): string {
  const start = page.indexOf(START_MARK);
  const end = page.indexOf(END_MARK, start);
  if (start < 0 || end < 0) throw new Error(`the page needs the lines ${START_MARK} and ${END_MARK}`);
  return `${page.slice(0, start)}${START_MARK}\n\n${text}\n\n${page.slice(end)}`;
}

export function formatValue(value: number | undefined, unit?: Figure["unit"]): string {
  if (value === undefined) return MISSING;
  const digits = value >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: value >= 10 ? 3 : 2 };
  const number = value.toLocaleString("en-US", digits);
  return unit === undefined ? number : `${number}${unit === "/s" ? "" : " "}${unit}`;
}

function comparisonTable(title: string, summaries: readonly Summary[], peers: readonly Subject[]): string {
  const rows = summaries.map((summary) => {
    const { title: load, unit } = summary.figure;
    const cells = peers.flatMap((peer) => [valueCell(valuesOf(summary, peer), unit), ratioCell(summary, peer)]);
    return [load, valueCell(valuesOf(summary, "aspen"), unit), ...cells];
  });
  return renderTable([title, "Aspen", ...peers.flatMap((peer) => [SUBJECT_NAMES[peer], "ratio"])], rows);
}

function costTable(summaries: readonly Summary[], systems: readonly Subject[]): string {
  const columns = COSTS.flatMap(([metric, title]) => systems.map((system) => ({ metric, title, system })));
  return renderTable(
    ["load", ...columns.map(({ title, system }) => `${title}: ${SUBJECT_NAMES[system]}`)],
    summaries.map((summary) => [
      summary.figure.title,
      ...columns.map(({ metric, system }) => valueCell(valuesOf(summary, system, metric))),
    ]),
  );
}

function valueCell(values: readonly number[], unit?: Figure["unit"]): string {
  return formatValue(averagedMedian(values), unit) + rangeOf(values, (value) => formatValue(value));
}

function ratioCell(summary: Summary, peer: Subject): string {
  const ratios = ratiosOf(summary, peer);
  return (averagedMedian(ratios)?.toFixed(2) ?? MISSING) + rangeOf(ratios, (ratio) => ratio.toFixed(2));
}

function rangeOf(values: readonly number[], format: (value: number) => string): string {
  return values.length < 2 ? "" : ` (${format(Math.min(...values))}–${format(Math.max(...values))})`;
}
