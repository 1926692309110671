import { Buffer } from "node:buffer";
import { DecodeError, encodeRow } from "@aspenjs/codec";
import type { CommandResult } from "@aspenjs/kv";
import { commandResultRow } from "@aspenjs/protocol/internal";
import { describe, expect, test } from "vitest";
import {
  commandResultOf,
  decodeSession,
  encodeSession,
  encodeSessionResult,
  keepResult,
  resultByteLength,
  storedResult,
  type SavedSession,
} from "./session-row.ts";

const resultAt = (sequence: number): CommandResult => ({
  kind: "written",
  result: { kind: "delete", revision: sequence * 40, deletedCount: 0, previous: [] },
});

function sessionWith(resultCount: number): SavedSession {
  const results = Array.from({ length: resultCount }, (_, i) =>
    encodeSessionResult(i + 1, i * 70_000, resultAt(i + 1)),
  );
  return { sessionId: 300, lastUsedMs: 1_700_000_000_000, acknowledgedThrough: 0, results };
}

describe("a stored session", () => {
  test.each([0, 1, 23, 24, 255, 256, 1_024])("with %i results is a canonical row that reads back", (count) => {
    const session = sessionWith(count);
    const rows = session.results.map(({ sequence, digest }) => [
      sequence,
      digest,
      commandResultRow(resultAt(sequence)),
    ]);
    const canonical = encodeRow([session.sessionId, session.lastUsedMs, session.acknowledgedThrough, rows]);
    expect(Buffer.compare(encodeSession(session), canonical)).toBe(0);
    expect(decodeSession(encodeSession(session))).toStrictEqual(session);
    for (const result of session.results) expect(commandResultOf(result)).toStrictEqual(resultAt(result.sequence));
  });

  test.each([1, 24, 65_536, 2 ** 40])(
    "the result of a plain set at revision %i has the row that every result has",
    (revision) => {
      const result = { kind: "written", result: { kind: "set", revision } } as const;
      const kept = keepResult(revision, revision * 2, result);
      expect(commandResultOf(kept)).toStrictEqual(result);
      expect(storedResult(kept)).toStrictEqual(encodeSessionResult(revision, revision * 2, result));
      expect(resultByteLength(kept)).toBe(storedResult(kept).row.byteLength);
    },
  );

  test.each([
    ["results beyond the window", [1, 1, 0, Array.from({ length: 1_025 }, (_, i) => [i + 1, 0, [2]])]],
    ["results in another order", [1, 1, 0, [2, 1].map((sequence) => [sequence, 0, [2]])]],
    ["two results of one number", [1, 1, 0, [1, 1].map((sequence) => [sequence, 0, [2]])]],
    ["a result that was acknowledged", [1, 1, 5, [[5, 0, [2]]]]],
    ["a result far ahead", [1, 1, 5, [[1_030, 0, [2]]]]],
    ["session id 0", [0, 1, 0, []]],
    ["an unknown result", [1, 1, 0, [[1, 0, [9]]]]],
    ["a cell too many", [1, 1, 0, [], 0]],
  ])("with %s is refused", (_name, row) => {
    expect(() => decodeSession(encodeRow(row))).toThrow(DecodeError);
  });
});
