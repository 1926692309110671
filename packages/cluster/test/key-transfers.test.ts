import { text, withCodec, type AspenClient } from "@aspenjs/client";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { YjsProvider } from "@aspenjs/docs-crdt/yjs";
import type { DocumentStatus } from "@aspenjs/kv";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Doc } from "yjs";
import { MemoryCluster } from "./memory-cluster.ts";

/** Two clusters on one network: the second one has a clock of its own, so both pass their time. */
let cluster: MemoryCluster;
let client: AspenClient;
beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  client = await cluster.connect();
});
afterEach(() => cluster.close());

const put = (key: string, value: string) => withCodec(client.store, text()).put({ key, value });
const get = async (key: string) => (await withCodec(client.store, text()).get({ key })).entry?.value;
const del = (key: string) => client.store.write({ kind: "delete", key });

async function contentOf(name: string): Promise<Readonly<Record<string, string>>> {
  const { values } = await client.documents.open(name).list();
  return Object.fromEntries(values.map(({ key, value }) => [key, Buffer.from(value ?? []).toString()]));
}

async function statusOf(name: string): Promise<DocumentStatus | undefined> {
  return (await client.documents.list()).find((status) => status.name === name);
}

describe("keys in a document", () => {
  test("follow the cluster exactly, and nothing else is there", async () => {
    await put("app/user/1", "a");
    await put("app/user/10", "b");
    await put("other", "c");
    await client.documents.create("shared", { exportedPrefixes: ["app/"] });
    await cluster.eventually(async () => {
      expect(await contentOf("shared")).toEqual({ "app/user/1": "a", "app/user/10": "b" });
    });
    await del("app/user/1");
    await put("app/user/2", "d");
    await cluster.eventually(async () => {
      expect(await contentOf("shared")).toEqual({ "app/user/10": "b", "app/user/2": "d" });
      expect((await statusOf("shared"))?.transfer).toMatchObject({
        waitingKeys: 0,
        changedKeys: 4,
        problem: undefined,
      });
    });
  });

  test("DK1: what others write there is corrected, also after another node leads", async () => {
    await put("app/a", "1");
    await client.documents.create("shared", { exportedPrefixes: ["app/"] });
    await cluster.eventually(async () => expect(await contentOf("shared")).toEqual({ "app/a": "1" }));
    await client.documents.open("shared").put("app/a", "wrong");
    await client.documents.open("shared").put("app/more", "wrong");
    await cluster.eventually(async () => expect(await contentOf("shared")).toEqual({ "app/a": "1" }));
    await client.cluster.transferLeadership();
    await client.documents.open("shared").delete("app/a");
    await put("app/b", "2");
    await cluster.eventually(async () => expect(await contentOf("shared")).toEqual({ "app/a": "1", "app/b": "2" }));
  });
});

describe("keys from a document", () => {
  test("DK3: local keys win, updates and deletions follow, and origins are kept", async () => {
    await put("app/local", "mine");
    await client.documents.create("other", { prefixes: ["app/"], excludedPrefixes: ["app/tmp/"] });
    const other = client.documents.open("other");
    for (const key of ["app/local", "app/a", "app/b", "app/tmp/x", "outside"]) await other.put(key, "theirs");
    await cluster.eventually(async () => {
      expect([await get("app/a"), await get("app/b")]).toEqual(["theirs", "theirs"]);
      expect((await statusOf("other"))?.transfer).toMatchObject({ waitingKeys: 0, localKeys: 1 });
    });
    expect([await get("app/local"), await get("app/tmp/x"), await get("outside")]).toEqual([
      "mine",
      undefined,
      undefined,
    ]);
    expect(await client.documents.originOf("app/a")).toMatchObject({ document: "other", isCurrent: true });
    expect(await client.documents.originOf("app/local")).toBeUndefined();

    await other.put("app/a", "new");
    await other.delete("app/b");
    await cluster.eventually(async () => expect([await get("app/a"), await get("app/b")]).toEqual(["new", undefined]));
    await put("app/a", "mine");
    await other.put("app/a", "newer");
    await other.put("app/c", "theirs");
    await cluster.eventually(async () => expect(await get("app/c")).toBe("theirs"));
    expect(await get("app/a")).toBe("mine");
    expect(await client.documents.originOf("app/a")).toMatchObject({ isCurrent: false });
  });

  test("DK5: the lowest number provides a key, and a disabled document leaves its keys", async () => {
    await client.documents.create("first", { priority: 1 });
    await client.documents.create("second", { priority: 2 });
    const [first, second] = [client.documents.open("first"), client.documents.open("second")];
    await second.put("a", "2");
    await second.put("b", "2");
    await cluster.eventually(async () => expect([await get("a"), await get("b")]).toEqual(["2", "2"]));
    await first.put("a", "1");
    await cluster.eventually(async () => expect(await get("a")).toBe("1"));
    await first.delete("a");
    await cluster.eventually(async () => expect(await get("a")).toBe("2"));
    await client.documents.change("second", { isEnabled: false });
    await second.delete("a");
    await second.put("b", "later");
    await first.put("c", "1");
    await cluster.eventually(async () => expect(await get("c")).toBe("1"));
    expect([await get("a"), await get("b")]).toEqual(["2", "2"]);
    await client.documents.change("second", { isEnabled: true });
    await cluster.eventually(async () => expect([await get("a"), await get("b")]).toEqual([undefined, "later"]));
  });

  test("the keys that a snapshot of a text replaces are deleted", async () => {
    await client.documents.create("in", { prefixes: ["page/"] });
    const [copy, doc] = [createMemoryDocument(), new Doc()];
    const provider = new YjsProvider(copy, "page", doc);
    doc.getText().insert(0, "trees");
    for (const step of ["flush", "compact"] as const) {
      await provider[step]();
      const keys = copy.list().map(({ key }) => key);
      for (const key of keys) await client.documents.open("in").put(key, (await copy.read(key)) ?? "");
      await cluster.eventually(async () => {
        const { entries } = await client.store.scan({ range: { kind: "prefix", prefix: "page/" } });
        expect(entries.map(({ key }) => key)).toEqual(keys);
      });
    }
  });

  test("DK2: two documents in a circle do not keep each other's keys alive", async () => {
    await client.documents.create("out", { exportedPrefixes: ["app/"] });
    await client.documents.create("in", { prefixes: ["app/"] });
    await client.documents.open("in").put("app/theirs", "1");
    await put("app/mine", "2");
    await cluster.eventually(async () => {
      expect(await get("app/theirs")).toBe("1");
      expect(await contentOf("out")).toEqual({ "app/mine": "2" });
    });
  });
});
