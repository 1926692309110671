import { readFileSync } from "node:fs";
import { AssertionFailure } from "@aspenjs/runtime";
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { expect, test } from "vitest";
import { exchangeTable } from "./exchange.ts";
import { COUNT, message } from "./field.ts";
import { operationOf, REQUEST_KINDS, type RequestKind } from "./operation-table.ts";

const FIRST = { request: message("count"), answer: COUNT, tag: 0 } as const;

test.each(["count", "", "constructor", "__proto__"])("the kind %j has no definition", (kind) => {
  expect(() => operationOf(kind as RequestKind)).toThrow(AssertionFailure);
});

test("a table rejects a kind or a tag that is taken, and a gap", () => {
  const other = { ...FIRST, request: message("other") };
  expect(exchangeTable([{ ...other, tag: 1 } as const, FIRST]).kinds).toEqual(["count", "other"]);
  expect(() => exchangeTable([FIRST, { ...FIRST, tag: 1 } as const])).toThrow("one definition");
  expect(() => exchangeTable([FIRST, other])).toThrow("the next free one is 1");
  expect(() => exchangeTable([FIRST, { ...other, tag: 2 } as const])).toThrow("the next free one is 1");
});

test("a retired tag is not free, and its sender is told what to do", () => {
  const retired = { tags: [1], advice: "upgrade" };
  const other = { ...FIRST, request: message("other"), tag: 2 } as const;
  const { readKind } = exchangeTable([FIRST, other], retired);
  const kindOf = (tag: number) => readKind(decodeRow(encodeRow([tag]), 10));
  expect([kindOf(0), kindOf(2)]).toEqual(["count", "other"]);
  expect(() => kindOf(1)).toThrow("upgrade");
  expect(() => exchangeTable([FIRST, { ...other, tag: 1 } as const], retired)).toThrow("the next free one is 2");
});

test("each operation needs the access that SPEC.md gives for it", () => {
  const spec = readFileSync(new URL("../../SPEC.md", import.meta.url), "utf8");
  for (const kind of REQUEST_KINDS.filter((name) => name !== "hello")) {
    const { tag, access } = operationOf(kind);
    const row = spec.match(new RegExp(`^\\| +${tag} \\| ${kind} .*\\| (read|write|admin) +\\|$`, "m"));
    expect(row?.[1], kind).toBe(access);
  }
});
