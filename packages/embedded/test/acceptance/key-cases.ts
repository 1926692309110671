import { expect } from "vitest";
import type { AspenClient } from "../../src/index.ts";
import { bytesOf, clientCase, LONG_MS, passUntil, refused, take, type ClientCase } from "./client-case.ts";

async function fill(aspen: AspenClient, name: string, count: number): Promise<void> {
  const numbers = aspen.namespace(name).json<number>();
  for (let start = 0; start < count; start += 1_000) {
    const values = Array.from({ length: Math.min(1_000, count - start) }, (_, offset) => start + offset);
    await numbers.putMulti(values.map((value) => ({ key: `n/${String(value).padStart(5, "0")}`, value })));
  }
}

const leaseOf = async (aspen: AspenClient, key: string) => (await aspen.store.get({ key })).entry?.leaseId;

const convenienceCases: readonly ClientCase[] = [
  clientCase("put, get and delete take a key and text", async ({ aspen }, key) => {
    expect(await aspen.get(key)).toBeUndefined();
    await aspen.put(key, "grüße 🌲");
    expect(await aspen.get(key)).toBe("grüße 🌲");
    await aspen.put(key, "");
    expect(await aspen.get(key)).toBe("");
    expect([await aspen.delete(key), await aspen.delete(key)]).toEqual([true, false]);
  }),
  clientCase("the views of a namespace show the same keys as JSON, text and bytes", async ({ aspen }, name) => {
    const space = aspen.namespace(name);
    await space.json<{ name: string }>().put("ada", { name: "Ada" });
    expect(await space.get("ada")).toBe('{"name":"Ada"}');
    expect(await aspen.bytes().get(`${name}/ada`)).toEqual(bytesOf('{"name":"Ada"}'));
    expect((await space.json().get({ key: "ada" })).entry).toMatchObject({ key: "ada", version: 1 });
    expect(await aspen.namespace(`${name}-other`).scan()).toEqual([]);
    await space.put("broken", "{");
    await refused(space.json().get("broken"), "unsupported");
  }),
  clientCase("a watch reports single changes in order", async ({ aspen }, name) => {
    const space = aspen.namespace(name);
    const watch = await space.watch("a");
    const { revision } = await space.put("a1", "one");
    await space.put("b", "other");
    const deletion = await space.text().delete({ key: "a1" });
    const changes = [
      { kind: "put", key: "a1", value: "one", revision },
      { kind: "delete", key: "a1", revision: deletion.revision },
    ];
    expect(await take(watch, 2)).toEqual(changes);
    expect(await take(space.watch("a", { fromRevision: revision }), 2)).toEqual(changes);
  }),
  clientCase("a wrong argument is refused, and writes nothing", async ({ aspen }, key) => {
    const wrong = (value: unknown): never => value as never;
    const calls = [
      () => aspen.get(wrong(undefined)),
      () => aspen.put(key, wrong(5)),
      () => aspen.put(key, "v", wrong({ ttl: 5_000 })),
      () => aspen.put(key, "v", { ttlMs: 5_000, keepLifetime: true }),
      () => aspen.update(key, wrong("v")),
      () => aspen.deletePrefix(""),
      () => aspen.lease(wrong(5_000)),
      () => aspen.store.get(wrong(key)),
      () => aspen.store.write(wrong({ kind: "set", key, value: bytesOf("v"), expected: bytesOf("old") })),
    ];
    for (const call of calls) await refused(call(), "invalid_request");
    expect(await aspen.get(key)).toBeUndefined();
  }),
];

const writeCases: readonly ClientCase[] = [
  clientCase("a swap with a lifetime expires, and its watchers are told", async (subject, key) => {
    const { aspen } = subject;
    const changes = take(await aspen.watch(key), 2);
    expect(await aspen.compareAndSwap(key, undefined, "mine", { ttlMs: 200 })).toBe(true);
    expect((await passUntil(subject, changes)).map(({ kind }) => kind)).toEqual(["put", "delete"]);
  }),
  clientCase("a swap keeps a lifetime only if it is asked to", async ({ aspen }, key) => {
    await using lease = await aspen.lease({ ttlMs: LONG_MS });
    await aspen.put(key, "one", { lease });
    expect(await aspen.compareAndSwap(key, "other", "two")).toBe(false);
    expect(await aspen.compareAndSwap(key, "one", "two", { keepLifetime: true })).toBe(true);
    expect(await leaseOf(aspen, key)).toBe(lease.id);
    expect(await aspen.compareAndSwap(key, "two", "three")).toBe(true);
    expect(await leaseOf(aspen, key)).toBeUndefined();
  }),
  clientCase("contended updates of two clients all count", async ({ aspen, connect }, key) => {
    await using other = await connect(await aspen.issueTicket({ access: "write" }));
    const add = async (client: AspenClient): Promise<number[]> => {
      const counts = [];
      for (let round = 0; round < 5; round += 1) counts.push(await client.json<number>().update(key, (n = 0) => n + 1));
      return counts;
    };
    const counts = await Promise.all(Array.from({ length: 20 }, (_, at) => add(at % 2 === 0 ? aspen : other)));
    expect(new Set(counts.flat()).size).toBe(100);
    expect(await aspen.get(key)).toBe("100");
  }),
  clientCase("an update keeps the lifetime, and one that throws writes nothing", async ({ aspen }, key) => {
    await using lease = await aspen.lease({ ttlMs: LONG_MS });
    await aspen.put(key, "a", { lease });
    expect(await aspen.update(key, (text = "") => `${text}b`)).toBe("ab");
    await expect(aspen.update(key, () => Promise.reject(new Error("mine")))).rejects.toThrow("mine");
    expect([await aspen.get(key), await leaseOf(aspen, key)]).toEqual(["ab", lease.id]);
  }),
  clientCase("a scan has one revision, and a prefix of any size is deleted", async ({ aspen }, name) => {
    const space = aspen.namespace(name);
    await fill(aspen, name, 10_500);
    await space.put("o", "stays");
    const values: string[] = [];
    for await (const { value } of space.scan("n/")) {
      if (values.push(value) === 1) await Promise.all([space.put("n/10499", "late"), space.delete("n/10498")]);
    }
    expect([values.length, ...values.slice(-2)]).toEqual([10_500, "10498", "10499"]);
    expect((await space.scan("n/", { limit: 1, reverse: true }))[0]?.value).toBe("late");
    expect(await space.deletePrefix("n/")).toBe(10_499);
    expect((await space.scan()).map(({ key }) => key)).toEqual(["o"]);
  }),
];

const livingCases: readonly ClientCase[] = [
  clientCase("a mirror follows writes and expiry, and reports what it cannot read", async (subject, name) => {
    const space = subject.aspen.namespace(name);
    await space.put("old", "1");
    const unreadable: unknown[] = [];
    await using live = await space.json<number>().mirror("", { onError: (error) => unreadable.push(error.code) });
    expect([...live]).toEqual([["old", 1]]);
    const changes = take(live.changes(), 4);
    await space.put("broken", "{");
    await space.put("new", "2");
    await space.put("brief", "3", { ttlMs: 200 });
    expect((await passUntil(subject, changes)).at(-1)).toMatchObject({ kind: "delete", key: "brief" });
    await subject.aspen.put(`${name}-elsewhere`, "moves the revision");
    await live.sync();
    expect(Object.fromEntries(live)).toEqual({ old: 1, new: 2 });
    expect(unreadable).toEqual(["unsupported"]);
  }),
  clientCase("a lease renews itself, and its keys go when it is revoked", async (subject, key) => {
    const { aspen } = subject;
    // It is renewed after a sixth of its time, and a busy machine does not lose it.
    const lease = await aspen.lease({ ttlMs: 6_000 });
    await aspen.put(key, "here", { lease });
    const log = await aspen.log.subscribe();
    const renewal = async (): Promise<void> => {
      for await (const { records } of log) {
        if (records.some((record) => record.kind === "command" && record.action.kind === "renewLeases")) return;
      }
    };
    await passUntil(subject, renewal());
    expect([lease.isAlive, await aspen.get(key)]).toEqual([true, "here"]);
    await lease.revoke();
    expect([lease.signal.aborted, await aspen.get(key)]).toEqual([true, undefined]);
  }),
  clientCase("close ends leases, mirrors, watches and later calls, and may be repeated", async ({ openOwn }, name) => {
    const aspen = await openOwn();
    const lease = await aspen.lease({ ttlMs: LONG_MS });
    const live = await aspen.namespace(name).text().mirror();
    const watching = Array.fromAsync(await aspen.watch(name));
    await Promise.all([aspen.close(), aspen.close()]);
    await watching;
    expect([lease.signal.reason.code, live.signal.reason.code]).toEqual(["shutting_down", "shutting_down"]);
    await refused(aspen.get(name), "shutting_down");
    await refused(aspen.lease(), "shutting_down");
  }),
];

export const keyCases: readonly ClientCase[] = [...convenienceCases, ...writeCases, ...livingCases];
