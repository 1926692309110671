import type { Logger } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { beforeEach, expect, test } from "vitest";
import { SharedDocument } from "../src/document/shared-document.ts";
import { limits } from "../src/limits.ts";
import { MemoryStore } from "../src/memory/memory-store.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { numberBytes, Table } from "../src/rows/table.ts";
import { ContentFetches } from "../src/sync/content-fetches.ts";
import { GossipedChanges } from "../src/sync/gossiped-changes.ts";

const clock = createVirtualClock();
let lines: string[];
const logger: Logger = { log: (_level, message) => void lines.push(message), child: () => logger };
beforeEach(() => {
  lines = [];
});

function damageNewest(rows: MemoryStore, { replica }: SharedDocument): void {
  new Table(rows, "c").put(numberBytes(replica.set.lastPosition), Uint8Array.of(1));
}

test("a damaged entry ends no fetch of content, and is logged", async () => {
  const writer = new SharedDocument(new MemoryStore(), { values: createMemoryBlobStore() });
  await writer.put("film", new Uint8Array(limits.inlineBytesMax + 1));
  const rows = new MemoryStore();
  const document = new SharedDocument(rows, { ticket: writer.createTicket() });
  await synchronize(document, writer);
  damageNewest(rows, document);
  const exchange = { fetch: () => Promise.reject(new Error("there is nothing to fetch")) };
  const providers = () => [{ peerId: "peer", addresses: [] }];
  const fetches = new ContentFetches({ exchange, document, clock, logger, providers });
  fetches.start();
  await clock.advance(1);
  fetches.close();
  expect(lines).toEqual(["the content of a value was not fetched"]);
});

test("a damaged entry is not sent by gossip, and is logged", async () => {
  const rows = new MemoryStore();
  const document = new SharedDocument(rows);
  const gossip = { join: () => () => {}, publish: () => expect.unreachable(), peersOf: () => ["peer"] };
  const changes = new GossipedChanges({ gossip, document, clock, logger });
  await document.put("title", "Trees");
  damageNewest(rows, document);
  expect(changes.publish().size).toBe(0);
  expect(lines).toEqual(["a document cannot be used"]);
});
