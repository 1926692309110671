/** A service loses all its disks, and comes back from SeaweedFS. A restore after a kill waits 75 s, so each test has several faults. */
import { randomBytes } from "node:crypto";
import { basename } from "node:path";
import { FULL, SLOW_DOWN, type S3Fault, type S3Request } from "@aspenjs/helpers/s3-proxy";
import { startSeaweedFs, type SeaweedFs } from "@aspenjs/helpers/seaweedfs";
import { beforeAll, expect, test, vi } from "vitest";
import type { Report } from "../programs/backed-up-instance.ts";
import { createService, KEEP, PATIENT, until, WORKERS, type Service } from "./service.ts";

const KEYS = Array.from({ length: 100 }, (_, index) => `keys/${index}`);
/** With this value, a backup has two parts. */
const LARGE = randomBytes(7_000_000).toString("base64");
const NAP_MS = 90_000;
/** The instances wait for 75 s after a kill, and the test may notice the start of that wait late. */
const SILENCE_MS_MIN = 70_000;
const STALL = { kind: "stall", afterBytes: 200_000 } as const;

let server: SeaweedFs;
beforeAll(async () => {
  server = await startSeaweedFs();
  for (const [name, value] of Object.entries(server.env)) vi.stubEnv(name, value);
  return async () => {
    vi.unstubAllEnvs();
    await server.stop();
  };
}, 600_000);

test.concurrent("a kill in the middle of an upload, with more than 1,000 other objects", async () => {
  await using service = await createService(server, "upload");
  const { folder } = service;
  // These names sort before those of every series, so the first page of a listing has no file of Aspen.
  const foreign = Array.from({ length: 1_010 }, (_, index) => `aspen--${1_000 + index}.foreign`);
  for (const name of foreign) await folder.put(name);
  await startAndFill(service);
  const last = await makeLastBackup(service, STALL);
  await service.kill();
  expect(await folder.unfinished()).toContain(last.failedName);

  service.inject();
  const waitedMs = await expectRestore(service, last);
  expect(waitedMs).toBeGreaterThan(SILENCE_MS_MIN);
  expect(waitedMs).toBeLessThan(120_000);
  await until(async () => !(await folder.unfinished()).includes(last.failedName));
  await until(async () => !(await folder.names(".backup")).includes(last.names[0] ?? ""));
  expect(await folder.names(".backup")).toContain(last.name);
  expect(await folder.names(".foreign")).toEqual(foreign);
});

test.concurrent("503s, stalled connections, and a kill in the middle of a restore", async () => {
  await using service = await createService(server, "restore");
  const upload = injectOverload(service, isSecondPart);
  await startAndFill(service);
  const stalledName = await until(() => upload.stalledName);
  await until(async () => (await service.folder.names(".backup")).some((name) => name >= stalledName));
  const last = await makeLastBackup(service, SLOW_DOWN);
  await until(async () => (await service.reports()).some(warnsOf("SlowDown")));
  await service.close();

  await service.deleteDisks();
  const isDownload = ({ operation, path }: S3Request) => operation === "get" && path.endsWith(last.name);
  service.inject((request) => (isDownload(request) ? { ...STALL, afterBytes: 3_000_000 } : undefined));
  await service.start();
  await until(async () => (await service.reports()).some(waitsFor(/restores the backup .*\([1-9]0 %\)/)));
  await service.kill();

  const download = injectOverload(service, isDownload);
  await expectRestore(service, last, { keepsDisks: true });
  expect(download.stalledName).toBe(last.name);
});

test.concurrent("a full destination, a clean stop, and wrong credentials", async () => {
  await using service = await createService(server, "full");
  const { folder } = service;
  await startAndFill(service);
  const last = await makeLastBackup(service, FULL);
  const refused = new Set<string>();
  service.inject(({ operation, path }) => {
    if (operation === "part") refused.add(path);
    return operation === "part" || operation === "put" ? FULL : undefined;
  });
  await until(async () => refused.size >= KEEP && (await service.reports()).some(warnsOf("XMinioStorageFull")));
  {
    await using aspen = await service.connect();
    await aspen.put("moment", "not stored");
  }
  expect((await service.close()).every(warnsOf("stops before the latest changes"))).toBe(true);
  expect(await folder.names(".backup")).toEqual(last.names);
  expect(await folder.names(".serving")).toEqual([]);

  service.inject();
  const wrong = { AWS_SECRET_ACCESS_KEY: "wrong" };
  await service.start(wrong);
  await service.opened();
  await until(async () => (await service.reports()).every(warnsOf("AWS_SECRET_ACCESS_KEY")));
  {
    await using aspen = await service.connect();
    expect(await aspen.get("moment")).toBe("not stored");
  }
  await service.kill();

  await service.deleteDisks();
  await service.start(wrong);
  await until(async () => (await service.reports()).every(waitsFor(/AWS_SECRET_ACCESS_KEY/)));
  const sent = requestsFromNow(service);
  await until(() => sent().every((requests) => requests.length >= 5));
  expect((await service.reports()).filter(({ clusterId }) => clusterId !== undefined)).toEqual([]);
  await service.kill();

  expect(await expectRestore(service, last, { keepsDisks: true })).toBeLessThan(SILENCE_MS_MIN);
});

async function startAndFill(service: Service): Promise<void> {
  await Promise.all([service.start(), service.startWorkers()]);
  await service.opened();
  await using aspen = await service.connect();
  await Promise.all(KEYS.map((key) => aspen.put(key, key)));
  await aspen.put("large", LARGE);
  await aspen.documents.create("notes");
  await aspen.documents.open("notes").put("title", "a note");
  await aspen.queue("scheduled").schedule("tick", { everyMs: 2_000 }, "ran/schedule");
}

/**
 * Waits for a backup that has a sleeping job, and gives the fault to the second part of every later backup. Then it waits
 * for a write that only a file of changes has.
 */
async function makeLastBackup(service: Service, fault: S3Fault) {
  await using aspen = await service.connect();
  const naps = aspen.queue("naps");
  const { id } = await naps.add(NAP_MS);
  const nap = await until(() => naps.get(id).then((job) => job?.state === "delayed" && job));
  const receipt = nap.steps?.[0]?.result;
  expect(receipt).toBeTypeOf("string");
  await aspen.put("moment", "last backup");

  const writtenMs = Date.now();
  let failedName = "";
  service.inject(async (request) => {
    if (!isSecondPart(request)) return undefined;
    if (!(await service.folder.names(".backup")).some((name) => createdMsOf(name) > writtenMs)) return undefined;
    failedName = basename(request.path);
    return fault;
  });
  await until(() => failedName);
  await aspen.put("moment", "after the backup");
  const changedMs = Date.now();
  await until(async () => (await service.folder.names(".changes")).some((name) => createdMsOf(name) > changedMs));
  const names = await service.folder.names(".backup");
  expect(names).toHaveLength(KEEP);
  const name = names.at(-1) ?? "";
  expect(createdMsOf(name)).toBeLessThan(nap.dueAtMs ?? 0);
  return { name, names, failedName, nap: { id, receipt } };
}

/** Starts the instances, and checks that the service is back. @returns the milliseconds until every `open` had resolved */
async function expectRestore(
  service: Service,
  last: Awaited<ReturnType<typeof makeLastBackup>>,
  { keepsDisks = false } = {},
): Promise<number> {
  if (!keepsDisks) await service.deleteDisks();
  const sent = requestsFromNow(service);
  await service.start();
  await until(() => sent().flat().length > 0);
  const startMs = performance.now();
  const restorerCount = () => sent().filter((requests) => requests.some(({ path }) => path.endsWith(last.name))).length;
  await until(restorerCount);
  await service.opened();
  const reports = await service.reports();
  const waitedMs = performance.now() - startMs;
  expect(restorerCount()).toBe(1);
  expect(new Set(reports.map(({ clusterId }) => clusterId)).size).toBe(1);
  for (const { warnings } of reports) {
    expect(warnings.filter(({ code }) => code !== "ASPEN_BACKUP")).toMatchObject([
      { code: "ASPEN_RESTORED", message: expect.stringContaining(last.name) },
    ]);
  }

  await using aspen = await service.connect();
  expect(await aspen.get("moment")).toBe("after the backup");
  expect(await Promise.all(KEYS.map((key) => aspen.get(key)))).toEqual(KEYS);
  expect((await aspen.get("large")) === LARGE).toBe(true);
  // A new member receives documents later than keys.
  await vi.waitFor(async () => {
    const note = await aspen.documents.open("notes").get("title");
    expect(new TextDecoder().decode(note?.value)).toBe("a note");
  }, PATIENT);
  await aspen.deletePrefix("ran/");
  for (const name of [...WORKERS, "schedule"]) await until(() => aspen.get(`ran/${name}`));
  // The step before the sleep returns a random receipt, so an equal one shows that it has not run again.
  expect(await aspen.queue("naps").result(last.nap.id)).toBe(last.nap.receipt);
  return waitedMs;
}

/** Answers every fifth request with 503, and stalls the first one that matches. */
function injectOverload(service: Service, isStalled: (request: S3Request) => boolean) {
  const seen = { stalledName: "" };
  service.inject((request) => {
    if (request.number % 5 === 0) return SLOW_DOWN;
    if (seen.stalledName !== "" || !isStalled(request)) return undefined;
    seen.stalledName = basename(request.path);
    return STALL;
  });
  return seen;
}

/** Returns a function that lists the later requests of each instance. */
function requestsFromNow({ proxies }: Service) {
  const counts = proxies.map(({ requests }) => requests.length);
  return () => proxies.map(({ requests }, index) => requests.slice(counts[index]));
}

function createdMsOf(name: string): number {
  return Date.parse(name.replace(/.*-(\d{4})(\d\d)(\d\d)t(\d\d)(\d\d)(\d\d)(\d{3})z.*/, "$1-$2-$3T$4:$5:$6.$7Z"));
}

function isSecondPart({ path, query }: S3Request): boolean {
  return path.endsWith(".backup") && query.get("partNumber") === "2";
}

function warnsOf(text: string) {
  return ({ warnings }: Report) =>
    warnings.some(({ code, message }) => code === "ASPEN_BACKUP" && message.includes(text));
}

function waitsFor(reason: RegExp) {
  return ({ waits }: Report) => waits.some((wait) => reason.test(wait));
}
