/**
 * Draws charts with braille characters, each of which shows two samples at four levels of height. In ASCII, a character
 * shows one sample at three levels.
 */
export interface ChartSize {
  readonly columns: number;
  readonly rows: number;
  readonly isAscii: boolean;
}

export interface ChartSeries {
  /** The samples, oldest first, which are drawn as bars. `undefined` marks a time without a sample. */
  readonly values: readonly (number | undefined)[];
  /** A second series, which is drawn as single dots above the bars. */
  readonly peaks?: readonly (number | undefined)[];
}

const BRAILLE_BLANK = 0x28_00;
/** The bits of the four dots in the left and in the right column of a braille character, from the bottom up. */
const LEFT_DOTS = [0x40, 0x04, 0x02, 0x01];
const RIGHT_DOTS = [0x80, 0x20, 0x10, 0x08];
const ASCII_STEPS = [" ", ".", ":", "#"];

/** The lines of a chart from top to bottom, scaled to its highest value. */
export function chartLines({ values, peaks = [] }: ChartSeries, size: ChartSize): readonly string[] {
  const { columns, rows, isAscii } = size;
  const sampleCount = columns * (isAscii ? 1 : 2);
  const steps = rows * (isAscii ? ASCII_STEPS.length - 1 : LEFT_DOTS.length);
  const shown = resampled(values, sampleCount);
  const above = resampled(peaks, sampleCount);
  const highest = Math.max(0, ...[...shown, ...above].map((value) => value ?? 0));
  const stepOf = (value = 0): number =>
    value <= 0 || highest === 0 ? 0 : Math.max(1, Math.round((value / highest) * steps));
  const heights = shown.map(stepOf);
  const dots = above.map(stepOf);
  return Array.from({ length: rows }, (_, fromTop) => {
    const row = rows - 1 - fromTop;
    const cells = Array.from({ length: columns }, (_cell, column) =>
      isAscii ? asciiCell(heights[column] ?? 0, row) : brailleCell(heights, dots, { column, row }),
    );
    return cells.join("");
  });
}

function asciiCell(height: number, row: number): string {
  const filled = height - row * (ASCII_STEPS.length - 1);
  return ASCII_STEPS[Math.max(0, Math.min(ASCII_STEPS.length - 1, filled))] ?? " ";
}

function brailleCell(
  heights: readonly number[],
  dots: readonly number[],
  { column, row }: { readonly column: number; readonly row: number },
): string {
  const bitsOf = (halfDots: readonly number[], sample: number): number =>
    halfDots.reduce((bits, dot, at) => {
      const step = row * LEFT_DOTS.length + at + 1;
      return step <= (heights[sample] ?? 0) || step === dots[sample] ? bits | dot : bits;
    }, 0);
  const bits = bitsOf(LEFT_DOTS, column * 2) | bitsOf(RIGHT_DOTS, column * 2 + 1);
  return bits === 0 ? " " : String.fromCharCode(BRAILLE_BLANK + bits);
}

/**
 * Stretches or shrinks the series to `count` samples. Each new sample is the maximum of the samples that it covers, so
 * that no peak is lost.
 */
function resampled(values: readonly (number | undefined)[], count: number): readonly (number | undefined)[] {
  return Array.from({ length: count }, (_, at) => {
    const from = Math.floor((at * values.length) / count);
    const to = Math.max(from + 1, Math.floor(((at + 1) * values.length) / count));
    const known = values.slice(from, to).filter((value) => value !== undefined);
    return known.length === 0 ? undefined : Math.max(...known);
  });
}
