import { expect, test } from "vitest";
import { backupName, backupOfName } from "./destination-files.ts";
import { historyOf, heartbeatsAround, replacedBy, restorableSeries } from "./lineage.ts";
import { predecessorIdsOf, successorsOf } from "./succession.ts";

/** "a" is a series, and "a3" is its backup 3. */
const idOf = (letter: string) => letter.repeat(16);
const nameOf = (short: string) => (short.length === 1 ? idOf(short) : backupName(idOf(short[0]), Number(short[1]), 0));
const holding = (name: string, isConfigured = true) => ({ accepted: [name], retired: [], isConfigured });
const OWN = holding("own");

/** @param secrets the name and status of each secret file. The first format of a series has none. */
function series(
  letter,
  numbers,
  { origin, replaces = "", secrets = ["own configured"], heartbeats = [] as string[] } = {},
) {
  const id = idOf(letter);
  const files = secrets.map((file) => ({ seriesId: id, secretName: file.split(" ")[0], status: file.split(" ")[1] }));
  return {
    id,
    record: {
      secretName: files[0]?.secretName ?? "own",
      origin: origin && nameOf(origin),
      replaces: replaces.split(" ").filter(Boolean).map(nameOf),
    },
    backups: numbers.map((number) => backupOfName(nameOf(letter + number))),
    heartbeats: heartbeats.map((state) => ({ name: `${letter} ${state}`, state })),
    secrets: files,
    unreadable: [],
  };
}

/** Returns the series of a cluster that restores a backup among these series. */
function restored(letter, numbers, all, origin, { own = OWN, ...options } = {}) {
  const made = series(letter, numbers, { origin, ...options });
  return { ...made, record: { ...made.record, replaces: replacedBy(all, own, nameOf(origin)) } };
}

const lettersOf = (list) => list.map(({ id }) => id[0]).join("");
const A = series("a", [3, 2]);
const B = restored("b", [4], [A], "a3");
const UNUSED_B = { ...B, backups: [] };
const OTHER = { secrets: ["other configured"], own: holding("other") };
const EMPTY = series("e", [1], { replaces: "a3" });
const COPY = series("c", [1], { origin: "a2" });

test.each([
  ["a restore", [B], "b"],
  ["a restore without a backup of its own", [UNUSED_B], "b"],
  ["a restore that has rotated its secret", [{ ...B, secrets: series("b", [], OTHER).secrets }], "b"],
  ["a restore of a restore, whose files are gone", [restored("c", [5], [B], "b4")], "c"],
  ["a restore in the first format of a series", [series("b", [4], { origin: "a3", replaces: "a3", secrets: [] })], "b"],
  ["a restore of a copied volume", [COPY, restored("d", [], [A, COPY], "c1")], "d"],
  ["an empty start", [EMPTY], ""],
  ["a restore of an empty start", [EMPTY, restored("f", [2], [A, EMPTY], "e1")], ""],
  ["a copied volume", [COPY], ""],
  ["a copied volume with another secret", [series("c", [1], { ...OTHER, origin: "a3", replaces: "a3" })], ""],
  ["a restore with another secret", [restored("b", [4], [A], "a3", OTHER)], ""],
  [
    "a restore without a secret, before the upgrade",
    [{ ...series("b", [4], { replaces: "a", secrets: ["x generated"] }) }],
    "",
  ],
])("KBS2: the successors of a cluster after %s", (_name, others, expected) => {
  expect(lettersOf(successorsOf([A, ...others], A, OWN))).toBe(expected);
});

test("a restore with another secret passes nothing on to its own successors", () => {
  const staging = restored("c", [1], [A, B], "b4", OTHER);
  const again = restored("d", [2], [A, B, staging], "c1", OTHER);
  expect(predecessorIdsOf(again)).toEqual([idOf("c")]);
});

test("of two restores of one backup, the later one goes on, even if the first has written no record", () => {
  const knowing = restored("c", [], [A, UNUSED_B], "a3");
  const all = [A, UNUSED_B, knowing];
  expect([UNUSED_B, knowing].map((own) => lettersOf(successorsOf(all, own, OWN)))).toEqual(["c", ""]);
  const unaware = restored("c", [], [A], "a3");
  expect([UNUSED_B, unaware].map((own) => lettersOf(successorsOf([A, unaware], own, OWN)))).toEqual(["c", ""]);
});

test("a record lists the latest 200 clusters whose files are gone", () => {
  let last = A;
  for (let count = 1; count <= 300; count += 1) {
    const id = count.toString(16).padStart(16, "0");
    const record = {
      ...A.record,
      origin: last.backups[0].name,
      replaces: replacedBy([last], OWN, last.backups[0].name),
    };
    last = { ...A, id, record, backups: [backupOfName(backupName(id, 1, 0))] };
  }
  const numbers = predecessorIdsOf(last).map((id) => Number.parseInt(id, 16));
  expect(numbers).toEqual(Array.from({ length: 201 }, (_, n) => 299 - n));
});

test.each([
  ["has a backup", B, "b4"],
  ["has no backup yet", UNUSED_B, "a3"],
])("KBL3: a late backup is not the latest if the successor %s", (_name, successor, expected) => {
  const all = [series("a", [9, 3, 2]), successor];
  expect(restorableSeries(all, OWN).map((each) => historyOf(all, each)[0].name)).toEqual([nameOf(expected)]);
});

test("a replaced node without a leader does not delay the restore of its successor", () => {
  const old = series("a", [3], { heartbeats: ["leaderless", "serving"] });
  expect(heartbeatsAround([old, B], B).map(({ name }) => name)).toEqual(["a serving"]);
  expect(heartbeatsAround([old, EMPTY], EMPTY)).toHaveLength(2);
});
