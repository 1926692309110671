import { expect, test } from "vitest";
import { createMemoryDestination } from "../memory-destination.ts";
import { backupName, backupOfName } from "./destination-files.ts";
import { historyOf, heartbeatsAround, replacedBy, restorableSeries, surplusBackups } from "./lineage.ts";
import { listSeries } from "./read-destination.ts";

/** "a3" is backup 3 of the series "a". Later backups get earlier times, as they may with a wrong clock. */
const nameOf = (short: string) => backupName(short[0].repeat(16), Number(short[1]), 9_000 - 1_000 * Number(short[1]));
const shortOf = (backups) => backups.map(({ seriesId, number }) => seriesId[0] + number).join(" ");

function series(
  letter: string,
  numbers: number[],
  { origin, replaces = origin, secretName = "own", runs = false } = {},
) {
  const record = {
    secretName,
    origin: origin && nameOf(origin),
    replaces: replaces ? replaces.split(" ").map(nameOf) : [],
  };
  const backups = numbers.map((number) => backupOfName(nameOf(letter + number)));
  return {
    id: letter.repeat(16),
    record,
    backups,
    heartbeats: runs ? [{ name: letter }] : [],
    secrets: [],
    unreadable: [],
  };
}
const OWN = { accepted: ["own"], retired: [], isConfigured: true };
const A = series("a", [3, 2, 1]);

test.each([
  ["one cluster", [A], ["a3 a2 a1"]],
  ["a restored cluster", [A, series("b", [4], { origin: "a3" })], ["b4 a3 a2 a1"]],
  ["a restore of an older backup", [A, series("b", [1], { origin: "a2", replaces: "a3" })], ["b1 a2 a1"]],
  ["a restored cluster without backups", [A, series("b", [], { origin: "a3" })], ["a3 a2 a1"]],
  ["a restore with a new secret", [A, series("b", [4], { origin: "a3", secretName: "new" })], []],
  ["an empty start on purpose", [A, series("b", [1], { replaces: "a3" })], ["b1"]],
  ["an old cluster that has returned", [A, series("b", [3], { origin: "a2" })], ["a3 a2 a1", "b3 a2 a1"]],
  ["a second cluster", [A, series("b", [9])], ["a3 a2 a1", "b9"]],
  ["another service", [A, series("b", [9], { secretName: "other" })], ["a3 a2 a1"]],
  ["a lost record", [A, { ...series("b", [4]), record: undefined }], ["a3 a2 a1", "b4"]],
  ["records in a circle", [series("a", [1], { origin: "b1" }), series("b", [1], { origin: "a1" })], ["a1 b1", "b1 a1"]],
])("the histories that a restore may take after %s", (_name, all, expected) => {
  expect(restorableSeries(all, OWN).map((each) => shortOf(historyOf(all, each)))).toEqual(expected);
});

test.each([
  ["its oldest", [A], "a1 a2"],
  ["those of its ancestor, but not its origin", [series("b", [5, 4], { origin: "a3" }), A], "a1 a2 b4"],
  ["none that is newer than its origin", [series("b", [1], { origin: "a2", replaces: "a3" }), A], "a1"],
  ["none of the cluster before an empty start", [series("b", [2, 1], { replaces: "a3" }), A], "b1"],
  ["none of an ancestor that runs", [series("b", [5, 4], { origin: "a3" }), series("a", [3, 2], { runs: true })], "b4"],
  ["none of an ancestor that has run again", [series("b", [5, 4], { origin: "a2" }), A], "b4"],
  [
    "none of an ancestor with another secret",
    [series("b", [5, 4], { origin: "a3" }), series("a", [3, 2], { secretName: "other" })],
    "b4",
  ],
  ["none that its successor has inherited", [A, series("b", [], { origin: "a1", runs: true })], "a2"],
])("a cluster that keeps one backup removes %s", (_name, all, expected) => {
  expect(shortOf(surplusBackups(all, all[0], OWN, 1))).toBe(expected);
});

test("another service is not replaced, and its heartbeats count only if it runs the same data", () => {
  const other = { secretName: "other", runs: true };
  const claim = { ...series("d", [], other), record: undefined };
  const all = [A, series("b", [1], other), series("c", [], { ...other, origin: "a3" }), claim];
  expect(heartbeatsAround(all, A)).toEqual([{ name: "c" }, { name: "d" }]);
  expect(replacedBy(all, OWN, undefined)).toEqual([nameOf("a3")]);
  expect(replacedBy(all, OWN, nameOf("b1"))).toEqual([nameOf("a3")]);
  expect(replacedBy(all, { ...OWN, isConfigured: false }, nameOf("b1"))).toEqual([
    nameOf("a3"),
    nameOf("b1"),
    all[1].id,
  ]);
});

test("files of format 1 are read, also after an editor has saved them, and other files are ignored", async () => {
  const { signal } = new AbortController();
  const destination = createMemoryDestination();
  const files = {
    "-0000000009-20270102t120000123z.backup": "abc",
    "-0000000010-19700101t000000000z.backup": "abcd",
    "-0000000011-20270102t120000123z.backup.gz": "",
    ".json": '\uFEFF{"format":1,\r\n"secretName":"s","replaces":["x"]}\r\n',
    ".7.marker": '{"format":1,"state":"leaderless","renewal":"00"}\n',
    ".8.marker": "{",
    [`.${"ab".repeat(16)}.retired`]: "",
    [`.${"ab".repeat(16)}.other`]: "",
  };
  for (const [end, text] of Object.entries(files)) {
    await destination.write(`aspen-0123456789abcdef${end}`, ReadableStream.from([Buffer.from(text)]), signal);
  }
  expect(await listSeries(destination, signal)).toMatchObject([
    {
      record: { secretName: "s", origin: undefined, replaces: ["x"] },
      backups: [
        { number: 10, byteLength: 4 },
        { number: 9, createdMs: Date.parse("2027-01-02T12:00:00.123Z") },
      ],
      heartbeats: [{ state: "leaderless" }, { state: "serving" }],
      secrets: [{ secretName: "ab".repeat(16), status: "retired" }],
    },
  ]);
});
