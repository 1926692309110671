/** What `open` and `replicate` of release 0.3.0 have left when they were killed, and a backup from just before. */
import { createReadStream, readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createGunzip } from "node:zlib";
import { examineDataDirectory, restoreBackup } from "@aspenjs/data-directory/fs";
import { coordinate, open, replicate, type AspenClient } from "@aspenjs/embedded";
import { createSystemClock } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import { releasedFile, scratchDirectory, unpack } from "./releases.ts";

const RELEASE = "0.3.0";
/** All lifetimes and delays. That release did not record its clock, so the files do not age. */
const DAY_MS = 86_400_000;
const NIGHTLY = { id: "nightly", cron: "30 2 * * *", timeZone: "Europe/Berlin", nextAtMs: 1_798_421_400_000 };

async function expectContent(aspen: AspenClient): Promise<void> {
  const { entries } = await aspen.store.scan({ range: { kind: "prefix", prefix: "" } });
  const rows = entries.map(({ key, value, createRevision, modRevision, version, leaseId = 0 }) =>
    [key, Buffer.from(value).toString("base64"), createRevision, modRevision, version, leaseId].join(" "),
  );
  expect(rows).toEqual(JSON.parse(readFileSync(releasedFile(RELEASE, "keys.json"), "utf8")));
  expect((await aspen.get("large")) === "0123456789abcdef".repeat(70_000)).toBe(true);
  expect(((await aspen.ttl("expiring")) ?? 0) / DAY_MS).toBeCloseTo(1);
  const tag = await aspen.blobs.tags.get("kept");
  expect(await text(await aspen.blobs.get(tag?.hash ?? ""))).toBe("a tagged blob");
  const notes = aspen.documents.open("notes");
  expect(new TextDecoder().decode((await notes.get("title"))?.value)).toBe("Trees");
  await notes.put("title", "Forests");
}

async function expectPrimitives(aspen: AspenClient): Promise<void> {
  expect(await aspen.counter("visits").add()).toBe(43);
  expect(await aspen.sequence("orders").next()).toBe(11);
  expect(await aspen.rateLimit("logins", { limit: 3, perMs: DAY_MS }).take("ada")).toMatchObject({ ok: false });
  expect((await aspen.inspectLock("invoices")).holders).toMatchObject([{ label: "writer", token: 26 }]);
  expect(await aspen.tryLock("invoices")).toBeUndefined();
  const pool = aspen.semaphore("pool", { limit: 3 });
  expect(await pool.tryAcquire({ permits: 2 })).toBeUndefined();
  expect(await pool.tryAcquire()).toBeDefined();
  expect(await aspen.election("chief").leader()).toMatchObject({ value: "ada" });
  await using instances = await aspen.service("api").instances();
  expect(instances.get("one")).toEqual({ port: 80 });
}

async function workOn(aspen: Pick<AspenClient, "queue">, queue: string, jobCount: number): Promise<unknown[]> {
  const jobs: unknown[] = [];
  const done = Promise.withResolvers<void>();
  const worker = aspen.queue(queue).work((job) => {
    if (jobs.push(job) === jobCount) done.resolve();
  });
  await done.promise;
  await worker.close();
  return jobs;
}

async function expectQueues(aspen: AspenClient): Promise<void> {
  const mail = aspen.queue("mail");
  expect(await mail.counts()).toEqual({ waiting: 3, delayed: 1, active: 0, dead: 1 });
  expect(await mail.add({}, { id: "later" })).toMatchObject({ isAdded: false });
  expect(await workOn(aspen, "mail", 3)).toEqual([{ to: "urgent" }, { to: "first" }, { to: "second" }]);
  expect(await mail.dead.list()).toMatchObject([{ id: "dead", attempts: 1, error: "no such mailbox" }]);
  await mail.dead.retry("dead");
  expect(await workOn(aspen, "mail", 1)).toEqual([{ to: "dead" }]);
  expect(await mail.counts()).toEqual({ waiting: 0, delayed: 1, active: 0, dead: 0 });

  expect(await aspen.queue("reports").schedules()).toEqual([NIGHTLY]);
  const atNight = coordinate(aspen.store, { clock: { ...createSystemClock(), wallMs: () => NIGHTLY.nextAtMs } });
  expect(await workOn(atNight, "reports", 1)).toEqual([{ kind: "sales" }]);
  expect(await workOn(atNight, "ticks", 1)).toEqual([{ kind: "tick" }]);
}

async function expectAllData(directory: string): Promise<void> {
  await using aspen = await open({ directory, callDeadlineMs: 60_000 });
  await expectContent(aspen);
  await expectPrimitives(aspen);
  await expectQueues(aspen);
}

test("release 0.3.0: its data directory has all of its data, and its jobs run", async () => {
  const directory = join(unpack(RELEASE, "data-directory.tar.gz"), "node");
  expect(await examineDataDirectory({ directory })).toMatchObject({ version: 3, findings: [] });
  await expectAllData(directory);
});

test("release 0.3.0: its backup is restored with all of its data, and its jobs run", async () => {
  const directory = scratchDirectory();
  await restoreBackup({ directory, source: createReadStream(releasedFile(RELEASE, "backup.gz")).pipe(createGunzip()) });
  await expectAllData(directory);
});

test("release 0.3.0: a replicated machine has the commands of its snapshot and its log, and knows their ids", async () => {
  const apply = (state: string[], word: string) => ({ state: [...state, word], result: state.length + 1 });
  const directory = join(unpack(RELEASE, "replicate.tar.gz"), "words");
  await using words = await replicate({ initial: [] as string[], apply }, { directory });
  expect(await words.read()).toEqual(["aspen", "birch", "cedar"]);
  expect(await words.submit("birch", { id: "second" })).toBe(2);
  expect(await words.submit("cedar", { id: "third" })).toBe(3);
  expect(await words.submit("douglas fir")).toBe(4);
});
