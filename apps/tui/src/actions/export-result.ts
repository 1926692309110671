/** Writes the result of a query to a file. */
import type { SqlCell, SqlTable } from "@aspenjs/kv";
import { formatCount, sqlRecords, UsageError } from "@aspenjs/operator/internal";
import type { Dialog } from "../state/dialog.ts";

const FORMULA_NOTE = ["Text that a spreadsheet would run as a formula gets a ' before it.", "JSON keeps it as it is."];

export function exportDialog(table: SqlTable): Dialog {
  return {
    title: "Export the result",
    fields: [{ name: "path", label: "File", initial: "result.csv", hint: "ends with .csv, .json or .jsonl" }],
    review: ({ path = "" }) => {
      fileText(table, path);
      const hasFormulas = path.endsWith(".csv") && [table.columns, ...table.rows].flat().some(looksLikeFormula);
      const lines = [`Writes ${formatCount(table.rows.length)} rows to the new file ${path}`];
      return { lines: hasFormulas ? [...lines, ...FORMULA_NOTE] : lines };
    },
    act: async ({ path = "" }, { host }) => {
      return { kind: "done", text: `written to ${await host.createFile(path, fileText(table, path))}` };
    },
  };
}

/**
 * Formats a query result as CSV, JSON or JSON Lines, by the extension of `path`.
 * @throws UsageError for any other extension
 */
export function fileText({ columns, rows }: SqlTable, path: string): string {
  const records = (): readonly string[] => sqlRecords({ columns, rows }).map((record) => JSON.stringify(record));
  const format = /\.(csv|json|jsonl)$/.exec(path)?.[1];
  switch (format) {
    case "csv":
      return [columns, ...rows].map((row) => `${row.map(csvCell).join(",")}\r\n`).join("");
    case "json":
      return `[\n${records().join(",\n")}\n]\n`;
    case "jsonl":
      return records()
        .map((record) => `${record}\n`)
        .join("");
    default:
      throw new UsageError("the name of the file must end with .csv, .json or .jsonl");
  }
}

/**
 * Quotes a cell as in RFC 4180, and also for a semicolon or tab, because spreadsheets split at those in some locales.
 */
function csvCell(cell: SqlCell): string {
  const text = `${looksLikeFormula(cell) ? "'" : ""}${csvText(cell)}`;
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/**
 * Whether a spreadsheet would run the cell as a formula, which quoting does not prevent. A negative number is harmless.
 */
function looksLikeFormula(cell: SqlCell): boolean {
  const text = csvText(cell);
  return /^([\t\r\n]|\s*[=+\-@＝＋－＠])/.test(text) && !/^-\d+(\.\d+)?(e[+-]?\d+)?$/i.test(text);
}

function csvText(cell: SqlCell): string {
  if (cell === null) return "";
  return cell instanceof Uint8Array ? Buffer.from(cell).toString("base64") : String(cell);
}
