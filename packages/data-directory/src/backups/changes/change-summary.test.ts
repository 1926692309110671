import { expect, test } from "vitest";
import type { StoredChanges } from "./change-names.ts";
import { branchEndsOf, gapsOf } from "./change-summary.ts";

const at = (revision: number, hash = "a") => ({ revision, hash });

function file(from: number, to: number, hash = "a"): StoredChanges {
  const named = { seriesId: "1", backupNumber: 1, from: at(from), to: at(to, hash), momentMs: to };
  return { ...named, name: `${from}-${to}${hash}`, byteLength: 1 };
}

test("a branch ends where no file continues it, and files with the same end are one branch", () => {
  const files = [file(0, 2), file(2, 3), file(2, 5), file(2, 5), file(5, 9), file(5, 7, "b"), file(10, 11)];
  expect(branchEndsOf(files, at(2)).map(({ name }) => name)).toEqual(["5-9a", "5-7b", "2-3a"]);
  expect(branchEndsOf(files, at(9))).toEqual([]);
});

test("a gap is what no file covers", () => {
  const files = [file(2, 3), file(2, 5), file(5, 9), file(12, 13), file(13, 14)];
  const gaps = (root?: number) =>
    gapsOf(files, root === undefined ? root : at(root)).map(({ afterMs, next }) => [afterMs, next.name]);
  expect(gaps()).toEqual([[9, "12-13a"]]);
  expect(gaps(12)).toEqual([[9, "12-13a"]]);
  expect(gaps(1)).toEqual([
    [undefined, "2-3a"],
    [9, "12-13a"],
  ]);
});
