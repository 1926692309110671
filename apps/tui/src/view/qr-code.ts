/** QR codes of half blocks: each character shows two modules, one above the other. */
import { encode } from "uqr";
import type { Line } from "./line.ts";

/** Modules of the quiet zone. Readers need a lighter border. */
const BORDER = 2;
/** The capacity of the largest QR code, in byte mode. */
const CHARACTERS_MAX = 2_953;
const BLOCKS = [" ", "▄", "▀", "█"];

/**
 * A ticket in upper case, for which a QR code needs a third less. Dark on light on most terminals, because foreground and
 * background are swapped.
 */
export function ticketCodeLines(ticket: string): readonly Line[] {
  return codeLines(ticket.toUpperCase());
}

/** @returns no lines for a text that is too long */
export function codeLines(text: string): readonly Line[] {
  if (text.length > CHARACTERS_MAX) return [];
  const { data } = encode(text, { ecc: "L", border: BORDER });
  const lines: Line[] = [];
  for (let row = 0; row < data.length; row += 2) {
    const upper = data[row] ?? [];
    const lower = data[row + 1] ?? [];
    const blocks = upper.map((isDark, column) => BLOCKS[(isDark ? 2 : 0) + (lower[column] === true ? 1 : 0)] ?? " ");
    lines.push([{ text: blocks.join(""), isSelected: true }]);
  }
  return lines;
}
