import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { BackupWriter, DOCUMENT_ID_PREFIX, encodeBackupDocument, encodeBackupHead } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { StagedDocuments } from "../../fs/recovery/staged-documents.ts";
import { createMemoryDestination } from "../../memory-destination.ts";
import { documentsName } from "./document-names.ts";
import { DocumentReplay } from "./replay-documents.ts";

const seriesId = "a".repeat(16);
const { signal } = new AbortController();
const { id: documentId, keys } = createMemoryDocument();
const ZEROS = "createdMs revision logTimeMs entryCount keyCount entryBytes leaseCount blobCount blobBytes".split(" ");
const HEAD = { ...Object.fromEntries(ZEROS.map((name) => [name, 0])), clusterId: "c", release: "r" };
let root, destination, timeMs;
beforeEach(async () => {
  [root, destination, timeMs] = [await mkdtemp(join(tmpdir(), "aspen-replay-")), createMemoryDestination(), 0];
});
afterEach(() => rm(root, { recursive: true }));

/** Returns the file of a replica that has only these values, which are newer than those of earlier calls. */
async function replicaWith(values) {
  const path = join(root, `${(timeMs += 1_000)}.sqlite`);
  const document = await openDocument({ path, keys, isDirectoryLocked: true, wallMs: () => timeMs });
  for (const [key, value] of Object.entries(values)) await document.put(key, value);
  await document.close();
  return readFile(path);
}

async function store(file, { number = 2, createdMs, name: given = {}, change = (bytes) => bytes }) {
  const writer = new BackupWriter();
  const { byteLength } = file;
  const head = { ...HEAD, lastApplied: { term: 0, index: 1 }, documentCount: 1, documentBytes: byteLength };
  const bytes = Buffer.concat([
    writer.part("head", encodeBackupHead(head)),
    writer.part("document", encodeBackupDocument({ documentId, byteLength })),
    writer.part("content", file),
    writer.end(),
  ]);
  const name = documentsName({ seriesId, number, createdMs, writer: `${createdMs}`, sequence: 0, ...given });
  await destination.write(name, Readable.from([change(bytes)]), signal);
  return name;
}

async function restore({ atMs, name = "notes" } = {}) {
  const directory = await mkdtemp(join(root, "restored-"));
  const staged = new StagedDocuments(directory);
  const replay = new DocumentReplay({ destination, backup: { seriesId, number: 2 }, atMs, signal });
  const entry = (id, text) => ({ key: DOCUMENT_ID_PREFIX + id, value: Buffer.from(text) });
  replay.noteEntries([entry(documentId, "notes"), entry("b".repeat(64), "other")]);
  replay.noteEntries([entry(documentId, name)]);
  const problem = await replay.run(await destination.list("", signal), { addDocument: staged.add.bind(staged) });
  const left = (await readdir(directory)).filter((file) => !file.endsWith(".sqlite-synced"));
  if (left.length === 0) return { problem, texts: undefined };
  expect(left).toEqual([`${documentId}.sqlite`]);
  const document = await openDocument({ path: join(directory, left[0]), isDirectoryLocked: true });
  const texts = document.list().map(({ key, content }) => `${key}=${Buffer.from(content.value).toString()}`);
  await document.close();
  return { problem, texts };
}

test("KBD1: a stale replica that was stored last takes nothing back", async () => {
  await store(await replicaWith({ own: "stale", title: "old" }), { createdMs: 20 });
  await store(await replicaWith({ title: "new" }), { createdMs: 10 });
  expect(await restore()).toEqual({ texts: ["own=stale", "title=new"] });
});

test("a copy is skipped only after a later intact one of the same writer, whatever its clock says", async () => {
  const name = (sequence) => ({ writer: "ab", sequence });
  await store(await replicaWith({ first: "1" }), { createdMs: 10, name: name(1) });
  await store(await replicaWith({ second: "2" }), { createdMs: 30, name: name(2) });
  await store(await replicaWith({ third: "3" }), { createdMs: 20, name: name(3) });
  await store(await replicaWith({ cut: "4" }), {
    createdMs: 40,
    name: name(4),
    change: (bytes) => bytes.subarray(0, 5_000),
  });
  expect((await restore()).texts).toEqual(["second=2", "third=3"]);
});

test("files from before the backup, and from after the chosen time, do not count", async () => {
  await store(await replicaWith({ earlier: "1" }), { number: 1, createdMs: 5 });
  await store(await replicaWith({ title: "right" }), { number: 3, createdMs: 10 });
  await store(await replicaWith({ title: "wrong" }), { number: 3, createdMs: 11 });
  expect(await restore({ atMs: 10 })).toEqual({ texts: ["title=right"] });
});

test("KBD2: a document that was removed gets no file", async () => {
  await store(await replicaWith({ title: "secret" }), { createdMs: 10 });
  expect(await restore({ name: "" })).toEqual({});
});

test.for([
  ["cut", (bytes) => bytes.subarray(0, 5_000)],
  ["empty", (bytes) => bytes.subarray(0, 0)],
  ["changed at its start", (bytes) => bytes.fill(0, 0, 1)],
  ["changed in a document", (bytes) => bytes.fill(7, 5_000, 5_002)],
])("a file that is %s is reported, and the others apply", async ([, change]) => {
  await store(await replicaWith({ before: "1" }), { createdMs: 10 });
  const name = await store(await replicaWith({ lost: "2" }), { createdMs: 20, change });
  await store(await replicaWith({ after: "3" }), { createdMs: 30 });
  const problem = expect.stringContaining(`${name} is damaged`);
  expect(await restore()).toEqual({ problem, texts: ["after=3", "before=1"] });
});

test.for([5, 20])(
  "an intact file of time %i that holds no document does not cost the other copy",
  async (createdMs) => {
    await store(await replicaWith({ title: "kept" }), { createdMs: 10 });
    await store(Buffer.from("damage".repeat(1_000)), { createdMs });
    expect((await restore()).texts).toEqual(["title=kept"]);
  },
);

test("a destination that fails is no damage", async () => {
  await store(await replicaWith({ title: "kept" }), { createdMs: 10 });
  const { read } = destination;
  destination = {
    ...destination,
    read: (name) => read(name, AbortSignal.abort(new AspenError("unavailable", "down"))),
  };
  await expect(restore()).rejects.toThrow("down");
});
