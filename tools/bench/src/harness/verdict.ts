/**
 * Judges one row. The figures of two systems come in pairs that were measured one right after the other, so a machine
 * that becomes slower changes both alike. Ratios are averaged as logarithms, so that twice and half cancel out.
 */
import { mean, sum } from "./statistics.ts";
import { MISSING } from "./table.ts";

/** The figures of one system: for each of its processes, those of its turns. */
export type Figures = readonly (readonly number[])[];

export interface Comparison {
  /** Our figures divided by theirs. */
  readonly ratio: number;
  /** The relative margin of error of the ratio. It is `undefined` if there is only one pair of figures. */
  readonly noise: number | undefined;
  readonly verdict: "ahead" | "level" | "behind" | "unknown";
}

/** The smallest margin of error. Two processes of the same code differ by about this much, however steady each is. */
const NOISE_MIN = 0.05;
/** A difference counts from this many standard errors. With fewer, one row in a dozen would often fail by chance. */
const STANDARD_ERRORS = 3;
/** The factors that replace `STANDARD_ERRORS` for few pairs, which may agree by chance: Student's t at 99 %. */
const STANDARD_ERRORS_OF_FEW: Readonly<Record<number, number>> = { 2: 31.8, 3: 7, 4: 4.5, 5: 3.7, 6: 3.4, 7: 3.1 };

export function compareFigures(ours: Figures, theirs: Figures, better: "more" | "less"): Comparison {
  const runs = ours.map((turns, run) =>
    turns.map((figure, turn) => Math.log(figure / (theirs[run]?.[turn] ?? Number.NaN))),
  );
  const pairs = runs.flat();
  const middle = mean(pairs);
  if (!Number.isFinite(middle)) throw new Error("a turn has ended without a figure");
  const ratio = Math.exp(middle);
  if (pairs.length < 2) return { ratio, noise: undefined, verdict: "unknown" };
  const margin = Math.max(
    Math.log1p(NOISE_MIN),
    (STANDARD_ERRORS_OF_FEW[pairs.length] ?? STANDARD_ERRORS) * standardError(pairs),
    // All turns of one process share the same JIT-compiled code, so the variation between processes counts too.
    runs.length < 2 ? 0 : STANDARD_ERRORS * standardError(runs.map(mean)),
  );
  const lead = better === "more" ? middle : -middle;
  const verdict = lead > margin ? "ahead" : lead < -margin ? "behind" : "level";
  return { ratio, noise: Math.expm1(margin), verdict };
}

export function ratioCell({ ratio, noise }: Comparison): string {
  return `${ratio.toFixed(2)} ± ${noise === undefined ? MISSING : `${Math.round(100 * noise)} %`}`;
}

function standardError(values: readonly number[]): number {
  const middle = mean(values);
  return Math.sqrt(sum(values.map((value) => (value - middle) ** 2)) / (values.length - 1) / values.length);
}
