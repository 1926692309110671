import type { ChangePage } from "@aspenjs/api";
import { expect, test } from "vitest";
import { SharedHistory } from "./shared-history.ts";

test("a long page is read once for all who need a part of it, until it is old or the state has gone back", () => {
  const reads: number[] = [];
  const pageFrom = (first: number, last: number): ChangePage => ({
    kind: "changes",
    revisions: Array.from({ length: last - first + 1 }, (_, position) => ({ revision: first + position, changes: [] })),
  });
  const changesFrom = (revision: number): ChangePage => {
    reads.push(revision);
    return pageFrom(revision, revision + 99);
  };
  let nowMs = 0;
  const history = new SharedHistory({ changesFrom }, { nowMs: () => nowMs });
  history.changesFrom(11, 1);
  history.prune(110);
  expect([history.changesFrom(50, 1), history.changesFrom(110, 1)]).toEqual([pageFrom(50, 110), pageFrom(110, 110)]);
  history.changesFrom(111, 1);
  history.prune(209);
  history.changesFrom(112, 1);
  nowMs = 2_000;
  history.prune(1_000);
  history.changesFrom(12, 1);
  expect(reads).toEqual([11, 111, 112, 12]);
});
