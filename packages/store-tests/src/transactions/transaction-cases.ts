import type { Compare, CompareOperator, NumberTarget } from "@aspenjs/kv";
import { deepEqual, equal } from "@aspenjs/runtime/internal/assertions";
import { bytes, setAll, test, type KeyValueStoreCase, type KeyValueStoreSubject } from "../key-value-store-subject.ts";

const RIVALS = 8;
const STORED = new Uint8Array([0x62, 0x80]);

/** How `STORED` compares with other values. Bytes compare as unsigned, and a prefix sorts before the longer value. */
const VALUE_ORDERS: readonly [other: readonly number[], stored: "less" | "same" | "more"][] = [
  [[0x62, 0x80], "same"],
  [[], "more"],
  [[0x62], "more"],
  [[0x62, 0x7f], "more"],
  [[0x61, 0xff, 0xff], "more"],
  [[0x62, 0x80, 0x00], "less"],
  [[0x62, 0x81], "less"],
  [[0x63], "less"],
  [[0xff], "less"],
];

const HOLDS: Readonly<Record<CompareOperator, readonly string[]>> = {
  "=": ["same"],
  "!=": ["less", "more"],
  "<": ["less"],
  ">": ["more"],
};
const OPERATORS = Object.keys(HOLDS) as CompareOperator[];

/** Whether all compares hold. Runs no operation. */
async function holds({ store }: KeyValueStoreSubject, ...compares: Compare[]): Promise<boolean> {
  const result = await store.write({ kind: "transaction", compares, success: [], failure: [] });
  deepEqual(result.results, []);
  return result.succeeded;
}

/** Returns the operators, separated by spaces, for which comparing the key's `target` with `number` succeeds. */
async function holdingOperators(
  subject: KeyValueStoreSubject,
  key: string,
  target: NumberTarget,
  number: number,
): Promise<string> {
  const holding: string[] = [];
  for (const operator of OPERATORS) {
    if (await holds(subject, { key, target, number, operator })) holding.push(operator);
  }
  return holding.join(" ");
}

const compareCases: readonly KeyValueStoreCase[] = [
  test("each operator compares values as bytes", async ({ subject, store, key }) => {
    await store.write({ kind: "set", key, value: STORED });
    for (const [other, stored] of VALUE_ORDERS) {
      const value = new Uint8Array(other);
      for (const operator of OPERATORS) {
        const isHolding = await holds(subject, { key, target: "value", operator, value });
        equal(isHolding, HOLDS[operator].includes(stored), `${STORED.join(" ")} ${operator} ${other.join(" ")}`);
      }
    }
  }),
  test('no value comparison holds for a key that does not exist, not even "!="', async ({ subject, store, key }) => {
    for (const operator of OPERATORS) {
      for (const value of [bytes(""), bytes("value")]) {
        equal(await holds(subject, { key, target: "value", operator, value }), false, operator);
      }
    }
    await store.write({ kind: "set", key, value: bytes("") });
    equal(await holds(subject, { key, target: "value", operator: "=", value: bytes("") }), true);
  }),
  test("each operator compares version, createRevision and modRevision as numbers", async ({ subject, store, key }) => {
    const created = await store.write({ kind: "set", key, value: bytes("one") });
    await setAll(subject, [`${key}/other`]);
    const changed = await store.write({ kind: "set", key, value: bytes("two") });
    const numbers = [
      ["version", 2],
      ["createRevision", created.revision],
      ["modRevision", changed.revision],
    ] as const;
    for (const [target, number] of numbers) {
      equal(await holdingOperators(subject, key, target, number - 1), "!= >", target);
      equal(await holdingOperators(subject, key, target, number), "=", target);
      equal(await holdingOperators(subject, key, target, number + 1), "!= <", target);
    }
  }),
  test("all numbers of a key that does not exist are 0", async ({ subject, store, prefix }) => {
    const deleted = `${prefix}deleted`;
    await store.write({ kind: "set", key: deleted, value: bytes("one") });
    await store.write({ kind: "delete", key: deleted });
    for (const key of [`${prefix}never`, deleted]) {
      for (const target of ["version", "createRevision", "modRevision", "lease"] as const) {
        equal(await holdingOperators(subject, key, target, 0), "=", target);
        equal(await holdingOperators(subject, key, target, 1), "!= <", target);
      }
    }
  }),
  test("the lease of a key is compared by its id, and as 0 when the key has none", async ({
    subject,
    store,
    prefix,
  }) => {
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: 600_000 });
    await store.write({ kind: "set", key: `${prefix}bound`, value: bytes("value"), leaseId });
    await store.write({ kind: "set", key: `${prefix}free`, value: bytes("value") });
    equal(await holdingOperators(subject, `${prefix}bound`, "lease", leaseId), "=");
    equal(await holdingOperators(subject, `${prefix}bound`, "lease", leaseId + 1), "!= <");
    equal(await holdingOperators(subject, `${prefix}bound`, "lease", 0), "!= >");
    equal(await holdingOperators(subject, `${prefix}free`, "lease", 0), "=");
    await store.write({ kind: "leaseRevoke", leaseId });
  }),
];

const branchCases: readonly KeyValueStoreCase[] = [
  test("the success branch runs if all compares hold, otherwise the failure branch, never both", async ({
    subject,
    store,
    prefix,
  }) => {
    await setAll(subject, [`${prefix}there`]);
    const right = { key: `${prefix}there`, target: "version", operator: "=", number: 1 } as const;
    const wrong = { key: `${prefix}missing`, target: "version", operator: ">", number: 0 } as const;
    const rows: readonly [name: string, compares: Compare[], succeeded: boolean][] = [
      ["one right", [right], true],
      ["two right", [right, right], true],
      ["one wrong", [wrong], false],
      ["wrong first", [wrong, right], false],
      ["wrong last", [right, right, wrong], false],
      ["none", [], true],
    ];
    for (const [name, compares, succeeded] of rows) {
      const yes = `${prefix}${name}/yes`;
      const no = `${prefix}${name}/no`;
      const result = await store.write({
        kind: "transaction",
        compares,
        success: [{ kind: "set", key: yes, value: bytes("yes") }],
        failure: [
          { kind: "set", key: no, value: bytes("no") },
          { kind: "get", key: no },
        ],
      });
      deepEqual([result.succeeded, result.results.length], [succeeded, succeeded ? 1 : 2], name);
      const { entries } = await store.scan({ range: { kind: "prefix", prefix: `${prefix}${name}/` } });
      deepEqual(
        entries.map((entry) => entry.key),
        [succeeded ? yes : no],
      );
    }
  }),
  test("compares use the state before the transaction", async ({ store, key }) => {
    const create = {
      kind: "transaction",
      compares: [{ key, target: "version", operator: "=", number: 0 }],
      success: [{ kind: "set", key, value: bytes("one") }],
      failure: [{ kind: "get", key }],
    } as const;
    const first = await store.write(create);
    deepEqual(first, { kind: "transaction", revision: first.revision, succeeded: true, results: [{ kind: "set" }] });
    const { entry } = await store.get({ key });
    const results = [{ kind: "get", entry }];
    deepEqual(await store.write(create), { ...first, succeeded: false, results });
  }),
  test("a transaction changes all its keys at the next revision", async ({ subject, store, prefix }) => {
    await setAll(subject, [`${prefix}old`, `${prefix}gone`, `${prefix}range/1`, `${prefix}range/2`]);
    const { revision: before } = await store.get({ key: prefix });
    const { revision } = await store.write({
      kind: "transaction",
      compares: [],
      success: [
        { kind: "set", key: `${prefix}new`, value: bytes("new") },
        { kind: "delete", key: `${prefix}gone` },
        { kind: "set", key: `${prefix}old`, value: bytes("changed") },
        { kind: "deleteRange", range: { kind: "prefix", prefix: `${prefix}range/` } },
      ],
      failure: [],
    });
    equal(revision, before + 1);
    const page = await store.scan({ range: { kind: "prefix", prefix } });
    equal(page.revision, revision);
    deepEqual(
      page.entries.map((entry) => [entry.key, entry.createRevision, entry.modRevision, entry.version]),
      [
        [`${prefix}new`, revision, revision, 1],
        [`${prefix}old`, before, revision, 2],
      ],
    );
  }),
  test("a transaction that changes no key takes no revision", async ({ subject, store, prefix }) => {
    await setAll(subject, [`${prefix}there`]);
    const { revision } = await store.get({ key: prefix });
    const missing = { kind: "prefix", prefix: `${prefix}none/` } as const;
    const result = await store.write({
      kind: "transaction",
      compares: [],
      success: [
        { kind: "get", key: `${prefix}there` },
        { kind: "delete", key: `${prefix}missing`, returnPrevious: true },
        { kind: "deleteRange", range: missing },
        { kind: "scan", range: missing },
      ],
      failure: [{ kind: "delete", key: `${prefix}there` }],
    });
    equal(result.revision, revision);
    deepEqual(result.results.slice(1), [
      { kind: "delete", deletedCount: 0, previous: [] },
      { kind: "delete", deletedCount: 0 },
      { kind: "scan", entries: [], count: 0, isTruncated: false },
    ]);
    equal((await store.get({ key: prefix })).revision, revision);
  }),
  test("one of several concurrent transactions that create a key succeeds, and the others see its value", async ({
    store,
    key,
  }) => {
    const results = await Promise.all(
      Array.from({ length: RIVALS }, (_, rival) =>
        store.write({
          kind: "transaction",
          compares: [{ key, target: "version", operator: "=", number: 0 }],
          success: [{ kind: "set", key, value: bytes(`rival ${rival}`) }],
          failure: [{ kind: "get", key }],
        }),
      ),
    );
    const winner = results.findIndex((result) => result.succeeded);
    const { entry } = await store.get({ key });
    deepEqual([entry?.value, entry?.version], [bytes(`rival ${winner}`), 1]);
    for (const [rival, result] of results.entries()) {
      if (rival !== winner) deepEqual([result.succeeded, result.results], [false, [{ kind: "get", entry }]]);
    }
  }),
];

export const transactionCases: readonly KeyValueStoreCase[] = [...compareCases, ...branchCases];
