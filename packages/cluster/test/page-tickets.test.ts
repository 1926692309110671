/** What a server does for pages: a narrow ticket that lasts minutes, for each of many visitors. */
import { connectClient, type AspenClient } from "@aspenjs/client";
import { coordinate } from "@aspenjs/client/libp2p";
import { MemoryStore } from "@aspenjs/docs-crdt/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";
import { startOutsidePeer } from "./outside-peer.ts";

const TTL_MS = 60_000;
const EXPIRED = { code: "unauthorized", details: { reason: "expired" } };
let cluster: MemoryCluster;
let server: AspenClient;

const issue = () => server.issueTicket({ access: "write", keyPrefixes: ["users/ada/"], ttlMs: TTL_MS });

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1);
  server = await cluster.connect();
});
afterEach(() => cluster.close());

test("a ticket for a prefix gives locks and large values below it, until it expires", async () => {
  const page = await cluster.connect(await issue());
  const large = "a".repeat(3 * 1_048_576);
  await page.put("users/ada/film", large);
  expect((await page.get("users/ada/film")) === large).toBe(true);
  await expect(page.put("users/bob/film", large)).rejects.toMatchObject({ code: "forbidden" });
  await expect(page.lock("editor")).rejects.toMatchObject({ code: "forbidden" });
  const hold = await coordinate(page.namespace("users/ada")).lock("editor");
  const errors: unknown[] = [];
  await page.mirror("users/ada/settings/", { onError: (error) => errors.push(error) });
  const changes = await page.watch("users/ada/settings/");
  const watched = changes[Symbol.asyncIterator]()
    .next()
    .catch((error: unknown) => error);

  await cluster.pass(TTL_MS + 15_000);
  expect([await watched, ...errors]).toMatchObject([EXPIRED, EXPIRED]);
  await expect(page.get("users/ada/film")).rejects.toMatchObject(EXPIRED);
  expect(hold.signal.aborted).toBe(true);
  const next = await cluster.connect(await issue());
  expect(await coordinate(next.namespace("users/ada")).tryLock("editor")).toBeDefined();
});

test("a client that gets the next ticket in time keeps its mirror and its lock", async () => {
  let ticket = await issue();
  const { clock, random, network } = cluster;
  const transport = network.createTransport("page", { gate: { mayConnect: () => true, mayUse: () => true } });
  await transport.start();
  await using page = await connectClient({ ticket: () => ticket, transport, clock, random, ownsTransport: true });
  const hold = await coordinate(page.namespace("users/ada")).lock("editor");
  const mirror = await page.mirror("users/ada/settings/");
  for (let round = 0; round < 4; round += 1) {
    await cluster.pass(TTL_MS * 0.6);
    ticket = await issue();
  }
  await server.put("users/ada/settings/theme", "dark");
  await cluster.eventually(() => expect(mirror.get("users/ada/settings/theme")).toBe("dark"));
  expect(hold.signal.aborted).toBe(false);
});

test("client tickets leave nothing in the log", async () => {
  const lastIndex = async () => (await server.cluster.getMetrics()).appliedIndex;
  await issue();
  const before = await lastIndex();
  await Promise.all(Array.from({ length: 200 }, issue));
  expect(await lastIndex()).toBe(before);
  expect(before).toBeGreaterThan(0);
});

test("a copy whose ticket has expired goes on with a new one, and sends the changes that it made in time", async () => {
  await server.documents.create("notes");
  const notes = server.documents.open("notes");
  const share = () => notes.createTicket({ grants: [{ access: "write", prefix: "ada/" }], ttlMs: TTL_MS });
  const store = new MemoryStore();
  const before = await startOutsidePeer(cluster, "page", await share(), store);
  await before.document.put("ada/offline", "1");
  await expect(before.document.put("bob/offline", "1")).rejects.toMatchObject({ code: "forbidden" });
  await cluster.pass(TTL_MS + 1_000);
  await expect(before.document.put("ada/late", "2")).rejects.toThrow("the ticket of this copy expired");
  await expect(before.syncWith(1)).rejects.toThrow("the ticket of this copy expired");
  await (await startOutsidePeer(cluster, "page again", await share(), store)).syncWith(1);
  expect((await notes.list()).values.map(({ key }) => key)).toEqual(["ada/offline"]);
});
