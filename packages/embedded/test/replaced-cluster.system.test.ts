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
