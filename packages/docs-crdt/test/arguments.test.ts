import { expect, test } from "vitest";
import { Doc } from "yjs";
import { synchronize, viewKey } from "../src/index.ts";
import { decodeDocumentTicket } from "../src/tickets/document-ticket.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { YjsProvider } from "../src/yjs/yjs-provider.ts";

const notes = createMemoryDocument();
const wrong = (value?: unknown): never => value as never;

test.each<() => unknown>([
  () => notes.put("a", wrong({ done: true })),
  () => notes.put("a", wrong()),
  () => notes.put(wrong(1), "a"),
  () => notes.delete(wrong()),
  () => notes.deletePrefix(wrong({ prefix: "a" })),
  () => notes.write(wrong({ kind: "delete", key: "a" })),
  () => notes.write([wrong({ kind: "set", key: "a", value: "b" })]),
  () => notes.deletePrefix(""),
  () => notes.deletePrefix("a/", wrong({ dryRun: true })),
  () => notes.write([{ kind: "deletePrefix", key: "" }]),
  () => notes.write([wrong({ kind: "put", key: "a", value: "b", ttlMs: 1 })]),
  () => notes.createTicket({ grants: [] }),
  () => notes.get(wrong(1)),
  () => notes.readText(wrong()),
  () => notes.list(wrong("todos/")),
  () => notes.entries({ prefix: wrong(1) }),
  () => notes.changes(wrong(() => {})).next(),
  () => notes.waitForContent("a", wrong(new AbortController().signal)),
  () => notes.createTicket(wrong({ access: "read" })),
  () => notes.createTicket({ grants: [wrong({ access: "admin" })] }),
  () => notes.createTicket({ peers: [wrong("host:1")] }),
  () => notes.revoke(notes.author, wrong(0)),
  () => notes.revokeTicket(wrong()),
  () => createMemoryDocument(wrong(notes.createTicket())),
  () => createMemoryDocument({ ticket: wrong(Promise.resolve("")) }),
  () => decodeDocumentTicket(wrong(null)),
  () => synchronize(notes, wrong()),
  () => viewKey(wrong(Promise.resolve(notes)), "a"),
  () => new YjsProvider(wrong("wss://example.com"), "text", new Doc()),
  () => new YjsProvider(notes, wrong(new Doc()), wrong()),
  () => new YjsProvider(notes, "text", wrong(new Doc().getText())),
  () => new YjsProvider(notes, "\uD83C", new Doc()),
  () => new YjsProvider(notes, "text", new Doc(), wrong([])),
  () => new YjsProvider(notes, "text", new Doc(), { initialContent: wrong("Welcome") }),
  () => new YjsProvider(notes, "text", new Doc(), { initialContent: (doc) => void doc.getMap().set("id", doc.guid) }),
])("wrong call %# shows the right one, and changes nothing", async (call) => {
  const refusal = { code: "invalid_request", message: expect.stringContaining("Example") };
  await expect(Promise.resolve().then(call)).rejects.toMatchObject(refusal);
  expect(notes.list()).toEqual([]);
});

test("a text that begins with a byte order mark is read as it was written", async () => {
  const document = createMemoryDocument();
  await document.put("table", "\uFEFFitem,count");
  expect(await document.readText("table")).toBe("\uFEFFitem,count");
});

test("readText rejects a value that is not UTF-8, instead of replacing its bytes", async () => {
  const document = createMemoryDocument();
  await document.put("name", Uint8Array.of(0x4a, 0xf6, 0x72, 0x67));
  await expect(document.readText("name")).rejects.toMatchObject({ code: "unsupported" });
});

test("the calls without parameters reject options, and leave the document open", async () => {
  const document = createMemoryDocument();
  const provider = new YjsProvider(document, "text", new Doc());
  const calls = [
    document.close.bind(document),
    provider.flush.bind(provider),
    provider.compact.bind(provider),
    provider.destroy.bind(provider),
  ];
  for (const call of calls) {
    const calling = Reflect.apply(call, undefined, [{ signal: AbortSignal.abort() }]);
    await expect(calling).rejects.toMatchObject({ code: "invalid_request" });
  }
  await document.put("a", "1");
  await document.close();
});

test.each([Number.NaN, new Date(5), 1e18])("a wall clock that returns %s fails only that write", async (time) => {
  let timeMs: unknown = time;
  const document = createMemoryDocument({ wallMs: () => wrong(timeMs) });
  await expect(document.put("a", "1")).rejects.toMatchObject({ code: "invalid_request" });
  timeMs = 5;
  await document.put("a", "2");
  expect(document.list()).toMatchObject([{ key: "a", timeUs: 5_000 }]);
});

test("the peers of a replica's ticket stay as they are when the caller changes the list", () => {
  const peers = [{ peerId: "office", addresses: ["address"] }];
  const document = createMemoryDocument({ ticket: notes.createTicket({ peers }) });
  document.peers[0].addresses.pop();
  expect(document.peers).toEqual(peers);
});

test("a provider rejects an awareness without methods", () => {
  const refusal = expect.objectContaining({ code: "invalid_request" });
  expect(() => new YjsProvider(notes, "text", new Doc(), { awareness: wrong({}) })).toThrow(refusal);
});

test("a key outside the ticket is forbidden, and a range leaves it out", async () => {
  const guest = createMemoryDocument({ ticket: notes.createTicket({ grants: [{ access: "read", prefix: "a/" }] }) });
  const forbidden = expect.objectContaining({ code: "forbidden" });
  expect(() => guest.get("b/1")).toThrow(forbidden);
  await expect(guest.readText("b/1")).rejects.toEqual(forbidden);
  await expect(guest.waitForContent("b/1")).rejects.toEqual(forbidden);
  expect(viewKey(guest, "b/1").getSnapshot().error).toEqual(forbidden);
  expect([guest.get("a/1"), guest.list()]).toEqual([undefined, []]);
});

test("queries without a limit return more than 1,000 results", async () => {
  const board = createMemoryDocument();
  await board.write(Array.from({ length: 1_001 }, (_, number) => ({ kind: "put", key: `c/${number}`, value: "" })));
  expect([board.list({ prefix: "c/" }).length, board.entries().length]).toEqual([1_001, 1_001]);
  expect(board.entries({ key: "c/1", prefix: "d/" })).toEqual([]);
});

test("an entry can be spread into a change", async () => {
  const board = createMemoryDocument();
  await board.put("a", "1");
  await board.write(board.list().map((entry) => ({ ...entry, kind: "delete" })));
  expect(board.list()).toEqual([]);
});
