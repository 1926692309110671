import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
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

test("DM8: deleted text is in neither the open file, its log, nor a backup", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-compacted-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const [path, random, doc] = [join(directory, "notes.sqlite"), new SeededRandom(1), new Doc()];
  const notes = await openDocument({ path, random });
  onTestFinished(() => notes.close());
  const provider = new YjsProvider(notes, "page", doc);
  for (let round = 0; round < 20; round += 1) {
    for (let edit = 0; edit < 20; edit += 1) {
      doc.getText().insert(0, "secret".repeat(1 + random.below(60)));
      // Rows in between make SQLite move those of the text to other pages.
      const others = [1, 2, 3].map(() => notes.put(`${random.below(100)}`, "x".repeat(random.below(500))));
      await Promise.all([provider.flush(), ...others]);
    }
    doc.getText().delete(0, doc.getText().length);
    await provider.compact();
    await notes.copyTo(`${path}.${round}`);
    for (const end of ["", "-wal", `.${round}`]) expect((await readFile(path + end)).includes("secret")).toBe(false);
  }
});
