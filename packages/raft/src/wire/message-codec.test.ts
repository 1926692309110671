import { DecodeError, decodeRow, encodeRow, type Cell } from "@aspenjs/codec";
import type { LogEntry } from "@aspenjs/ports";
import { expect, test } from "vitest";
import type { Message } from "../core/message.ts";
import { decodeMessage, encodeMessage, messageLimits } from "./message-codec.ts";

/** Rows without a promise. */
const rows: readonly (readonly [Message, readonly Cell[]])[] = [
  [{ kind: "heartbeatRequest", term: 3, committed: 4, round: 5 }, [7, 3, 4, 5]],
  [{ kind: "heartbeatResponse", term: 3, round: 5 }, [8, 3, 5]],
  [
    {
      kind: "appendRequest",
      term: 3,
      sequence: 6,
      previous: { term: 1, index: 2 },
      entries: [],
      committed: 4,
      round: 5,
    },
    [5, 3, 6, [1, 2], 4, 5, []],
  ],
  [
    { kind: "appendResponse", term: 3, sequence: 6, round: 5, outcome: { kind: "matched", index: 7 } },
    [6, 3, 6, 5, [0, 7]],
  ],
];

test.each(rows)("without a promise a message has no further cell: $kind", (message, row) => {
  expect(encodeMessage(message)).toEqual(encodeRow(row));
  expect(decodeMessage(encodeRow(row))).toEqual(message);
});

test("the request for a promise has no further cell, and an answer without a promise is understood", () => {
  const request: Message = { kind: "heartbeatRequest", term: 3, committed: 4, round: 5, isPromiseWanted: true };
  const row = decodeRow(encodeMessage(request), 100);
  expect([row.integer("kind"), row.integer("term"), row.integer("committed")]).toEqual([7, 3, 4]);
  const round = row.integer("round");
  row.end();
  expect(decodeMessage(encodeRow([8, 3, round]))).toMatchObject({ kind: "heartbeatResponse", term: 3, round: 5 });
});

test("requests for promises and promises are read as they were written", () => {
  const messages: readonly Message[] = [
    { kind: "heartbeatRequest", term: 3, committed: 4, round: 5, isPromiseWanted: true },
    { kind: "heartbeatResponse", term: 3, round: 5, isPromiseWanted: true, promisedMs: 740 },
    {
      kind: "appendRequest",
      term: 3,
      sequence: 6,
      previous: { term: 1, index: 2 },
      entries: [],
      committed: 4,
      round: 5,
      isPromiseWanted: true,
    },
    {
      kind: "appendResponse",
      term: 3,
      sequence: 6,
      outcome: { kind: "matched", index: 7 },
      round: 5,
      isPromiseWanted: true,
      promisedMs: 740,
    },
  ];
  expect(messages.map((message) => decodeMessage(encodeMessage(message)))).toEqual(messages);
});

test.each([
  ["appendRequest", (cell: number) => [5, 3, 6, [1, 2], 4, cell, []]],
  ["appendResponse", (cell: number) => [6, 3, 6, cell, [0, 7]]],
  ["heartbeatRequest", (cell: number) => [7, 3, 4, cell]],
  ["heartbeatResponse", (cell: number) => [8, 3, cell]],
])("a round that the core would refuse does not decode: %s", (kind, rowWith) => {
  const highest = decodeMessage(encodeRow(rowWith(2 ** 51 - 1)));
  expect(highest).toMatchObject({ kind, round: 2 ** 50 - 1, isPromiseWanted: true });
  expect(() => decodeMessage(encodeRow(rowWith(2 ** 51)))).toThrow(DecodeError);
});

test("the append of the most entries has no more cells than a row may have", () => {
  const command = new Uint8Array(1);
  const entries = Array.from({ length: messageLimits.entriesMax }, (_, position): LogEntry => {
    return { term: 1, index: position + 1, payload: { kind: "command", command } };
  });
  const previous = { term: 0, index: 0 };
  const message: Message = { kind: "appendRequest", term: 1, sequence: 1, previous, entries, committed: 0, round: 1 };
  expect(decodeMessage(encodeMessage(message))).toEqual(message);
});
