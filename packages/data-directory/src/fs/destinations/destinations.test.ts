import { mkdir, mkdtemp, readdir, rm, stat, symlink, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportedMode } from "@aspenjs/helpers/windows";
import type { BackupDestination } from "@aspenjs/ports";
import { backupDestinationCases, failingCases } from "@aspenjs/store-tests";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createSystemClock } from "@aspenjs/runtime/system";
import { createMemoryDestination } from "../../memory-destination.ts";
import { destinationAddressOf } from "./destination-address.ts";
import { DirectoryDestination } from "./directory-destination.ts";
import { openBackupDestination } from "./open-destination.ts";

const { signal } = new AbortController();
let parent: string;
let to: string;
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), "destination-"));
  to = join(parent, "backups");
});
afterEach(() => rm(parent, { recursive: true }));

async function* content(beforeEnd?: () => Promise<void>) {
  yield new Uint8Array(300_000);
  await beforeEnd?.();
}

test.for(backupDestinationCases)("memory: $name", (each) => {
  const destination = createMemoryDestination();
  return each.run({ open: () => destination });
});

test.for(backupDestinationCases)("directory: $name", (each) => each.run({ open: () => openBackupDestination(to) }));

test.for<[string, (real: BackupDestination) => Partial<BackupDestination>]>([
  ["ignores the prefix", (real) => ({ list: (_prefix, own) => real.list("", own) })],
  ["ignores the signal of a read", (real) => ({ read: (name) => real.read(name, signal) })],
  [
    "removes the old file first",
    (real) => ({ write: (name, chunks, own) => real.remove(name, own).then(() => real.write(name, chunks, own)) }),
  ],
])("the suite finds a destination that %s", async ([, plant]) => {
  const failing = await failingCases(backupDestinationCases, () => {
    const real = createMemoryDestination();
    return { open: () => ({ ...real, ...plant(real) }) };
  });
  expect(failing).not.toEqual([]);
});

test("only a write creates the directory, and it is private", async () => {
  const destination = await openBackupDestination(to);
  await destination.list("", signal);
  await destination.removeUnfinished("", signal);
  expect(await readdir(parent)).toEqual([]);
  await destination.write("a", content(), signal);
  expect([(await stat(to)).mode & 0o777, (await stat(join(to, "a"))).mode & 0o777]).toEqual(
    [0o700, 0o600].map(reportedMode),
  );
});

test.for(["volume/backups", "link", "file"])("%s is unavailable, and not empty", async (path) => {
  await symlink(join(parent, "volume"), join(parent, "link"), "junction");
  await writeFile(join(parent, "file"), "");
  const destination = await openBackupDestination(join(parent, path));
  const outcomes = await Promise.allSettled([
    destination.list("", signal),
    Array.fromAsync(destination.read("a", signal)),
    destination.write("a", content(), signal),
    destination.remove("a", signal),
    destination.removeUnfinished("", signal),
  ]);
  for (const outcome of outcomes) expect(outcome).toMatchObject({ reason: { code: "unavailable" } });
  expect(await readdir(parent)).toEqual(["file", "link"]);
});

test("removeUnfinished removes the file of an unfinished write, and nothing else", async () => {
  const destination = await openBackupDestination(to);
  await mkdir(join(to, "a-folder"), { recursive: true });
  await writeFile(join(to, "a_notes.unfinished"), "");
  const writing = destination.write(
    "a",
    content(() => destination.removeUnfinished("a", signal)),
    signal,
  );
  await expect(writing).rejects.toMatchObject({ code: "unavailable" });
  expect(await readdir(to)).toEqual(["a-folder", "a_notes.unfinished"]);
  expect(await destination.list("", signal)).toEqual([]);
  await expect(destination.remove("../a", signal)).rejects.toMatchObject({ code: "invalid_request" });
});

test.for([1, 4])("a listing with %i stats at once has each of many files once", async (statsAtOnce) => {
  const files = Array.from({ length: 150 }, (_, at) => ({ name: `a${100 + at}`, byteLength: at }));
  await Promise.all(files.map(({ name, byteLength }) => writeFile(join(parent, name), new Uint8Array(byteLength))));
  const listed = await new DirectoryDestination(parent, createSystemClock(), statsAtOnce).list("a", signal);
  expect(listed.toSorted((left, right) => left.byteLength - right.byteLength)).toEqual(files);
});

test("an aborted write removes its file", async () => {
  const destination = await openBackupDestination(to);
  const stopping = new AbortController();
  await expect(
    destination.write(
      "a",
      content(async () => stopping.abort("stop")),
      stopping.signal,
    ),
  ).rejects.toBe("stop");
  await destination.list("", signal);
  expect(await readdir(to)).toEqual([]);
});

test("a file that shrinks during a read does not look complete", async () => {
  const destination = await openBackupDestination(to);
  await destination.write("a", content(), signal);
  const reading = Array.fromAsync(destination.read("a", signal), () => truncate(join(to, "a")));
  await expect(reading).rejects.toMatchObject({ code: "unavailable" });
});

test.for([
  "",
  " s3://b",
  "s3:/x",
  "s3:x",
  "s3//x",
  "S3://b",
  "s3://",
  "s3:///x",
  "s3://b//x",
  "s3://b/../x",
  "gs://b",
  "file:///x",
  "s3://localhost:9000/b",
  "s3://key:hunter2@b/x",
  "s3://key:a/hunter2@b",
  "https://key:hunter2@localhost/b",
  "s3://b?secret=hunter2",
])("refuses %j without repeating it", async (text) => {
  await expect(openBackupDestination(text)).rejects.toMatchObject({
    code: "invalid_request",
    message: expect.not.stringContaining("hunter2"),
  });
});

test("tells directories from buckets", () => {
  for (const path of ["backups", "/mnt/a:b", "C:\\backups", "C:/backups", "s3"]) {
    expect(destinationAddressOf(path)).toEqual({ kind: "directory", path });
  }
  expect(destinationAddressOf("s3://b/")).toEqual({ kind: "s3", bucket: "b", folder: "" });
  expect(destinationAddressOf("s3://b.c/x/y/")).toEqual({ kind: "s3", bucket: "b.c", folder: "x/y" });
});
