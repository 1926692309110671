import { encodeRow } from "@aspenjs/codec";
import { logEntryToRow } from "@aspenjs/codec/internal";
import type { LogEntry } from "@aspenjs/ports";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AppendRequest } from "../core/message.ts";
import { decodeMessage, encodeMessage, encodeMessagePieces } from "./message-codec.ts";

const payload: fc.Arbitrary<LogEntry["payload"]> = fc.oneof(
  {
    weight: 20,
    arbitrary: fc.uint8Array({ maxLength: 300 }).map((command) => ({ kind: "command", command }) as const),
  },
  fc.constant({ kind: "blank" } as const),
  fc.constant({ kind: "command", command: new Uint8Array(5_000) } as const),
);
const anyAppend = fc
  .tuple(fc.array(payload, { maxLength: 40 }), fc.nat(2 ** 40), fc.nat(2 ** 33), fc.nat(), fc.boolean())
  .map(([payloads, index, term, round, isPromiseWanted]): AppendRequest => {
    const entries = payloads.map((entry, position) => ({ term, index: index + 1 + position, payload: entry }));
    const append = { kind: "appendRequest", term, sequence: 7, previous: { term, index }, entries } as const;
    return { ...append, committed: index, round, ...(isPromiseWanted ? { isPromiseWanted } : {}) };
  });

test("an append has the bytes of its row, and is read as it was written", async () => {
  await fc.assert(
    fc.property(anyAppend, (append) => {
      const { term, previous, entries, committed, round, isPromiseWanted } = append;
      const roundCell = isPromiseWanted === true ? 2 ** 50 + round : round;
      const row = [5, term, 7, [previous.term, previous.index], committed, roundCell, entries.map(logEntryToRow)];
      const bytes = encodeMessage(append);
      expect(Buffer.compare(bytes, encodeRow(row))).toBe(0);
      expect(Buffer.compare(Buffer.concat(encodeMessagePieces(append)), bytes)).toBe(0);
      expect(decodeMessage(bytes)).toEqual(append);
    }),
  );
});

test("the messages to several followers share only the bytes of their entries", () => {
  const entries: readonly LogEntry[] = [
    { term: 2, index: 5, payload: { kind: "command", command: new Uint8Array(9) } },
  ];
  const toFollower = (sequence: number): AppendRequest => {
    return {
      kind: "appendRequest",
      term: 2,
      sequence,
      previous: { term: 1, index: 4 },
      entries,
      committed: 3,
      round: 1,
    };
  };
  const messages = [toFollower(8), toFollower(9)];
  expect(messages.map(encodeMessage).map((bytes) => decodeMessage(bytes))).toEqual(messages);
});
