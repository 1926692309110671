/** The rows of conditions: what a compare-and-swap expects, and the compares of a transaction. */
import type { RowReader } from "@aspenjs/codec";
import type { Compare, Expected, NumberCompare, RangeCompare } from "@aspenjs/kv";
import { COMPARE_OPERATORS, type ByTag } from "@aspenjs/kv/internal";
import { keyRangeRow, readKeyRange } from "../fields/key-range.ts";
import { enumCell, integerCell, keyCell, readEnum, readKey, readValue, valueCell } from "../fields/scalars.ts";
import { emptyVariant, kindOf, variantCodec, type Variant } from "../fields/variant-codec.ts";

export const expectedCodec = variantCodec<ByTag<Expected, "kind">>(kindOf, {
  absent: emptyVariant(0, { kind: "absent" }),
  value: {
    code: 1,
    row: (code, { value }) => [code, valueCell(value)],
    read: (row) => ({ kind: "value", value: readValue(row) }),
  },
  modRevision: {
    code: 2,
    row: (code, { modRevision }) => [code, integerCell("the revision of an entry", modRevision, 1)],
    read: (row) => ({ kind: "modRevision", modRevision: row.integer("modRevision", 1) }),
  },
});

export const compareCodec = variantCodec<ByTag<Compare | RangeCompare, "target">>(({ target }) => target, {
  value: {
    code: 0,
    row: (code, { key, operator, value }) => [code, keyCell(key), operatorCell(operator), valueCell(value)],
    read: (row) => ({ key: readKey(row), target: "value", operator: readOperator(row), value: readValue(row) }),
  },
  version: numberCompare(1, "version"),
  createRevision: numberCompare(2, "createRevision"),
  modRevision: numberCompare(3, "modRevision"),
  lease: numberCompare(4, "lease"),
  count: rangeCompare(5, "count"),
  newestModRevision: rangeCompare(6, "newestModRevision"),
});

function rangeCompare(code: number, target: RangeCompare["target"]): Variant<RangeCompare> {
  return {
    code,
    row: (_code, { range, operator, number }) => [
      code,
      keyRangeRow(range),
      operatorCell(operator),
      integerCell(target, number),
    ],
    read: (row) => ({
      range: readKeyRange(row.row("range")),
      target,
      operator: readOperator(row),
      number: row.integer("number"),
    }),
  };
}

function numberCompare(code: number, target: NumberCompare["target"]): Variant<NumberCompare> {
  return {
    code,
    row: (_code, { key, operator, number }) => [
      code,
      keyCell(key),
      operatorCell(operator),
      integerCell(target, number),
    ],
    read: (row) => ({ key: readKey(row), target, operator: readOperator(row), number: row.integer("number") }),
  };
}

function operatorCell(operator: Compare["operator"]): number {
  return enumCell(COMPARE_OPERATORS, operator);
}

function readOperator(row: RowReader): Compare["operator"] {
  return readEnum(row, "operator", COMPARE_OPERATORS);
}
