/** The table of `operation-costs.md`, and its comparison with new counts. */
import { renderTable } from "../../../../bench/src/harness/table.ts";

export const COSTS = ["entries", "syncs", "messages", "sends", "promises", "bytes"] as const;
export type Costs = Readonly<Record<(typeof COSTS)[number], number>>;

export interface CostRow {
  readonly operation: string;
  readonly callers: number;
  /** The total cost of one round, in which each caller makes one operation. */
  readonly costs: Costs;
}

const TITLES: Readonly<Record<keyof Costs, string>> = {
  entries: "log entries",
  syncs: "syncs",
  messages: "thread messages",
  sends: "node messages",
  promises: "promises",
  bytes: "bytes written",
};
const TABLE = /^\|.*(\n\|.*)*/m;
/**
 * The factor by which the written bytes may exceed the table, because random ids and times vary in encoded length. All
 * other counts are exact.
 */
const BYTES_GROWTH_MAX = 1.02;
/** A count below this share of its recorded value is reported too, because it could later grow back unnoticed. */
const SHARE_MIN = 0.9;

export function readCosts(page: string): CostRow[] {
  const lines = TABLE.exec(page)?.[0].split("\n").slice(2) ?? [];
  return lines.map((line) => {
    const [operation = "", ...cells] = line.split("|").slice(1, -1);
    const [callers = Number.NaN, ...figures] = cells.map((cell) => Number(cell.replaceAll(",", "")));
    const costs = Object.fromEntries(COSTS.map((name, column) => [name, figures[column]])) as Costs;
    return { operation: operation.trim(), callers, costs };
  });
}

/** @returns the page with these rows in its table */
export function withCosts(page: string, rows: readonly CostRow[]): string {
  const head = ["operation", "callers", ...COSTS.map((name) => TITLES[name])];
  const cells = rows.map(({ operation, callers, costs }) => [operation, callers, ...COSTS.map((name) => costs[name])]);
  return page.replace(TABLE, renderTable(head, cells));
}

/** Describes each count that exceeds the recorded table, or has fallen well below it. */
export function costProblems(counted: readonly CostRow[], recorded: readonly CostRow[]): string[] {
  return counted.flatMap(({ operation, callers, costs }) => {
    const row = `${operation}, ${callers} at a time`;
    const known = recorded.find((other) => other.operation === operation && other.callers === callers)?.costs;
    if (known === undefined) return [`${row}: the table lacks this row. Run "pnpm tool costs"`];
    return COSTS.flatMap((name) => {
      const before = known[name];
      const now = costs[name];
      const change = `${row}: ${TITLES[name]} went from ${before} to ${now}`;
      if (now < before * SHARE_MIN) return [`${change}. Run "pnpm tool costs" to keep this gain`];
      if (now <= before * (name === "bytes" ? BYTES_GROWTH_MAX : 1)) return [];
      return [`${change}. Remove the new cost, or run "pnpm tool costs" and give the reason in the commit`];
    });
  });
}
