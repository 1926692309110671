/** Returns the text of an export that has these lines, each of which ends with a line feed. */
export function exportText(lines = ""): string {
  return `{"aspenExport":"begin","format":2}\n${lines}{"aspenExport":"end"}\n`;
}
