import { STAMP_LENGTH } from "@aspenjs/kv/internal";
import { expect, test } from "vitest";
import { growthOf, movedBytesMax } from "./write-growth.ts";

const ROW = 32;
const SLACK = 8_192;
/** Each of the twenty keys `k/a` to `k/t` has 100 bytes with its row. */
const ENTRIES = "abcdefghijklmnopqrst".split("").map((letter) => ({ key: `k/${letter}`, value: new Uint8Array(65) }));
const keys = {
  get: (wanted) => ENTRIES.find(({ key }) => key === wanted),
  scan({ range, limit, keysOnly }) {
    const all = ENTRIES.filter(({ key }) => key.startsWith(range.prefix));
    const entries = all.slice(0, limit).map((entry) => (keysOnly ? { ...entry, value: new Uint8Array() } : entry));
    return { entries, count: all.length, isTruncated: all.length > limit };
  },
};

/** A set whose key, value and row have this many bytes. */
const set = (key, bytes, fields) => ({ kind: "set", key, value: new Uint8Array(bytes - ROW - key.length), ...fields });
const remove = (key) => ({ kind: "delete", key });
const move = (lengthening, limit) => ({ kind: "move", from: "k/", to: "x".repeat(2 + lengthening), limit });
const transaction = (success, failure = []) => ({ kind: "transaction", compares: [], success, failure });
const LEASED = { leaseId: 1 };
const FLAG = set("new", ROW + 3);
const ADD = { kind: "add", key: "new" };
const APPEND = { kind: "append", prefix: "q/", value: new Uint8Array(10) };

test.each([
  ["a new key", set("new", 150), { dataBytes: 150 }],
  ["a key with letters of two bytes", set("éé", 150), { dataBytes: 152 }],
  ["a larger value", set("k/a", 150), { dataBytes: 50 }],
  ["a smaller value by a swap", { ...set("k/a", 60), kind: "compareAndSwap" }, { dataBytes: -40 }],
  [
    "several keys",
    {
      kind: "setMulti",
      pairs: [
        ["k/a", 85],
        ["new", 15],
      ].map(([key, size]) => ({ key, value: new Uint8Array(size) })),
    },
    { dataBytes: 70 },
  ],
  ["an append", transaction([APPEND]), { dataBytes: ROW + 12 + STAMP_LENGTH }],
  ["a new counter", transaction([ADD]), { dataBytes: ROW + 3 }],
  ["an existing counter", transaction([{ ...ADD, key: "k/a" }]), {}],
  ["a deletion", remove("k/a"), { dataBytes: -100, slackBytes: SLACK }],
  ["a deletion of nothing", remove("new"), {}],
  [
    "the first keys of a range deletion",
    { kind: "deleteRange", range: { kind: "prefix", prefix: "k/" } },
    { dataBytes: -1_600 },
  ],
  ["reads", transaction([{ kind: "get" }, { kind: "scan" }]), {}],
  ...["deleteMulti", "compareAndDelete", "leaseRevoke"].map((kind) => [kind, { kind }, {}]),
  ["a lease", { kind: "leaseGrant" }, { upkeepBytes: ROW }],
  ["a leased key outside a transaction", set("new", 150, LEASED), { dataBytes: 150 }],
  ["the largest key of a lock", transaction([set("new", 1_059, LEASED)]), { upkeepBytes: 1_059 }],
  ["a larger leased key", transaction([set("new", 1_060, LEASED)]), { dataBytes: 1_060 }],
  ["a claim of more jobs than there are", transaction([move(64, 30)]), { upkeepBytes: 20 * 64, slackBytes: SLACK }],
  ["the smallest claim", transaction([move(1, 1)]), { upkeepBytes: 1, slackBytes: SLACK }],
  ["a claim of some jobs", transaction([move(64, 5)]), { upkeepBytes: 5 * 64, slackBytes: SLACK }],
  ["a move to a long name", transaction([move(65, 5)]), { dataBytes: 5 * 65, slackBytes: SLACK }],
  ["a move to a shorter name", transaction([move(-1, 5)]), { slackBytes: SLACK }],
  [
    "a worker's flag and bucket",
    transaction([FLAG, move(0, 1), { ...ADD, isDraining: true }]),
    { upkeepBytes: 70, slackBytes: SLACK },
  ],
  ["a flag and a bucket without a move", transaction([FLAG, { ...ADD, isDraining: true }]), { dataBytes: 70 }],
  ["other data next to a move", transaction([move(0, 1), ADD, set("new", 36)]), { dataBytes: 71, slackBytes: SLACK }],
  ["a worker that empties a value", transaction([move(0, 1), set("k/a", 35)]), { dataBytes: -65, slackBytes: SLACK }],
  ["a worker's leased flag", transaction([move(0, 1), { ...FLAG, ...LEASED }]), { upkeepBytes: 35, slackBytes: SLACK }],
  ["a job that is queued again", transaction([remove("k/a"), set("new", 150)]), { dataBytes: 50, slackBytes: SLACK }],
  ["a larger failure branch", transaction([set("new", 50)], [set("new", 70)]), { dataBytes: 70 }],
  ["a larger success branch", transaction([set("new", 70)], [set("new", 50)]), { dataBytes: 70 }],
  ["a deletion with an empty failure branch", transaction([remove("k/a")]), { dataBytes: -100, slackBytes: SLACK }],
  ["a deletion whose failure branch adds", transaction([remove("k/a")], [set("new", 50)]), { dataBytes: 50 }],
  [
    "upkeep in the smaller branch",
    transaction([set("new", 70)], [set("new", 50, LEASED)]),
    { dataBytes: 70, upkeepBytes: 50 },
  ],
])("FS6: the growth by %s", (_name, write, growth) => {
  const { dataBytes, ...rest } = growthOf(write, keys);
  // Adding zero turns -0 into 0.
  expect({ ...rest, dataBytes: dataBytes + 0 }).toEqual({ upkeepBytes: 0, dataBytes: 0, slackBytes: 0, ...growth });
});

test.each([
  ["a set", set("new", 50), 0],
  ["a move without a target", transaction([{ kind: "move", from: "k/", limit: 5 }]), 0],
  ["a move to a shorter name", transaction([move(-1, 5)]), 0],
  ["two moves, one of them nested", transaction([move(3, 5), transaction([move(2, 10)])]), 35],
  ["the larger branch", transaction([move(3, 5)], [move(4, 5)]), 20],
])("FS1: the bytes that longer keys can add by %s", (_name, write, bytes) => {
  expect(movedBytesMax(write)).toBe(bytes);
});
