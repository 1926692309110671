import { DecodeError, encodeRow } from "@aspenjs/codec";
import { expect, test } from "vitest";
import { commandsOfEntry, encodeLogBatch, isLogBatch } from "./log-batch.ts";
import { encodeLogCommand, logCommandCells } from "./log-command.ts";

const WRITES = [
  {
    session: { sessionId: 3, sequence: 9, acknowledgedThrough: 8 },
    action: { kind: "set", key: "k", value: Uint8Array.of(7) },
  },
  { action: { kind: "delete", key: "a" } },
];

test("a batch has golden bytes, and holds the bytes that each write would have in an entry of its own", () => {
  const bytes = encodeLogBatch(WRITES.map(logCommandCells), 300);
  expect(Buffer.from(bytes).toString("hex")).toBe("82028251840119012c830309088502616b4107f4f64b840119012cf683046161f4");
  expect(commandsOfEntry(bytes)).toEqual(WRITES.map((write) => encodeLogCommand({ logTimeMs: 300, ...write })));
});

test("an entry with one command is no batch", () => {
  const bytes = encodeLogCommand({ logTimeMs: 300, ...WRITES[0] });
  expect(isLogBatch(bytes)).toBe(false);
  expect(commandsOfEntry(bytes)).toEqual([bytes]);
});

test.each([
  ["another version", [3, []]],
  ["a command that is no bytes", [2, [1]]],
  ["too many commands", [2, Array.from({ length: 501 }, () => new Uint8Array())]],
])("a batch with %s is refused", (_name, row) => {
  expect(() => commandsOfEntry(encodeRow(row))).toThrow(DecodeError);
});
