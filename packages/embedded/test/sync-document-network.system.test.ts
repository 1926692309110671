import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { expect, onTestFinished, test } from "vitest";
import { syncDocument } from "../src/index.ts";
import { openForTest, scratchDirectory } from "./places.ts";

test("a replica and a node exchange small and large values, until the ticket is revoked", async () => {
  const aspen = await openForTest({ directory: await scratchDirectory(), listen: "/ip4/127.0.0.1/tcp/0" });
  await aspen.documents.create("notes");
  const remote = aspen.documents.open("notes");
  const [down, up] = ["d".repeat(100_000), "u".repeat(200_000)];
  await remote.put("down", down);
  const ticket = await remote.createTicket();
  const notes = createMemoryDocument({ ticket, values: createMemoryBlobStore(), wallMs: Date.now });
  await notes.put("up", up);
  const sync = await syncDocument(notes);
  onTestFinished(() => sync.close());
  await sync.whenSynced();
  expect(await notes.readText("down")).toBe(down);
  expect((await remote.get("up"))?.value).toHaveLength(up.length);

  await aspen.documents.revokeTicket("notes", ticket);
  await expect
    .poll(sync.getSnapshot, { timeout: 20_000 })
    .toMatchObject({ kind: "failed", error: { code: "forbidden" } });
});

test("wrong arguments are refused with an example", async () => {
  const notes = createMemoryDocument();
  const call = syncDocument as (...parameters: unknown[]) => Promise<unknown>;
  const options = [
    null,
    { ticket: "text" },
    { peer: [] },
    { peers: "a:7600" },
    { peers: [{ peerId: "a" }] },
    { logger: console },
  ];
  for (const parameters of [[], [Promise.resolve(notes)], ...options.map((each) => [notes, each])]) {
    await expect(call(...parameters)).rejects.toThrow(/Example: await syncDocument/);
  }
  await notes.close();
  await expect(syncDocument(notes)).rejects.toMatchObject({ code: "shutting_down" });
});

test("only a new replica waits for its function, and a document that was made again counts as deleted", async () => {
  const aspen = await openForTest({ directory: await scratchDirectory(), listen: "127.0.0.1:0" });
  const path = `${await scratchDirectory()}/notes.sqlite`;
  let count = 0;
  const ticket = async () => ((count += 1), (await aspen.documents.ensure("notes")).createTicket({ ttlMs: 3_600_000 }));
  await expect(openDocument({ path, ticket: () => new Response() as never })).rejects.toThrow("the text of a ticket");
  await (await openDocument({ path, ticket })).close();
  const notes = await openDocument({ path, ticket });
  onTestFinished(() => notes.close());
  await using sync = await syncDocument(notes);
  await sync.whenSynced();
  expect(count).toBe(1);
  await aspen.documents.remove("notes");
  await notes.put("title", "Trees");
  await expect.poll(sync.getSnapshot, { timeout: 20_000 }).toHaveProperty("error.details.reason", "deleted");
  expect(await notes.readText("title")).toBe("Trees");
});
