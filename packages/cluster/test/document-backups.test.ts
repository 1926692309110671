/** When nodes store changed documents, on virtual time. The system tests restore them. */
import { createMemoryDestination } from "@aspenjs/data-directory";
import { documentsOfName } from "@aspenjs/data-directory/internal";
import { readBackup } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const MINUTE = 60_000;
const SLOW = { heartbeatMs: 500, electionMsMin: 2_000, electionMsMax: 4_000, failoverMsMax: 600 };
const { signal } = new AbortController();
let cluster: MemoryCluster;
afterEach(() => cluster.close());

async function form(nodeIds, { everyMs = 60 * MINUTE, names = ["notes", "other"] } = {}) {
  const memory = createMemoryDestination();
  const written = [];
  const faults = { write: undefined };
  const write = async (name, ...rest) => {
    if (name.endsWith(".documents")) await faults.write?.(rest[1]);
    await memory.write(name, ...rest);
    written.push(name);
  };
  const destination = { ...memory, write, close: async () => {} };
  cluster = new MemoryCluster();
  await cluster.formWith({ backups: { destination, everyMs, restore: "none" }, config: SLOW }, ...nodeIds);
  const { leader } = await cluster.node(nodeIds[0]).controller.currentState();
  const client = await cluster.connectTo(leader);
  const namesById = new Map();
  for (const name of names) {
    namesById.set((await client.documents.create(name)).documentId, name);
    await client.documents.open(name).put("title", "Trees");
  }
  /** Describes the files of documents since the last call. */
  async function newFiles() {
    const files = [];
    for (const name of written.splice(0).filter((each) => documentsOfName(each))) {
      const items = await Array.fromAsync(readBackup(memory.read(name, signal)));
      const held = items.flatMap(({ blob, document }) => blob?.byteLength ?? namesById.get(document?.documentId) ?? []);
      files.push(held.map(String).sort().join(" "));
    }
    return files;
  }
  await cluster.pass(MINUTE);
  expect(new Set((await newFiles()).join(" ").split(" "))).toEqual(new Set(names));
  await cluster.pass(MINUTE);
  const followers = nodeIds.filter((nodeId) => nodeId !== leader);
  return { client, leader, followers, written, faults, newFiles };
}

const warnings = () => cluster.lines.filter(({ level }) => level === "warn").map(({ message }) => message);
const isolate = (nodeId, others) =>
  others.map((other) =>
    cluster.network.partition(`peer-${nodeId}`, `peer-${other}`, { how: "reset", direction: "both" }),
  );

test("KAD2: only a changed document is stored, within a minute, and an idle cluster does nothing", async () => {
  const { client, written, newFiles } = await form([1]);
  const revision = async () => (await client.store.get({ key: "any" })).revision;
  const before = await revision();
  written.length = 0;
  await cluster.pass(5 * MINUTE);
  expect([written.filter((name) => /\.(documents|changes)$/.test(name)), await revision()]).toEqual([[], before]);

  await client.documents.open("notes").put("title", "Forests");
  await cluster.pass(5_000);
  expect(await newFiles()).toEqual(["notes"]);
  for (let second = 0; second < 20; second += 1) {
    await client.documents.open("other").put("title", `${second}`);
    await cluster.pass(1_000);
  }
  expect(await newFiles()).toEqual([]);
  await cluster.pass(25_000);
  expect(await newFiles()).toEqual(["other"]);
});

test("neither a new leader nor a node that stops stores unchanged documents or large values", async () => {
  const { client, leader, followers, newFiles } = await form([1, 2, 3]);
  await client.documents.open("notes").put("film", new Uint8Array(50_000));
  await cluster.pass(10_000);
  expect(await newFiles()).toEqual(["50000 notes"]);
  await cluster.node(leader).stop();
  await cluster.pass(MINUTE);
  expect(await newFiles()).toEqual([]);
  await (await cluster.connectTo(followers[0])).documents.open("notes").put("title", "Forests");
  await Promise.all(followers.map((nodeId) => cluster.node(nodeId).stop()));
  expect(new Set(await newFiles())).toEqual(new Set(["notes"]));
});

test("KAD2: a node without a leader stores its own changes once, and KAD3: the later ones at its stop", async () => {
  const { leader, followers, newFiles } = await form([1, 2, 3]);
  const { documents } = await cluster.connectTo(followers[0]);
  isolate(followers[0], [leader, followers[1]]);
  await documents.open("notes").put("title", "Forests");
  await cluster.pass(MINUTE);
  expect(await newFiles()).toEqual(["notes"]);
  await cluster.pass(MINUTE);
  await documents.open("other").put("title", "Forests");
  await cluster.node(followers[0]).stop();
  expect(await newFiles()).toEqual(["other"]);
});

test("a node that has missed full backups gives its file a number that the next restore applies", async () => {
  const { leader, followers, written } = await form([1, 2, 3], { everyMs: MINUTE });
  const { documents } = await cluster.connectTo(followers[0]);
  isolate(followers[0], [leader, followers[1]]);
  await cluster.pass(3 * MINUTE);
  await documents.open("notes").put("title", "Forests");
  await cluster.node(followers[0]).stop();
  const [backup, file] = [".backup", ".documents"].map((end) => written.findLast((name) => name.endsWith(end)));
  expect(documentsOfName(file).number).toBeGreaterThanOrEqual(Number(backup.split("-")[2]));
});

test("KAD1: a large value is stored again once a full backup has gone without it", async () => {
  const { client, newFiles } = await form([1], { everyMs: 3 * MINUTE });
  const notes = client.documents.open("notes");
  for (const _ of [1, 2]) {
    await notes.put("film", new Uint8Array(50_000));
    await cluster.pass(MINUTE);
    expect(await newFiles()).toEqual(["50000 notes"]);
    await notes.delete("film");
    await cluster.pass(4 * MINUTE);
    expect(await newFiles()).toEqual(["notes"]);
  }
});

/** Makes every copy of the document fail. @returns a function that ends the fault */
async function damage(client, name) {
  const { documentId } = (await client.documents.list()).find((each) => each.name === name);
  const files = cluster.documentFilesOf(1);
  const writeCopy = files.writeCopy.bind(files);
  files.writeCopy = (path, rows) =>
    path.includes(documentId) ? Promise.reject(new AspenError("corrupt", "a bad page")) : writeCopy(path, rows);
  return () => delete files.writeCopy;
}

test("a document that cannot be copied is reported, and holds up no other", async () => {
  const { client, newFiles } = await form([1]);
  await damage(client, "notes");
  for (const name of ["notes", "other"]) await client.documents.open(name).put("title", "Forests");
  await cluster.pass(2 * MINUTE);
  expect(await newFiles()).toEqual(["other"]);
  expect(warnings()).toContainEqual(expect.stringContaining('the document "notes" cannot be copied: a bad page'));
});

test("KAD1: an unchanged document is stored again if a full backup could not read it", async () => {
  const { client, newFiles } = await form([1], { everyMs: 3 * MINUTE });
  const repair = await damage(client, "notes");
  await cluster.pass(1.5 * MINUTE);
  expect(warnings()).toContainEqual(expect.stringContaining('lacks the content of the document "notes"'));
  repair();
  await cluster.pass(MINUTE);
  expect(await newFiles()).toEqual(["notes"]);
});

test("KAD1: a full backup removes the receipts of documents that are gone", async () => {
  const { client } = await form([1], { everyMs: 3 * MINUTE });
  const receipts = async () => {
    const items = await Array.fromAsync(readBackup(client.backup()));
    const keys = items.flatMap(({ entries = [] }) => entries.map(({ key }) => key));
    return keys.filter((key) => key.includes("stored-documents/"));
  };
  expect(await receipts()).not.toEqual([]);
  for (const name of ["notes", "other"]) await client.documents.remove(name);
  await cluster.pass(2 * MINUTE);
  expect(await receipts()).toEqual([]);
});

test("a failing destination is reported, and gets the change when it is back", async () => {
  const { client, faults, newFiles } = await form([1]);
  const failing = async () => (await client.checkState({ withDetails: true })).details.backups.failingTasks;
  faults.write = () => Promise.reject(new AspenError("unavailable", "it is down"));
  await client.documents.open("notes").put("title", "Forests");
  await cluster.pass(MINUTE);
  expect(await failing()).toEqual([{ task: "the backup of documents", reason: expect.stringContaining("it is down") }]);
  faults.write = undefined;
  await cluster.pass(MINUTE);
  expect([await newFiles(), await failing()]).toEqual([["notes"], []]);
});

test("KAD3: a node that stops acknowledges no write after its copy, and warns if its time runs out", async () => {
  const { client, faults } = await form([1]);
  const hanging = Promise.withResolvers();
  faults.write = (aborting) => {
    hanging.resolve();
    return new Promise((_resolve, reject) => aborting.addEventListener("abort", () => reject(aborting.reason)));
  };
  await client.documents.open("notes").put("title", "Forests");
  const stopping = cluster.node(1).stop();
  await hanging.promise;
  await expect(client.documents.open("other").put("title", "Late", { deadlineMs: 1_000 })).rejects.toThrow(/stopping/);
  await stopping;
  expect(warnings()).toContainEqual(expect.stringMatching(/stops before the latest changes of documents.*has run out/));
});
