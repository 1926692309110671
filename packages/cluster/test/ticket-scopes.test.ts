/** Indirect ways from what a ticket reaches to what it does not. */
import type { AspenClient } from "@aspenjs/client";
import { encodeValueBlob } from "@aspenjs/kv/internal";
import { afterEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";
import { startOutsidePeer } from "./outside-peer.ts";

const FORBIDDEN = { code: "forbidden" };
const SECRET = Uint8Array.from({ length: 40_000 }, (_, position) => position % 251);
const value = Buffer.from("value");
let cluster: MemoryCluster;

async function start(...nodeIds: readonly number[]): Promise<AspenClient> {
  cluster = new MemoryCluster();
  await cluster.formWith({ config: { inlineValueBytesMax: 8_192 } }, ...nodeIds);
  return cluster.connect();
}
afterEach(() => cluster.close());

const connectFor = (...keyPrefixes: readonly string[]) =>
  cluster.connect(cluster.ticket({ id: "22".repeat(16), keyPrefixes }));

test("a ticket for documents reaches no key of the cluster through an export or an import", async () => {
  const root = await start(1);
  const other = await startOutsidePeer(cluster, "other");
  await root.documents.create("exported", { exportedPrefixes: ["app/"] });
  await root.documents.create("imported", { ticket: other.share(), priority: 1 });
  const { documents } = await connectFor("documents/");
  for (const name of ["exported", "imported"]) {
    const document = documents.open(name);
    const refused = [
      () => document.put("admins/linn", "yes"),
      () => document.write([{ kind: "deletePrefix", key: "", all: true }]),
      () => document.get("app/password"),
      () => document.list(),
      () => document.changes().next(),
      () => document.createTicket({ grants: [{ access: "read", prefix: "app/" }] }),
      () => documents.remove(name),
    ];
    for (const call of refused) await expect(call(), `${name}: ${String(call)}`).rejects.toMatchObject(FORBIDDEN);
  }
  await expect(documents.create("imported", { ticket: other.share() })).rejects.toMatchObject(FORBIDDEN);
  const writer = await cluster.connect(cluster.ticket({ access: "write" }));
  await expect(writer.documents.remove("imported")).rejects.toMatchObject(FORBIDDEN);

  const both = (await connectFor("documents/", "app/")).documents;
  await both.open("imported").put("app/name", "mine");
  await both.open("exported").list();
  await both.open("exported").createTicket({ grants: [{ access: "read", prefix: "" }] });
  await expect(both.open("exported").createTicket()).rejects.toMatchObject(FORBIDDEN);
});

test("KTK4: the writer of a document gets no blob by naming its hash, and one that has the content shares it", async () => {
  const root = await start(1, 2, 3);
  const { hash, byteLength } = await root.blobs.add(SECRET, { tag: "secret" });
  await root.documents.create("notes", { prefixes: ["inbox/"] });
  const notes = root.documents.open("notes");
  await notes.put("plans/copy", SECRET);
  const ticket = await notes.createTicket({ grants: [{ access: "write", prefix: "inbox/" }] });
  const laptop = await startOutsidePeer(cluster, "laptop", ticket);
  await laptop.document.write([{ kind: "blob", key: "inbox/named", hash, byteLength }]);
  for (const nodeId of [1, 2, 3]) await cluster.eventually(() => laptop.syncWith(nodeId));
  await cluster.pass(2_000);
  for (const nodeId of [1, 2, 3]) {
    expect(await laptop.exchange.ask(`peer-${nodeId}`, [hash])).toEqual([{ kind: "absent" }]);
    const read = (await cluster.connectTo(nodeId)).documents.open("notes").get("inbox/named", { deadlineMs: 200 });
    await expect(read).rejects.toThrow(/waiting for the content/);
  }
  expect((await root.store.get({ key: "inbox/named" })).entry).toBeUndefined();

  await laptop.store.add(SECRET);
  for (const nodeId of [2, 3]) await laptop.transport.disconnect(`peer-${nodeId}`);
  await laptop.transport.disconnect("peer-1");
  await cluster.eventually(() => laptop.syncWith(1));
  await cluster.eventually(async () => {
    for (const nodeId of [1, 2, 3]) {
      const found = await cluster.node(nodeId).documents.open("notes").get("inbox/named");
      expect(Buffer.compare(found?.value ?? value, SECRET)).toBe(0);
    }
    expect((await root.store.get({ key: "inbox/named" })).entry).toBeDefined();
  });
});

test("a ticket for some keys gets no other key or blob by a transaction, a lease, a hash, a stream or a backup", async () => {
  const root = await start(1);
  const blob = await root.blobs.add(SECRET, { tag: "secret" });
  const { leaseId } = await root.store.write({ kind: "leaseGrant", ttlMs: 3_600_000 });
  await root.store.write({ kind: "set", key: "secret/a", value, leaseId });
  const client = await connectFor("app/");
  const { store, blobs, log } = client;
  const transaction = { kind: "transaction", compares: [], success: [], failure: [] } as const;
  const refused = [
    () => store.write({ ...transaction, failure: [{ kind: "get", key: "secret/a" }] }),
    () => store.write({ ...transaction, compares: [{ key: "secret/a", target: "version", operator: "=", number: 1 }] }),
    () => log.subscribe({ keyPrefixes: ["secret/"] }),
    () => store.watch({ filter: { kind: "prefix", prefix: "" } }),
    () => client.backup().next(),
  ];
  for (const call of refused) await expect(call(), String(call)).rejects.toMatchObject(FORBIDDEN);
  const attached = store.write({ ...transaction, success: [{ kind: "set", key: "app/a", value, leaseId }] });
  await expect(attached).rejects.toMatchObject(FORBIDDEN);
  await expect(store.getLease({ leaseId })).rejects.toMatchObject(FORBIDDEN);
  await expect(blobs.get(blob.hash)).rejects.toMatchObject({ code: "not_found" });
  // Bytes that read as a reference stay these bytes.
  const reference = encodeValueBlob(blob);
  await store.write({ kind: "set", key: "app/b", value: reference });
  await expect(blobs.status(blob.hash)).rejects.toMatchObject(FORBIDDEN);
});
