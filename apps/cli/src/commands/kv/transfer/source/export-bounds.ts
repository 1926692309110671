import { badOutcome, type ImportRecord } from "./import-record.ts";

/**
 * Passes the records on, and adds a bad one for each export that lacks its first or its last line. A file may have
 * several exports in a row, and lines outside of any, which is how people write such a file by hand.
 */
export async function* withWholeExports(
  records: AsyncIterable<ImportRecord>,
): AsyncGenerator<ImportRecord, void, void> {
  let beginLine: number | undefined;
  let last: ImportRecord | undefined;
  const cutOff = () =>
    badOutcome(`the file is incomplete: the export that begins in line ${beginLine} has no end line`);
  for await (const record of records) {
    const { line, outcome } = (last = record);
    if (outcome.kind !== "bound") {
      yield record;
      continue;
    }
    if (outcome.bound === "begin" && beginLine !== undefined) yield { ...record, outcome: cutOff() };
    if (outcome.bound === "end" && beginLine === undefined) {
      yield { ...record, outcome: badOutcome("the file is incomplete: the export that ends here has no begin line") };
    }
    beginLine = outcome.bound === "begin" ? line : undefined;
    yield record;
  }
  if (last !== undefined && beginLine !== undefined) yield { ...last, line: last.lastLine, outcome: cutOff() };
}
