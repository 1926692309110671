import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { averagedMedian } from "../harness/statistics.ts";
import { renderChart } from "./chart.ts";
import { ratiosOf, startRows, summarize } from "./results.ts";
import type { Results, Sample, Subject, Summary } from "./results.ts";
import type { Figure, Row } from "./rows.ts";
import { formatValue, renderResults, replaceBetweenMarks } from "./tables.ts";

const RATE: Figure = { title: "puts", unit: "/s" };
const TIME: Figure = { title: "backup <1>", unit: "s" };

/** The values of each subject in the order of the runs. */
function samplesOf(row: Row, figure: Figure, values: Partial<Record<Subject, readonly number[]>>): Sample[] {
  return Object.entries(values).flatMap(([subject, ofRuns]) =>
    ofRuns.map((value, index) => ({ row, figure, subject: subject as Subject, run: index + 1, value })),
  );
}

function summaryOf(figure: Figure, values: Parameters<typeof samplesOf>[2]): Summary {
  return { figure, samples: samplesOf("put", figure, values) };
}

describe("results", () => {
  it("have the median of an odd and an even number of values", () => {
    expect([averagedMedian([100, 9, 20]), averagedMedian([4, 1, 2, 30]), averagedMedian([])]).toEqual([
      20,
      3,
      undefined,
    ]);
  });

  it("have ratios within a run, which are above 1 where Aspen is ahead", () => {
    expect(ratiosOf(summaryOf(RATE, { aspen: [10, 30], etcd: [5, 60] }), "etcd")).toEqual([2, 0.5]);
    expect(ratiosOf(summaryOf(TIME, { aspen: [10, 30], etcd: [5, 60] }), "etcd")).toEqual([0.5, 2]);
    const { samples } = summaryOf(RATE, { aspen: [10, 30], etcd: [5, 60] });
    expect(ratiosOf({ figure: RATE, samples: samples.slice(1) }, "etcd")).toEqual([0.5]);
  });

  it("keep only the rows that are not measured again", () => {
    const kept = samplesOf("recovery", TIME, { aspen: [1] });
    const earlier: Results = {
      setups: { put: "old", recovery: "old" },
      samples: [...samplesOf("put", RATE, { aspen: [1] }), ...kept],
      problems: [{ row: "put", subject: "aspen", run: 1, message: "failed" }],
    };
    expect(startRows(earlier, ["put"], "new")).toEqual({
      setups: { put: "new", recovery: "old" },
      samples: kept,
      problems: [],
    });
  });
});

describe("the tables", () => {
  it("show medians, ranges and problems, in the order of the rows", () => {
    const puts = samplesOf("put", RATE, { aspen: [2_000, 3_000, 9_000], etcd: [1_000, 3_000, 3_000] });
    const samples = [
      ...samplesOf("large-value", { ...TIME, title: "large" }, { aspen: [20], disk: [11] }),
      ...samplesOf("recovery", TIME, { aspen: [8], etcd: [4], "etcd-tls": [16] }),
      ...puts.map((sample) => ({ ...sample, p99Ms: 12.34, serverCpuUs: sample.value / 10 })),
    ];
    const problems = [{ row: "put", subject: "etcd-tls", run: 2, message: "3 errors" } as const];
    expect(renderResults({ setups: { put: "Here.", recovery: "Here." }, samples, problems })).toBe(`\
| load       | Aspen                 | etcd                  | ratio            | etcd with TLS | ratio |
| ---------- | --------------------- | --------------------- | ---------------- | ------------- | ----- |
| puts       | 3,000/s (2,000–9,000) | 3,000/s (1,000–3,000) | 2.00 (1.00–3.00) | –             | –     |
| backup <1> | 8 s                   | 4 s                   | 0.50             | 16 s          | 2.00  |

| load | p99 ms: Aspen    | p99 ms: etcd     | p99 ms: etcd with TLS | server CPU µs: Aspen | server CPU µs: etcd | server CPU µs: etcd with TLS |
| ---- | ---------------- | ---------------- | --------------------- | -------------------- | ------------------- | ---------------------------- |
| puts | 12.3 (12.3–12.3) | 12.3 (12.3–12.3) | –                     | 300 (200–900)        | 300 (100–300)       | –                            |

| large values | Aspen | three synced copies | ratio |
| ------------ | ----- | ------------------- | ----- |
| large        | 20 s  | 11 s                | 0.55  |

- **put, etcd with TLS, run 2:** 3 errors

Here.`);
  });

  it("have no columns for a system that did not run", () => {
    const samples = samplesOf("put", RATE, { aspen: [2], etcd: [1] });
    expect(renderResults({ setups: {}, samples, problems: [] }).split("\n")[0]).toBe("| load | Aspen | etcd | ratio |");
  });

  it("round values to the digits that matter", () => {
    expect([26_829.4, 99.96, 4.349, 0.0456].map((value) => formatValue(value))).toEqual([
      "26,829",
      "100",
      "4.3",
      "0.046",
    ]);
  });

  it("replace only their own part of the README", () => {
    const page = readFileSync(new URL("../../README.md", import.meta.url), "utf8");
    const written = replaceBetweenMarks(page, "FIRST");
    expect(replaceBetweenMarks(written, "$& SECOND")).toBe(written.split("FIRST").join("$& SECOND"));
    expect(written.slice(0, 200) + written.slice(-200)).toBe(page.slice(0, 200) + page.slice(-200));
    expect(() => replaceBetweenMarks("# Another page", "")).toThrow("the page needs the lines");
  });
});

describe("the chart", () => {
  const chart = renderChart(
    summarize([
      ...samplesOf("put", RATE, { aspen: [8], etcd: [4], "etcd-tls": [2] }),
      ...samplesOf("recovery", TIME, { aspen: [8], etcd: [4] }),
      ...samplesOf("large-value", { ...TIME, title: "large" }, { aspen: [20], disk: [11] }),
    ]),
  );

  it("has bars that start at the line of 1, on a logarithmic scale", () => {
    const one = Number(/<text x="(\d+)"[^>]*>1</.exec(chart)?.[1]);
    const bars = [...chart.matchAll(/<rect x="(\d+)" y="\d+" width="(\d+)" height="11"/g)];
    const extents = bars.map(([, x, width]) => [Number(x) - one, Number(x) + Number(width) - one]);
    const doubling = extents[0]?.[1] ?? 0;
    expect(doubling).toBeGreaterThan(50);
    expect(extents).toEqual([
      [0, doubling],
      [0, 2 * doubling],
      [-doubling, 0],
    ]);
  });

  it("escapes titles, and leaves out what has no ratio to etcd", () => {
    expect(chart).toContain(">backup &lt;1></text>");
    expect(chart).not.toContain("large");
  });
});
