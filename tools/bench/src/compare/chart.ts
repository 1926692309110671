/** The ratios to etcd as bars that start at 1, on a logarithmic scale. */
import { averagedMedian } from "../harness/statistics.ts";
import { ratiosOf, type Summary } from "./results.ts";
import { PEERS } from "./rows.ts";
import { formatValue, SUBJECT_NAMES } from "./tables.ts";

const WIDTH = 760;
const PLOT = { left: 300, right: WIDTH - 44, top: 78 };
const ROW_HEIGHT = 30;
const BAR_HEIGHT = 11;
const COLORS = { etcd: "#0b6bcb", "etcd-tls": "#e08a1e" } as const;
const INK = "#1f2328";

/** Returns the chart as SVG. It has its own background, because an image cannot know the colours of the page. */
export function renderChart(summaries: readonly Summary[]): string {
  const rows = summaries
    .map((summary) => ({
      title: summary.figure.title,
      ratios: PEERS.map((peer) => averagedMedian(ratiosOf(summary, peer))),
    }))
    .filter(({ ratios }) => ratios.some((ratio) => ratio !== undefined));
  const powers = rows.flatMap(({ ratios }) => ratios.map((ratio) => Math.log2(ratio ?? 1)));
  // The longest bar to the left leaves room for its number.
  const lowest = Math.floor(Math.min(-1, ...powers) - 0.6);
  const highest = Math.ceil(Math.max(1, ...powers));
  const xOf = (ratio: number): number => {
    return Math.round(PLOT.left + ((Math.log2(ratio) - lowest) / (highest - lowest)) * (PLOT.right - PLOT.left));
  };
  const bottom = PLOT.top + rows.length * ROW_HEIGHT;
  const height = bottom + 30;
  const grid = Array.from({ length: highest - lowest + 1 }, (_, step) => lowest + step).flatMap((power) => {
    const x = xOf(2 ** power);
    return [
      `<path d="M${x} ${PLOT.top - 4}V${bottom}" stroke="${power === 0 ? INK : "#d8dee4"}"/>`,
      text(x, bottom + 17, "middle", power < 0 ? `1/${2 ** -power}` : String(2 ** power)),
    ];
  });
  const legend = PEERS.flatMap((peer, position) => [
    `<rect x="${16 + position * 110}" y="${PLOT.top - 24}" width="12" height="12" fill="${COLORS[peer]}"/>`,
    text(34 + position * 110, PLOT.top - 14, "start", `against ${SUBJECT_NAMES[peer]}`),
  ]);
  const bars = rows.flatMap(({ title, ratios }, position) => {
    const top = PLOT.top + position * ROW_HEIGHT + 3;
    return [
      text(PLOT.left - 10, top + BAR_HEIGHT + 5, "end", title),
      ...PEERS.flatMap((peer, index) => bar(ratios[index], top + index * (BAR_HEIGHT + 1), COLORS[peer], xOf)),
    ];
  });
  const heading = "How many times better Aspen is than etcd";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="${INK}">`,
    `<title>${heading}</title>`,
    `<rect x="0.5" y="0.5" width="${WIDTH - 1}" height="${height - 1}" rx="6" fill="#fff" stroke="#d8dee4"/>`,
    text(16, 30, "start", heading, 17),
    text(xOf(1) - 8, PLOT.top - 14, "end", "← etcd ahead"),
    text(xOf(1) + 8, PLOT.top - 14, "start", "Aspen ahead →"),
    ...legend,
    ...grid,
    ...bars,
    "</svg>\n",
  ].join("\n");
}

function bar(ratio: number | undefined, top: number, color: string, xOf: (ratio: number) => number): string[] {
  if (ratio === undefined) return [];
  const start = xOf(1);
  const end = xOf(ratio);
  const width = Math.max(1, Math.abs(end - start));
  return [
    `<rect x="${Math.min(start, end)}" y="${top}" width="${width}" height="${BAR_HEIGHT}" fill="${color}"/>`,
    text(end + (ratio < 1 ? -4 : 4), top + BAR_HEIGHT - 1, ratio < 1 ? "end" : "start", formatValue(ratio), 11),
  ];
}

function text(x: number, y: number, anchor: "start" | "middle" | "end", content: string, size?: number): string {
  const escaped = content.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  return `<text x="${x}" y="${y}" text-anchor="${anchor}"${size === undefined ? "" : ` font-size="${size}"`}>${escaped}</text>`;
}
