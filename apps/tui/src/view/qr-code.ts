/** QR codes of half blocks: each character shows two modules, one above the other. */
import { encode } from "uqr";
import type { Line } from "./line.ts";

/** The width in modules of the quiet zone, the light border that a scanner needs around a QR code. */
const BORDER = 2;
/** The capacity of the largest QR code, in byte mode. */
const CHARACTERS_MAX = 2_953;
const BLOCKS = [" ", "▄", "▀", "█"];

/** Draws a ticket as a QR code. The ticket is put in upper case, which a QR code stores in about a third fewer bits. */
export function ticketCodeLines(ticket: string): readonly Line[] {
  return codeLines(ticket.toUpperCase());
}

/**
 * Draws the text as a QR code, or returns no lines if it is too long. The lines are in inverse video, so that most
 * terminals show them dark on light.
 */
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
