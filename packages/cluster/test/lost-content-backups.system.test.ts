/** Automatic backups while the content of a large value is lost, or out of reach. */
import { rmSync } from "node:fs";
import { mkdir, readdir, readFile, rm, stat, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createMemoryDestination } from "@aspenjs/data-directory";
import { listSeries } from "@aspenjs/data-directory/internal";
import { readBackup } from "@aspenjs/protocol";
import { afterEach, expect, test, vi } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

vi.setConfig({ testTimeout: 180_000 });
const LONG_WAIT = { timeout: 60_000, interval: 250 };
const FILM = new Uint8Array(1_100_000).fill(1);
const SONG = new Uint8Array(2_000_000).fill(2);
const { signal } = new AbortController();
let cluster: DiskCluster;
let destination: ReturnType<typeof createMemoryDestination>;
afterEach(() => cluster.dispose());

async function form(...nodeIds: readonly number[]) {
  destination = createMemoryDestination();
  const to = { ...destination, close: async () => {} };
  cluster = await DiskCluster.formWith({ backups: { to, everyMs: 1_000, keep: 1 } }, ...nodeIds);
  return cluster.connect();
}

/** Waits until the only backup has a new key, and returns how many large values it has. */
async function nextBackup(key: string): Promise<number> {
  await (await cluster.connect()).store.write({ kind: "set", key, value: Uint8Array.of(1) });
  return vi.waitFor(async () => {
    const [backup, ...others] = await contents();
    expect([backup.keys.includes(key), others]).toEqual([true, []]);
    return backup.blobCount;
  }, LONG_WAIT);
}

async function contents() {
  const backups = (await listSeries(destination, signal)).flatMap((series) => series.backups);
  return Promise.all(
    backups.map(async ({ name }) => {
      const items = await Array.fromAsync(readBackup(destination.read(name, signal)));
      const keys = items.flatMap((item) => (item.kind === "entries" ? item.entries.map(({ key }) => key) : []));
      return { keys, blobCount: items.filter(({ kind }) => kind === "blob").length };
    }),
  );
}

/** The files of the values that are about as large as the film. */
async function filmFiles(nodeId: number): Promise<string[]> {
  const directory = join(cluster.directory(nodeId), "blobs");
  const paths: string[] = [];
  for (const name of await readdir(directory, { recursive: true })) {
    const { size } = await stat(join(directory, name));
    if (size >= 1_000_000 && size < SONG.byteLength) paths.push(join(directory, name));
  }
  return paths;
}

async function failingTasks(nodeId: number) {
  const { details } = await (await cluster.connect(nodeId)).checkState({ withDetails: true });
  return details.backups.failingTasks.map(({ reason }) => reason);
}

const logged = (pattern: RegExp) =>
  expect
    .poll(() => cluster.lines.map(({ message }) => message), LONG_WAIT)
    .toContainEqual(expect.stringMatching(pattern));

const DAMAGES = {
  removed: (path: string) => rm(path),
  cut: (path: string) => truncate(path, 1_000),
  changed: async (path: string) => writeFile(path, (await readFile(path)).fill(7, 500_000, 500_001)),
};
const PLACES = {
  key: {
    write: (client) => client.store.write({ kind: "set", key: "film", value: FILM }),
    warning: /everything but the content of the key "film", which no member has/,
  },
  document: {
    write: (client) => client.documents.open("notes").put("film", FILM.subarray(100_000)),
    warning: /everything but the content of the key "film" in the document "notes"/,
  },
};

test.for(Object.keys(PLACES).flatMap((place) => Object.keys(DAMAGES).map((damage) => [place, damage])))(
  "backups go on without the value of a %s whose file is %s, and warn until it is written again",
  async ([place, damage]) => {
    const { write, warning } = PLACES[place];
    const client = await form(1);
    await client.documents.create("notes");
    await write(client);
    await client.store.write({ kind: "set", key: "song", value: SONG });
    expect(await nextBackup("before")).toBe(2);
    await DAMAGES[damage]((await filmFiles(1))[0]);
    expect(await nextBackup("after")).toBe(1);
    await logged(warning);
    await expect.poll(() => failingTasks(1), LONG_WAIT).toEqual([expect.stringMatching(warning)]);
    await write(client);
    expect(await nextBackup("rewritten")).toBe(2);
    await expect.poll(() => failingTasks(1), LONG_WAIT).toEqual([]);
  },
);

test("many files that are lost at once do not cost an attempt each", async () => {
  const { store } = await form(1);
  for (let number = 0; number < 12; number += 1) {
    await store.write({ kind: "set", key: `film/${number}`, value: FILM.subarray(number) });
  }
  expect(await nextBackup("before")).toBe(12);
  const paths = await filmFiles(1);
  const lineCount = cluster.lines.length;
  for (const path of paths) rmSync(path);
  const warning = /"film\/0".* and 7 more, which no member has/;
  await logged(warning);
  const lines = cluster.lines.slice(
    lineCount,
    cluster.lines.findIndex(({ message }) => warning.test(message)),
  );
  const attempts = lines.filter(({ message }) => message === "an automatic backup begins");
  expect(attempts.length).toBeLessThanOrEqual(3);
  expect(await nextBackup("after")).toBe(0);
});

test("KK5: the last backup with a value stays while a member that may have it is away", async () => {
  await PLACES.key.write(await form(1, 2, 3));
  expect(await nextBackup("before")).toBe(1);
  for (const nodeId of [3, 2, 1]) await cluster.stop(nodeId);
  for (const nodeId of [1, 2]) await cluster.loseBlobs(nodeId);
  await Promise.all([cluster.start(1), cluster.start(2)]);
  const failure = expect.stringMatching(/is tried again: .*the key "film".*nodes that are away \(3\)/);
  await expect
    .poll(async () => [...(await failingTasks(1)), ...(await failingTasks(2))], LONG_WAIT)
    .toContainEqual(failure);
  expect(await contents()).toMatchObject([{ blobCount: 1 }]);

  await cluster.loseBlobs(3);
  await cluster.start(3);
  expect(await nextBackup("after")).toBe(0);
  await logged(PLACES.key.warning);
});

test.for([
  ["overwritten", (path) => writeFile(path, "damage".repeat(1_000))],
  ["changed", async (path) => writeFile(path, (await readFile(path, "latin1")).replaceAll("Trees", "Weeds"), "latin1")],
  ["a directory", (path) => rm(path).then(() => mkdir(path))],
])("KK4: backups go on without a document whose file is %s, and warn of it", async ([, damage]) => {
  const { documents } = await form(1);
  const { documentId } = await documents.create("notes");
  await documents.create("intact");
  await documents.open("notes").put("title", "Trees");
  await documents.open("intact").put("film", FILM.subarray(100_000));
  await cluster.stop(1);
  const path = join(cluster.directory(1), "documents", `${documentId}.sqlite`);
  await damage(path);
  await cluster.start(1);
  expect(await nextBackup("after")).toBe(1);
  const warning = expect.stringMatching(/lacks the content of the document "notes", which this instance cannot read/);
  await expect.poll(() => failingTasks(1), LONG_WAIT).toContainEqual(warning);
  await cluster.stop(1);
  await rm(path, { recursive: true });
  await cluster.start(1);
  await (await cluster.connect()).documents.remove("notes");
  expect(await nextBackup("removed")).toBe(1);
  await expect.poll(() => failingTasks(1), LONG_WAIT).toEqual([]);
});

test("KK4: backups go on while each of three members cannot read another document", async () => {
  const { documents } = await form(1, 2, 3);
  const paths: string[] = [];
  for (const nodeId of [1, 2, 3]) {
    const { documentId } = await documents.create(`notes-${nodeId}`);
    await (await cluster.connect(nodeId)).documents.open(`notes-${nodeId}`).put("title", "Trees");
    paths.push(join(cluster.directory(nodeId), "documents", `${documentId}.sqlite`));
  }
  await Promise.all([1, 2, 3].map((nodeId) => cluster.stop(nodeId)));
  for (const path of paths) await rm(path).then(() => mkdir(path));
  await Promise.all([1, 2, 3].map((nodeId) => cluster.start(nodeId)));
  expect(await nextBackup("after")).toBe(0);
  await logged(/lacks the content of the document "notes-\d", which this instance cannot read/);
});
