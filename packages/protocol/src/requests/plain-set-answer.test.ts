import { encodeRow } from "@aspenjs/codec";
import type { CommandResult } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { commandResultRow } from "../command-results/command-result.ts";
import { decodeClientAnswer, encodeClientAnswer } from "./client-answer.ts";

const previous = { key: "k", value: new Uint8Array([1]), createRevision: 1, modRevision: 2, version: 2 };

test.each([0, 23, 24, 246, 2 ** 33, Number.MAX_SAFE_INTEGER])(
  "the response to a set at revision %s has the bytes of its row, with and without the previous entry",
  (revision) => {
    const results: readonly CommandResult[] = [
      { kind: "written", result: { kind: "set", revision } },
      { kind: "written", result: { kind: "set", revision, previous } },
    ];
    for (const result of results) {
      const bytes = encodeClientAnswer("write", result);
      expect(bytes).toEqual(encodeRow([1, 1, commandResultRow(result)]));
      expect(decodeClientAnswer("write", bytes)).toStrictEqual(result);
    }
  },
);
