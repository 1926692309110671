import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { deepEqual, equal, ok } from "@aspenjs/runtime/internal/assertions";
import { bytes, described, setAll, test, type KeyValueStoreCase } from "../key-value-store-subject.ts";

/** Key suffixes in the order of their UTF-8 bytes. In UTF-16 order the last three would come before U+E000. */
const ENDS_IN_BYTE_ORDER = [
  "",
  "\u0001",
  " ",
  "/",
  "0",
  "A",
  "a",
  "a\u0000",
  "aa",
  "b",
  "e\u0301",
  "\u007F",
  "\u0080",
  "\u00E9",
  "\u07FF",
  "\u0800",
  "\uD7FF",
  "\uE000",
  "\uFEFF",
  "\uFFFD",
  "\uFFFF",
  "\u{10000}",
  "\u{1F332}",
  "\u{10FFFF}",
];

export const scanCases: readonly KeyValueStoreCase[] = [
  test("a scan returns keys in the order of their UTF-8 bytes, or with reverse in the opposite order", async ({
    subject,
    store,
    prefix,
  }) => {
    const keys = ENDS_IN_BYTE_ORDER.map((end) => `${prefix}${end}`);
    await setAll(subject, [...keys].reverse());
    const range = { kind: "prefix", prefix } as const;
    const forward = await store.scan({ range });
    deepEqual(
      forward.entries.map((entry) => entry.key),
      keys,
    );
    const backward = await store.scan({ range, reverse: true });
    deepEqual(described(backward.entries), described(forward.entries).reverse());
  }),
  test("keys with any characters are read as they were written", async ({ subject, store, prefix }) => {
    await setAll(
      subject,
      ENDS_IN_BYTE_ORDER.map((end) => `${prefix}${end}`),
    );
    for (const end of ENDS_IN_BYTE_ORDER) {
      const key = `${prefix}${end}`;
      const { entry } = await store.get({ key });
      deepEqual([entry?.key, entry?.value], [key, bytes(`value of ${key}`)]);
    }
  }),
  test("a prefix that ends in any character selects the keys that start with it", async ({
    subject,
    store,
    prefix,
  }) => {
    const ends = ["", "a", "\u007F", "é", "\uD7FF", "\uFFFF", "\u{1F332}", "\u{10FFFF}"];
    const keys = ends.flatMap((end) => [`${prefix}${end}`, `${prefix}${end}/1`, `${prefix}${end}\u{10FFFF}`]);
    await setAll(subject, [...new Set(keys)]);
    for (const end of ends) {
      const chosen = `${prefix}${end}`;
      const { entries } = await store.scan({ range: { kind: "prefix", prefix: chosen } });
      const found = entries.map((entry) => entry.key).sort();
      deepEqual(found, [...new Set(keys)].filter((key) => key.startsWith(chosen)).sort());
    }
  }),
  test("a range includes its start and excludes its end", async ({ subject, store, prefix }) => {
    await setAll(
      subject,
      ["a", "b", "ba", "c", "\uE000", "\u{1F332}"].map((end) => `${prefix}${end}`),
    );
    const endsBetween = async (start: string, end: string): Promise<string[]> => {
      const range = { kind: "range", start: `${prefix}${start}`, end: `${prefix}${end}` } as const;
      return (await store.scan({ range })).entries.map((entry) => entry.key.slice(prefix.length));
    };
    deepEqual(await endsBetween("a", "c"), ["a", "b", "ba"]);
    deepEqual(await endsBetween("b", "b\u0000"), ["b"]);
    deepEqual(await endsBetween("aa", "bz"), ["b", "ba"]);
    deepEqual(await endsBetween("c", "\u{1F332}"), ["c", "\uE000"]);
    deepEqual(await endsBetween("b", "b"), []);
  }),
  test("a scan with limit 0 counts keys and returns no entries", async ({ subject, store, prefix }) => {
    const range = { kind: "prefix", prefix } as const;
    const none = await store.scan({ range, limit: 0 });
    deepEqual([none.entries.length, none.count], [0, 0]);
    await setAll(
      subject,
      ["a", "b", "c"].map((end) => prefix + end),
    );
    const three = await store.scan({ range, limit: 0 });
    deepEqual([three.entries.length, three.count], [0, 3]);
    const two = await store.scan({ range: { kind: "range", start: `${prefix}b`, end: `${prefix}z` }, limit: 0 });
    equal(two.count, 2);
  }),
  test("keysOnly returns entries with empty values", async ({ subject, store, prefix }) => {
    await setAll(subject, [`${prefix}a`, `${prefix}b`]);
    const range = { kind: "prefix", prefix } as const;
    const whole = await store.scan({ range });
    const bare = await store.scan({ range, keysOnly: true });
    deepEqual(
      described(bare.entries),
      described(whole.entries.map((entry) => ({ ...entry, value: new Uint8Array() }))),
    );
    equal(whole.entries[0]?.value.byteLength, bytes(`value of ${prefix}a`).byteLength);
  }),
  test("a scan sees every write acknowledged before it, and is labelled with its revision", async ({
    store,
    prefix,
  }) => {
    for (const end of ["a", "b", "c"]) {
      const { revision } = await store.write({ kind: "set", key: prefix + end, value: bytes(end) });
      const page = await store.scan({ range: { kind: "prefix", prefix }, reverse: true, limit: 1 });
      deepEqual([page.entries[0]?.key, page.revision, page.consistency], [prefix + end, revision, "linearizable"]);
    }
  }),
  test("scans do not return system keys", async ({ store }) => {
    // System keys would come first, because U+0000 is the lowest character.
    const first = await store.scan({ range: { kind: "prefix", prefix: "" }, limit: 10 });
    ok(first.entries.every((entry) => !entry.key.startsWith(SYSTEM_KEY_PREFIX)));
    const range = { kind: "range", start: "", end: "\u0001" } as const;
    const { entries } = await store.scan({ range });
    deepEqual(described(entries), []);
    equal((await store.scan({ range, limit: 0 })).count, 0);
  }),
];
