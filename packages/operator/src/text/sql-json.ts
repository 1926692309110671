import type { SqlCell, SqlTable } from "@aspenjs/kv";

type JsonCell = string | number | null | { readonly base64: string };

/** Converts a SQL result into one JSON object for each row. Repeated column names, as in a join, are numbered. */
export function sqlRecords({ columns, rows }: SqlTable): Record<string, JsonCell>[] {
  const names = new Set<string>();
  for (const column of columns) {
    let name = column;
    for (let number = 1; names.has(name); number += 1) name = `${column}:${number}`;
    names.add(name);
  }
  return rows.map((row) => Object.fromEntries(Array.from(names, (name, at) => [name, sqlCellJson(row[at] ?? null)])));
}

/** Integers beyond 2^53 and infinities are text, because JSON numbers cannot represent them. Bytes are base64. */
export function sqlCellJson(cell: SqlCell): JsonCell {
  if (cell instanceof Uint8Array) return { base64: Buffer.from(cell).toString("base64") };
  return typeof cell === "bigint" || (typeof cell === "number" && !Number.isFinite(cell)) ? String(cell) : cell;
}
