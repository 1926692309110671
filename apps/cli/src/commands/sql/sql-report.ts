import type { SqlCell, SqlParameter, SqlQueryResult } from "@aspenjs/kv";
import { printable, sqlCellJson, sqlRecords } from "@aspenjs/operator/internal";
import { labelJson } from "../../output/entry-output.ts";
import { limits } from "../../limits.ts";
import type { Report } from "../../output/report.ts";
import { formatTable } from "../../output/table.ts";

export function sqlReport(result: SqlQueryResult): Report {
  const { columns, rows } = result;
  return {
    json: { columns, rows: rows.map((row) => row.map(sqlCellJson)), ...labelJson(result) },
    jsonLines: sqlRecords(result),
    table: ({ style, widthMax }) => {
      const headings = columns.map((name, at) => ({
        heading: printable(name),
        align:
          rows.length > 0 && rows.every((row) => isNumber(row[at] ?? null)) ? ("right" as const) : ("left" as const),
      }));
      return formatTable(
        headings,
        rows.map((row) => row.map(cellText)),
        { style, widthMax },
      );
    },
    raw: () => rawBytes(result),
  };
}

/** Converts an argument to a number if it looks like one. */
export function parameterOf(word: string): SqlParameter {
  if (/^-?(?:0|[1-9]\d*)$/.test(word)) {
    const number = Number(word);
    return Number.isSafeInteger(number) ? number : BigInt(word);
  }
  return /^-?\d+\.\d+$/.test(word) ? Number(word) : word;
}

function isNumber(cell: SqlCell): boolean {
  return typeof cell === "number" || typeof cell === "bigint";
}

function cellText(cell: SqlCell): string {
  if (cell === null) return "NULL";
  if (typeof cell === "string") return printable(cell);
  if (!(cell instanceof Uint8Array)) return String(cell);
  const shown = Buffer.from(cell.subarray(0, limits.sqlBlobBytesShown)).toString("hex");
  return cell.byteLength > limits.sqlBlobBytesShown ? `x'${shown}'… ${cell.byteLength} bytes` : `x'${shown}'`;
}

/** A single cell is printed byte for byte. Otherwise tabs separate columns, and a line feed ends each row. */
function rawBytes({ columns, rows }: SqlQueryResult): Uint8Array {
  const [first] = rows;
  if (rows.length === 1 && columns.length === 1 && first !== undefined) return cellBytes(first[0] ?? null);
  const separators = columns.map((_name, at) => Buffer.from(at === columns.length - 1 ? "\n" : "\t"));
  return Buffer.concat(
    rows.flatMap((row) => row.flatMap((cell, at) => [cellBytes(cell), separators[at] ?? new Uint8Array()])),
  );
}

function cellBytes(cell: SqlCell): Uint8Array {
  if (cell instanceof Uint8Array) return cell;
  return Buffer.from(cell === null ? "" : String(cell));
}
