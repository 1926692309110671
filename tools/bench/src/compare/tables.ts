import { MISSING, renderTable } from "../table.ts";
import { median, medianOf, ratiosOf, summarize } from "./results.ts";
import type { Results, Subject, Summary } from "./results.ts";
import type { Figure } from "./rows.ts";

export const SUBJECT_NAMES: Readonly<Record<Subject, string>> = {
  aspen: "Aspen",
  etcd: "etcd",
  "etcd-tls": "etcd with TLS",
  disk: "three synced copies",
};

const SYSTEMS = ["aspen", "etcd", "etcd-tls"] as const;
const START_MARK = "<!-- The command writes everything from here to the next comment. -->";
const END_MARK = "<!-- End of what the command writes. -->";

/** Returns the results as Markdown, laid out so that the formatter has nothing to change. */
export function renderResults({ setups, samples, problems }: Results): string {
  const summaries = summarize(samples);
  const isLarge = ({ samples: [first] }: Summary) => first?.row === "large-value" || first?.row === "small-files";
  const withEtcd = summaries.filter((summary) => !isLarge(summary));
  const blocks = [
    renderTable(
      ["load", "Aspen", "etcd", "ratio", "etcd with TLS", "ratio"],
      withEtcd.map((summary) => comparisonRow(summary, ["etcd", "etcd-tls"])),
    ),
    renderTable(
      ["Aspen / etcd / etcd with TLS", "p99 latency in ms", "server CPU in µs for each"],
      withEtcd.filter((summary) => summary.samples[0]?.p99Ms !== undefined).map(costRow),
    ),
    renderTable(
      ["large values", "Aspen", SUBJECT_NAMES.disk, "ratio"],
      summaries.filter(isLarge).map((summary) => comparisonRow(summary, ["disk"])),
    ),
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

function comparisonRow(summary: Summary, peers: readonly Subject[]): string[] {
  const { title, unit } = summary.figure;
  const cells = peers.flatMap((peer) => [formatValue(medianOf(summary, peer), unit), ratioCell(summary, peer)]);
  return [title, formatValue(medianOf(summary, "aspen"), unit), ...cells];
}

function costRow(summary: Summary): string[] {
  const cells = (["p99Ms", "serverCpuUs"] as const).map((metric) => {
    return SYSTEMS.map((system) => formatValue(medianOf(summary, system, metric))).join(" / ");
  });
  return [summary.figure.title, ...cells];
}

function ratioCell(summary: Summary, peer: Subject): string {
  const ratios = ratiosOf(summary, peer);
  const middle = median(ratios)?.toFixed(2) ?? MISSING;
  return ratios.length < 2 ? middle : `${middle} (${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)})`;
}
