import { firstWhere } from "@aspenjs/runtime/internal";
import { compareBytes } from "../../rows/byte-order.ts";
import type { RowChange } from "./block.ts";

/** Merges sorted rows. Among rows with the same key, the one of the first source wins. */
export function* mergeRows(
  sources: readonly Iterator<RowChange, void>[],
  isDescending = false,
): Generator<RowChange, void> {
  const direction = isDescending ? -1 : 1;
  const cursors = sources.map((source) => ({ source, row: source.next().value }));
  for (;;) {
    let next: RowChange | undefined;
    for (const { row } of cursors) {
      if (row !== undefined && (next === undefined || direction * compareBytes(row.key, next.key) < 0)) next = row;
    }
    if (next === undefined) return;
    yield next;
    for (const cursor of cursors) {
      const { row, source } = cursor;
      if (row === next || (row !== undefined && compareBytes(row.key, next.key) === 0)) {
        cursor.row = source.next().value;
      }
    }
  }
}

/** Merges sorted rows as `mergeRows` does, from sources that deliver them in batches. No batch may be empty. */
export async function* mergePieces(
  sources: readonly (AsyncIterator<RowChange[], void> | Iterator<RowChange[], void>)[],
): AsyncGenerator<Iterable<RowChange>, void> {
  const cursors = sources.map((source) => ({ source, rows: [] as RowChange[], start: 0 }));
  for (;;) {
    let until: Uint8Array | undefined;
    for (const cursor of cursors) {
      if (cursor.start === cursor.rows.length) {
        cursor.rows = (await cursor.source.next()).value ?? [];
        cursor.start = 0;
      }
      const last = cursor.rows.at(-1)?.key;
      if (last !== undefined && (until === undefined || compareBytes(last, until) < 0)) until = last;
    }
    if (until === undefined) return;
    // Every source has delivered all of its rows up to this key, so those rows can be merged now.
    const end = until;
    yield mergeRows(
      cursors.map((cursor) => {
        const { rows, start } = cursor;
        cursor.start = firstWhere(rows, ({ key }) => compareBytes(key, end) > 0);
        return rows.slice(start, cursor.start).values();
      }),
    );
  }
}
