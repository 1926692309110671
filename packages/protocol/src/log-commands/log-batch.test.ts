import { DecodeError, encodeRow } from "@aspenjs/codec";
import { expect, test } from "vitest";
import { commandsOfEntry, decodeLogBatch, encodeLogBatch, isLogBatch } from "./log-batch.ts";
import { encodeLogCommand, logCommandCells } from "./log-command.ts";

const WRITES = [
  {
    session: { sessionId: 3, sequence: 9, acknowledgedThrough: 8 },
    action: { kind: "set", key: "k", value: Uint8Array.of(7) },
  },
  { action: { kind: "delete", key: "a" } },
];

const PARTS = WRITES.map((write) => ({ kind: "cells", bytes: logCommandCells(write) }));
const itemsOf = (...cells) => Buffer.concat(cells.map((bytes) => encodeRow([bytes]).subarray(1)));

test("a batch has golden bytes, and stands for the entries that its writes would have alone", () => {
  const bytes = encodeLogBatch(PARTS, 300);
  expect(Buffer.from(bytes).toString("hex")).toBe("830219012c544c830309088502616b4107f4f646f683046161f4");
  expect(commandsOfEntry(bytes)).toEqual(WRITES.map((write) => encodeLogCommand({ logTimeMs: 300, ...write })));
});

test("the items of a request go into a batch as they are", () => {
  const { items } = decodeLogBatch(encodeLogBatch(PARTS, 0));
  const joined = encodeLogBatch([{ kind: "items", bytes: items }, PARTS[0]], 300);
  expect(joined).toEqual(encodeLogBatch([...PARTS, PARTS[0]], 300));
});

test("an entry with one command is no batch", () => {
  const bytes = encodeLogCommand({ logTimeMs: 300, ...WRITES[0] });
  expect(isLogBatch(bytes)).toBe(false);
  expect(commandsOfEntry(bytes)).toEqual([bytes]);
});

test.each([
  ["another version", [3, 0, itemsOf(PARTS[0].bytes)]],
  ["an item that is no bytes", [2, 0, Uint8Array.of(1)]],
  ["a write that reaches into the next item", [2, 0, itemsOf(PARTS[0].bytes.subarray(0, -1), Uint8Array.of(0xf6))]],
  ["a cell after a write", [2, 0, itemsOf(Uint8Array.of(...PARTS[0].bytes, 0))]],
  ["an action that is no write", [2, 0, itemsOf(logCommandCells({ action: { kind: "openSession" } }))]],
  ["too many writes", [2, 0, itemsOf(...Array.from({ length: 501 }, () => PARTS[1].bytes))]],
])("a batch with %s is rejected", (_name, row) => {
  expect(() => commandsOfEntry(encodeRow(row))).toThrow(DecodeError);
});
