/** The samples of all runs, and their ratios. */
import { ROWS, type Figure, type Row, type SystemName } from "./rows.ts";

/** What a sample was measured on. `disk` stands for the same work done on plain files, without a cluster. */
export type Subject = SystemName | "disk";

interface Origin {
  readonly row: Row;
  readonly subject: Subject;
  readonly run: number;
}

export interface Sample extends Origin {
  readonly figure: Figure;
  readonly value: number;
  readonly p99Ms?: number;
  readonly serverCpuUs?: number;
}

/** Operations that failed, or a measurement that failed or was disturbed. */
export interface Problem extends Origin {
  readonly message: string;
}

export interface Results {
  /** The machine and the command of each row. */
  readonly setups: Partial<Record<Row, string>>;
  readonly samples: Sample[];
  readonly problems: Problem[];
}

export interface Summary {
  readonly figure: Figure;
  readonly samples: readonly Sample[];
}

/** Groups the samples by figure, in the order of the rows. */
export function summarize(samples: readonly Sample[]): Summary[] {
  const ordered = samples.toSorted((left, right) => ROWS.indexOf(left.row) - ROWS.indexOf(right.row));
  const summaries = new Map<string, Summary>();
  for (const sample of ordered) {
    const earlier = summaries.get(sample.figure.title)?.samples ?? [];
    summaries.set(sample.figure.title, { figure: sample.figure, samples: [...earlier, sample] });
  }
  return [...summaries.values()];
}

type Metric = "value" | "p99Ms" | "serverCpuUs";

/** Returns what each run has measured on the subject. */
export function valuesOf({ samples }: Summary, subject: Subject, metric: Metric = "value"): number[] {
  return samples.flatMap((sample) => (sample.subject === subject ? (sample[metric] ?? []) : []));
}

/** For each run that measured both, how many times better Aspen was. Above 1, Aspen is ahead, whatever the unit. */
export function ratiosOf({ figure, samples }: Summary, peer: Subject): number[] {
  return samples.flatMap((ours) => {
    const theirs = samples.find(({ subject, run }) => subject === peer && run === ours.run);
    if (ours.subject !== "aspen" || theirs === undefined) return [];
    return isMoreBetter(figure) ? ours.value / theirs.value : theirs.value / ours.value;
  });
}

function isMoreBetter({ unit }: Figure): boolean {
  return unit.endsWith("/s");
}

/** Returns the earlier results without the samples and problems of the rows that are about to be measured again. */
export function startRows(earlier: Results, rows: readonly Row[], setup: string): Results {
  return {
    setups: { ...earlier.setups, ...Object.fromEntries(rows.map((row) => [row, setup])) },
    samples: earlier.samples.filter(({ row }) => !rows.includes(row)),
    problems: earlier.problems.filter(({ row }) => !rows.includes(row)),
  };
}
