import { styleText } from "node:util";
import { unreachable } from "@aspenjs/runtime/internal";
import { printableTable, safeJson } from "@aspenjs/operator/internal";
import type { Host, OutputStream } from "../terminal/host.ts";

export const OUTPUT_FORMATS = ["table", "json", "jsonl", "raw"] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

export type JsonValue =
  | string
  | number
  | boolean
  | null
  | readonly JsonValue[]
  | { readonly [name: string]: JsonValue | undefined };

/** The result of a command in every output format. IDs are the same decimal text in all of them. */
export interface Report {
  readonly json: JsonValue;
  /** The lines of the `jsonl` format. If they are not given, that format prints `json` on one line. */
  readonly jsonLines?: readonly JsonValue[];
  readonly table: (view: TableView) => string;
  /** Returns the output of the `raw` format: the bare value, byte for byte. */
  readonly raw: () => string | Uint8Array;
}

export interface TableView {
  readonly style: Style;
  /** The width at which lines are cut, or `undefined` if the output is not a terminal and nothing is cut. */
  readonly widthMax: number | undefined;
}

/** Functions that colour text by its meaning. If colours are off, they return their text unchanged. */
export interface Style {
  heading(text: string): string;
  faint(text: string): string;
  good(text: string): string;
  warning(text: string): string;
  bad(text: string): string;
}

type Format = Parameters<typeof styleText>[0];

export const PLAIN_STYLE: Style = createStyle(false);

export function tableView({ terminal }: Host): TableView {
  return viewOf(terminal.output);
}

function viewOf(output: OutputStream): TableView {
  return { style: createStyle(output.hasColor), widthMax: output.isTty ? output.columns : undefined };
}

export async function printReport(output: OutputStream, format: OutputFormat, report: Report): Promise<void> {
  switch (format) {
    case "table":
      return output.write(withLineEnd(printableTable(report.table(viewOf(output)))));
    case "json":
      return output.write(`${safeJson(report.json, 2)}\n`);
    case "jsonl":
      return output.write((report.jsonLines ?? [report.json]).map((line) => `${safeJson(line)}\n`).join(""));
    case "raw":
      return output.write(report.raw());
    default:
      return unreachable(format);
  }
}

/**
 * Creates the colour functions. `hasColor` has already been decided, so `styleText` is told not to check the stream.
 */
function createStyle(hasColor: boolean): Style {
  const paint = (format: Format) => (text: string) =>
    hasColor ? styleText(format, text, { validateStream: false }) : text;
  return {
    heading: paint("bold"),
    faint: paint("dim"),
    good: paint("green"),
    warning: paint("yellow"),
    bad: paint("red"),
  };
}

function withLineEnd(text: string): string {
  return text === "" || text.endsWith("\n") ? text : `${text}\n`;
}
