/** Measures, cuts and pads printable text by the columns that it takes on a terminal. */
import stringWidth from "string-width";
import { isPlain, printable } from "./printable.ts";

/** Made for the first text that needs it: loading its data takes longer than a short command. */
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

/** Any text in a cell of exactly this width: escaped, cut and padded. */
export function terminalCell(
  text: string,
  width: number,
  { align = "left", ellipsis = "…" }: { readonly align?: "left" | "right"; readonly ellipsis?: string } = {},
): string {
  // Each character takes a column, or is a mark on one that does. Marks without end are cut here.
  const shown = printable(text.slice(0, width * UNITS_PER_COLUMN_MAX));
  return padToWidth(cutToWidth(shown, width, ellipsis), width, align);
}

/** UTF-16 units of a base character with its marks. */
const UNITS_PER_COLUMN_MAX = 8;
