import { limits as apiLimits } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { exportText } from "../../../../test/export-text.ts";
import { MemoryHost, storeWith, textBytes } from "../../../../test/memory-host.ts";
import { DeadlineDates } from "./deadline-dates.ts";

const HOUR_MS = 3_600_000;
const START_MS = Date.parse("2030-01-31T09:00:00Z");
const LARGE = new Uint8Array(apiLimits.valueBytesMax + 1);

function hostAt(nowMs: number, options = {}): MemoryHost {
  const host = new MemoryHost(options);
  host.nowMs = nowMs;
  return host;
}

const hostReading = (nowMs: number, text: string, options = {}) =>
  hostAt(nowMs, { input: [textBytes(text)], ...options });
const keysOf = async (host: MemoryHost) => (await host.run("kv", "scan", "--keys-only", "-o", "raw")).output;
const line = (key: string, expiresAt: unknown) => `${JSON.stringify({ key, value: "v", expiresAt })}\n`;

test("IJ7: an export has the date of a token, and leaves out the key of a lease", async () => {
  const host = hostAt(START_MS);
  const { leaseId } = await host.store.write({ kind: "leaseGrant", ttlMs: 5 * HOUR_MS });
  await host.store.write({ kind: "set", key: "lock", value: textBytes("v"), leaseId });
  await host.store.write({ kind: "set", key: "token", value: textBytes("v"), ttlMs: 2 * HOUR_MS });
  host.nowMs += HOUR_MS;
  const { output, errors } = await host.run("kv", "export");
  expect(output).toBe(exportText(line("token", "2030-01-31T11:00:00.000Z")));
  expect(errors).toContain("left out because they would outlive their lease: 1 key;");
});

test("an export that is tied to a follower takes its dates from the local clock", async () => {
  const datesAfter = (code) =>
    new DeadlineDates(
      { clusterTime: () => Promise.reject(new AspenError(code, "no")), get: async () => ({ logTimeMs: 5 }) },
      "linearizable",
    );
  const entry = { key: "token", expiry: { ttlMs: HOUR_MS, deadlineMs: 5 + HOUR_MS } };
  const startMs = Date.now();
  expect(await datesAfter("not_leader").of(entry)).toBeGreaterThanOrEqual(startMs + HOUR_MS);
  expect(await datesAfter("not_leader").of(entry)).toBeLessThanOrEqual(Date.now() + HOUR_MS);
  await expect(datesAfter("timeout").of(entry)).rejects.toMatchObject({ code: "timeout" });
});

test.each([
  ["an upgraded node, which does not list it", { logTimeMs: 1, leases: [] }],
  ["a node of 0.8.0", { leases: [{ leaseId: 7 }] }],
])("a time to live gets its date if it is a lease at %s", async (_name, list) => {
  const withLeases = (store) =>
    storeWith(store, {
      async scan(request) {
        const page = await store.scan(request);
        return { ...page, entries: page.entries.map(({ expiry: _expiry, ...entry }) => ({ ...entry, leaseId: 7 })) };
      },
      listLeases: async () => list,
      getLease: async () => ({ lease: { remainingMs: HOUR_MS }, keyCount: 1 }),
    });
  const host = hostAt(START_MS, { wrapStore: withLeases });
  await host.store.write({ kind: "set", key: "token", value: textBytes("v"), ttlMs: HOUR_MS });
  expect(await host.run("kv", "export")).toMatchObject({
    output: exportText(line("token", "2030-01-31T10:00:00.000Z")),
    errors: "1 keys exported\n",
  });
});

test("small and large values end at their dates, and those that have passed are counted", async () => {
  const host = hostAt(START_MS);
  const { store } = host.client();
  for (const hours of [1, 3]) {
    await store.write({ kind: "set", key: `small/${hours}`, value: textBytes("v"), ttlMs: hours * HOUR_MS });
    await store.putStream({ key: `large/${hours}`, source: LARGE, ttlMs: hours * HOUR_MS });
    await store.putStream({ key: `streamed/${hours}`, source: textBytes("v"), ttlMs: hours * HOUR_MS });
  }
  await store.write({ kind: "set", key: "order", value: textBytes("paid") });
  const other = hostReading(START_MS + 2 * HOUR_MS, (await host.run("kv", "export")).output);
  const run = await other.run("kv", "import", "-", "-o", "json", "--expect-keys", "7");
  expect(JSON.parse(run.output)).toMatchObject({ outcome: "complete", pairsWritten: 4, expired: 3 });
  other.nowMs = START_MS + 3 * HOUR_MS - 1;
  expect(await keysOf(other)).toBe("large/3\norder\nsmall/3\nstreamed/3\n");
  other.nowMs += 1;
  expect(await keysOf(other)).toBe("order\n");
});

test("a date that passes during the import leaves out only its key", async () => {
  const slowly = (store) =>
    storeWith(store, {
      write(command) {
        host.nowMs += HOUR_MS;
        return store.write(command);
      },
    });
  const text = line("a", "2030-01-31T18:00Z") + line("b", "2030-01-31T10:30Z") + line("c", "2030-01-31T18:00Z");
  const host = hostReading(START_MS, text, { wrapStore: slowly });
  const run = await host.run("kv", "import", "-");
  expect(run).toMatchObject({ exitCode: 0, errors: "skipped because their time to live had ended: 1 key\n" });
  expect(await keysOf(host)).toBe("a\nc\n");
});

test("a large value that expires during the export is left out", async () => {
  const slowly = (store) =>
    storeWith(store, {
      async scan(request) {
        const page = await store.scan(request);
        host.nowMs += 2 * HOUR_MS;
        return page;
      },
    });
  const host = hostAt(START_MS, { wrapStore: slowly });
  await host.client().store.putStream({ key: "large", source: LARGE, ttlMs: HOUR_MS });
  expect(await host.run("kv", "export")).toMatchObject({ exitCode: 0, output: exportText() });
});

test("a dry run counts the keys whose dates have passed", async () => {
  const text = line("a", "2020-01-31T09:00Z") + line("b", new Date(Date.now() + HOUR_MS).toISOString());
  const run = await hostReading(Date.now(), text, { variables: {} }).run(
    "kv",
    "import",
    "-",
    "--dry-run",
    "-o",
    "json",
  );
  expect(JSON.parse(run.output)).toMatchObject({ pairs: 1, expired: 1, problems: [] });
});

test.each([["2030-01-31T12:00"], ["2030-02-30T12:00Z"], [START_MS + HOUR_MS], [null]])(
  "the date %j is refused",
  async (expiresAt) => {
    const host = hostReading(START_MS, line("a", expiresAt));
    expect(await host.run("kv", "import", "-")).toMatchObject({
      exitCode: 1,
      errors: expect.stringContaining('"expiresAt"'),
    });
    expect(await keysOf(host)).toBe("");
  },
);

test("a key with a lease of etcd is left out", async () => {
  const kvs = [0, 7].map((lease) => ({ key: btoa(`k${lease}`), mod_revision: 1, value: btoa("v"), lease }));
  const host = hostReading(START_MS, JSON.stringify({ header: { revision: 1 }, kvs, count: 2 }));
  const run = await host.run("kv", "import", "-");
  expect(run).toMatchObject({ exitCode: 0, errors: expect.stringMatching(/because of their lease.*: 1 key\n/) });
  expect(await keysOf(host)).toBe("k0\n");
});
