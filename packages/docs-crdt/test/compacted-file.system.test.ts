import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Doc } from "yjs";
import { synchronize } from "../src/index.ts";
import { createMemoryDocument } from "../src/memory/index.ts";
import { openDocument, repairDocument } from "../src/sqlite/index.ts";
import { YjsProvider } from "../src/yjs/index.ts";

test("DS5: a file is repaired although its peer has compacted the damaged entry", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-compacted-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, "notes.sqlite");
  const notes = await openDocument({ path });
  const [peer, doc] = [createMemoryDocument({ ticket: notes.createTicket() }), new Doc()];
  const provider = new YjsProvider(peer, "page", doc);
  doc.getText().insert(0, "All trees");
  await provider.flush();
  await synchronize(notes, peer);
  await notes.close();
  await provider.compact();
  await writeFile(path, (await readFile(path, "latin1")).replaceAll("All trees", "All trXes"), "latin1");

  await repairDocument({ path, keys: notes.keys, fetch: async (copy) => void (await synchronize(copy, peer)) });
  const repaired = await openDocument({ path });
  const { fingerprint } = repaired;
  await repaired.close();
  expect(fingerprint).toBe(peer.fingerprint);
});
