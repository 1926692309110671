/** Measures, cuts and pads printable text by the columns that it takes on a terminal. */
import stringWidth from "string-width";
import { isPlain, printable } from "./printable.ts";

/** The segmenter is created only when a text needs it, because loading its data takes longer than a short command. */
let graphemes: Intl.Segmenter | undefined;

export function textWidth(text: string): number {
  return isPlain(text) ? text.length : stringWidth(text);
}

/** Ends text that is too long with an ellipsis. Does not cut styled text, since that could split an escape sequence. */
export function cutToWidth(text: string, widthMax: number | undefined, ellipsis = "…"): string {
  if (widthMax === undefined || textWidth(text) <= widthMax || text.includes("\u001b")) return text;
  let cut = "";
  let width = ellipsis.length;
  graphemes ??= new Intl.Segmenter();
  for (const { segment } of graphemes.segment(text)) {
    width += textWidth(segment);
    if (width > widthMax) break;
    cut += segment;
  }
  return ellipsis.length <= widthMax ? `${cut}${ellipsis}` : "";
}

export function padToWidth(text: string, width: number, align: "left" | "right" = "left"): string {
  const padding = " ".repeat(Math.max(0, width - textWidth(text)));
  return align === "left" ? text + padding : padding + text;
}

/** Fills lines with words and spaces between them. A word that is too long gets a line of its own. */
export function wrapWords(words: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    const hasRoom = last !== undefined && textWidth(last) + 1 + textWidth(word) <= width;
    lines.push(hasRoom ? `${lines.pop()} ${word}` : word);
  }
  return lines;
}

/** Escapes, cuts and pads any text, so that it takes exactly this many columns. */
export function terminalCell(
  text: string,
  width: number,
  { align = "left", ellipsis = "…" }: { readonly align?: "left" | "right"; readonly ellipsis?: string } = {},
): string {
  // A huge text is cut before it is escaped, since only `width` columns are shown. This also cuts off an endless run of
  // combining marks, which take no columns.
  const shown = printable(text.slice(0, width * UNITS_PER_COLUMN_MAX));
  return padToWidth(cutToWidth(shown, width, ellipsis), width, align);
}

/** The most UTF-16 units allowed for one column: a base character with its combining marks. */
const UNITS_PER_COLUMN_MAX = 8;
