import { DecodeError, encodeRow, type Cell } from "@aspenjs/codec";
import type { KeyChange } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { decodeChunk, encodeChunk } from "./change-chunk.ts";
import { changesByteLength, encodeChanges } from "./change-row.ts";
import { ChangeSegment } from "./change-segment.ts";

function changesAt(revision: number): readonly KeyChange[] {
  const value = new Uint8Array(3).fill(revision);
  return [{ kind: "put", entry: { key: "k", value, createRevision: 1, modRevision: revision, version: revision } }];
}

const savedAt = (revision: number) => {
  return { revision, logTimeMs: revision * 10, content: encodeChanges(changesAt(revision)) };
};

test("a chunk holds the rows of a part of a segment, which it does not share", () => {
  const segment = new ChangeSegment(7, new Uint8Array(1_000));
  for (const revision of [7, 8, 9]) {
    const changes = changesAt(revision);
    segment.add(revision * 10, changes, changesByteLength(changes));
  }
  const part = segment.partFrom(8);
  segment.addRow(savedAt(10));
  const chunk = encodeChunk(part);
  expect(chunk.content.buffer).not.toBe(part.cells.buffer);
  expect(decodeChunk(chunk)).toEqual([8, 9].map(savedAt));
});

test.each<readonly [string, Cell]>([
  ["no revision", []],
  ["no changes", [[1]]],
  ["cells behind a revision", [[1, new Uint8Array(), 2]]],
])("%s is refused", (_name, row) => {
  const content = encodeRow(row as Cell[]);
  expect(() => decodeChunk({ lastRevision: 9, content })).toThrow(DecodeError);
});
