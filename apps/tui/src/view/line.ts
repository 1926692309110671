/**
 * Lines of text with tones. Screens are functions that return lines; nothing else decides what a terminal gets.
 *
 * UV1  Text is escaped when a line is fitted or painted, so that no key, value or log line reaches the terminal as a
 *      command. Escaping text twice changes nothing.
 * UV2  A painted line is at most as wide as it was asked to be.
 */
import { styleText } from "node:util";
import { cutToWidth, printable, printableAscii, textWidth, wrapWords } from "@aspenjs/operator/internal";

/** What the terminal can show. */
export interface Appearance {
  readonly hasColour: boolean;
  readonly isAscii: boolean;
}

export type Tone = "faint" | "strong" | "good" | "warning" | "bad" | "accent";

export interface Span {
  readonly text: string;
  readonly tone?: Tone | undefined;
  /** Shown with foreground and background swapped: the selected row, or the cursor of a text field. */
  readonly isSelected?: boolean;
}

export type Part = string | Span;
export type Line = readonly Part[];

type Format = Parameters<typeof styleText>[0];

const COLOURED: Readonly<Record<Tone, Format>> = {
  faint: "dim",
  strong: "bold",
  good: "green",
  warning: "yellow",
  bad: "red",
  accent: "cyan",
};
/** The styles under `NO_COLOR`, which forbids colours but allows bold and dim text. */
const COLOURLESS: Readonly<Record<Tone, Format | undefined>> = {
  faint: "dim",
  strong: "bold",
  good: undefined,
  warning: "bold",
  bad: "bold",
  accent: undefined,
};

/**
 * How many UTF-16 units one column may take. Text is first cut to this many per column, so that an endless run of
 * combining marks costs no time.
 */
const UNITS_PER_COLUMN_MAX = 8;

export function toned(tone: Tone, text: string): Span {
  return { text, tone };
}

export function spanOf(part: Part): Span {
  return typeof part === "string" ? { text: part } : part;
}

/** Marks a whole line as selected. */
export function selectedLine(line: Line): Line {
  return line.map((part) => ({ ...spanOf(part), isSelected: true }));
}

export function ellipsisOf({ isAscii }: Appearance): string {
  return isAscii ? "~" : "…";
}

/** The width of text as it is shown, escapes included. */
export function shownWidth(text: string, appearance: Appearance): number {
  return textWidth(shownText(text, appearance));
}

/** The text with escapes for what this terminal does not show. */
export function shownText(text: string, { isAscii }: Appearance): string {
  return isAscii ? printableAscii(text) : printable(text);
}

/** Escapes the line, cuts it, and fills it up with spaces to exactly this width. */
export function fitLine(line: Line, width: number, appearance: Appearance): Line {
  const fitted: Span[] = [];
  let room = width;
  for (const part of line) {
    if (room <= 0) break;
    const span = spanOf(part);
    const text = shownText(span.text.slice(0, room * UNITS_PER_COLUMN_MAX), appearance);
    const shown = cutToWidth(text, room, ellipsisOf(appearance));
    fitted.push({ ...span, text: shown });
    room -= textWidth(shown);
    if (shown !== text) break;
  }
  if (room > 0) fitted.push({ text: " ".repeat(room), isSelected: fitted.at(-1)?.isSelected ?? false });
  return fitted;
}

/** The line as text for the terminal (UV1, UV2). */
export function paintLine(line: Line, columns: number, appearance: Appearance): string {
  return fitLine(line, columns, appearance)
    .map((part) => paintSpan(spanOf(part), appearance))
    .join("");
}

function paintSpan({ text, tone, isSelected = false }: Span, { hasColour }: Appearance): string {
  const formats: Format[] = [];
  const format = tone === undefined ? undefined : (hasColour ? COLOURED : COLOURLESS)[tone];
  // Dim text on a swapped background is hard to read.
  if (format !== undefined && !(isSelected && tone === "faint")) formats.push(format);
  if (isSelected) formats.push("inverse");
  let painted = text;
  // `appearance` has already decided about colours, so `styleText` must not check the streams of this process.
  for (const each of formats) painted = styleText(each, painted, { validateStream: false });
  return painted;
}

export interface BesideOptions {
  readonly leftWidth: number;
  readonly rows: number;
  readonly appearance: Appearance;
}

/** The width of the separator that `besideLines` puts between its two blocks. */
export const SEPARATOR_WIDTH = 3;

/** Puts two blocks of lines side by side. */
export function besideLines(
  left: readonly Line[],
  right: readonly Line[],
  { leftWidth, rows, appearance }: BesideOptions,
): readonly Line[] {
  const separator = toned("faint", appearance.isAscii ? " | " : " │ ");
  return Array.from({ length: rows }, (_, row) => [
    ...fitLine(left[row] ?? [], leftWidth, appearance),
    separator,
    ...(right[row] ?? []),
  ]);
}

/** Breaks text into lines at spaces. Longer words are cut when they are shown. */
export function wrapText(text: string, width: number): readonly string[] {
  return wrapWords(text.split(" "), width);
}
