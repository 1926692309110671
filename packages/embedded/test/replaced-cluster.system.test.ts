import { cp } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { connect, open } from "../src/index.ts";
import { freePorts, scratchDirectory, SECRET } from "./places.ts";

/** Resolves with the error that ends the stream. */
function endOf(stream: AsyncIterable<unknown>): Promise<unknown> {
  return Array.fromAsync(stream).catch((error: unknown) => error);
}

test.each([
  ["another cluster", "unauthorized"],
  ["an earlier copy", "conflict"],
])("all that follows changes ends when %s answers", { timeout: 60_000 }, async (replacement, code) => {
  const root = await scratchDirectory();
  const listen = `127.0.0.1:${(await freePorts(1))[0]}`;
  const start = (name: string) => open({ directory: join(root, name), listen, peers: [listen], secret: SECRET });
  await (await start("first")).close();
  await cp(join(root, "first"), join(root, "an earlier copy"), { recursive: true });
  await using first = await start("first");
  await using client = await connect(await first.issueTicket({ access: "admin" }));
  await client.documents.create("notes");
  const document = endOf(client.documents.open("notes").changes());
  const mirror = await client.mirror("key", { onError: () => {} });
  const ends = [await client.watch("key"), await client.log.subscribe(), mirror.changes()].map(endOf);
  for (let count = 0; count < 50; count += 1) await client.put("key", "value");

  await first.close();
  await using _next = await start(replacement);
  expect(await Promise.all(ends)).toMatchObject([{ code }, { code }, { code }]);
  expect(await document).toMatchObject({ code: code === "conflict" ? "not_found" : code });
});

test.each([
  ["lacks", false],
  ["has", true],
])("CS6: all later writes count if an earlier copy %s a client's session", { timeout: 60_000 }, async (_, isCopied) => {
  const root = await scratchDirectory();
  const listen = `127.0.0.1:${(await freePorts(1))[0]}`;
  const start = (name: string) => open({ directory: join(root, name), listen, secret: SECRET });
  await using first = await start("data");
  const ticket = await first.issueTicket({ access: "write" });
  await using older = await connect(ticket);
  if (isCopied) await older.put("key", "value");
  await first.close();
  await cp(join(root, "data"), join(root, "copy"), { recursive: true });
  await using second = await start("data");
  await older.get("key");
  await older.counter("orders").add();
  await second.close();

  await using _rolledBack = await start("copy");
  await using newer = await connect(ticket);
  // The read makes a new connection, because a write over the broken one would have an unknown outcome.
  await older.get("key");
  const sums = [];
  for (const client of [newer, newer, older, newer, older]) sums.push(await client.counter("orders").add());
  expect(sums).toEqual([1, 2, 3, 4, 5]);
});
