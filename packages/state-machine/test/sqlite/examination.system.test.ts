import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFile, cp, mkdir, readdir, readFile, rm, stat, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { afterEach, beforeEach, expect, test } from "vitest";
import { examineSnapshots, examineSqliteState, type StateExamination } from "../../src/sqlite/index.ts";
import { applied, openedSnapshot, takenSnapshot } from "../../src/testing/applying.ts";
import { grantOf } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const MARKER = "a value that is easy to find in a file";
let root: string;
let directory: string;
let scratches = 0;

beforeEach(async () => {
  root = await newDirectory();
  directory = join(root, "state");
});

afterEach(() => rm(root, { recursive: true }));

async function examine(examined = directory): Promise<StateExamination> {
  scratches += 1;
  const scratchDirectory = join(root, `scratch-${scratches}`);
  await mkdir(scratchDirectory);
  return examineSqliteState({ directory: examined, scratchDirectory });
}

async function openFilled(): Promise<KeyValueStateMachine> {
  const machine = await openMachine({ directory, maintenance: "inline" });
  const log = new LogScript();
  log.membership([1, 2]);
  log.command({ kind: "openSession" });
  for (let key = 0; key < 500; key += 1) log.set(`key/${key}`, `value ${key}`);
  await applied(machine, [...log.entries, log.write(grantOf(7)), log.set("marked", MARKER)]);
  return machine;
}

/** Names, contents and times of all files. */
async function pictureOf(folder: string): Promise<string> {
  const names = (await readdir(folder)).toSorted();
  const lines = names.map(async (name) => {
    const path = join(folder, name);
    const { mode, mtimeMs, ctimeMs, size } = await stat(path);
    const bytes = name === "snapshots" ? "" : await readFile(path);
    return [name, mode, mtimeMs, ctimeMs, size, createHash("sha256").update(bytes).digest("hex")].join();
  });
  return (await Promise.all(lines)).join("\n");
}

test("an examination finds the content of the state, with and without a WAL, and changes nothing", async () => {
  const machine = await openFilled();
  const { lastApplied, membership } = machine.appliedState;
  const checksum = await machine.checksum();
  const counts = { entryCount: 501, sessionCount: 1, leaseCount: 1 };
  const expected = { kind: "intact", lastApplied, membership, revision: 501, ...counts, checksum };
  // The files of a killed process: the newest commits are only in the WAL.
  const killed = join(root, "killed");
  await cp(directory, killed, { recursive: true });
  await machine.close();
  for (const examined of [directory, killed]) {
    const before = await pictureOf(examined);
    const { size: byteLength } = await stat(join(examined, "state.sqlite"));
    expect(await examine(examined)).toEqual({ ...expected, byteLength });
    expect(await pictureOf(examined)).toBe(before);
  }
});

test("an examination finds a damaged value, page, header or length, and a missing file", async () => {
  await (await openFilled()).close();
  const file = join(directory, "state.sqlite");
  const whole = await readFile(file);
  const damage = async (change: (bytes: Buffer) => void): Promise<StateExamination> => {
    const bytes = Buffer.from(whole);
    change(bytes);
    await writeFile(file, bytes);
    return examine();
  };
  const place = whole.indexOf(MARKER);
  const value = await damage((bytes) => bytes.writeUInt8(bytes.readUInt8(place) ^ 1, place));
  expect(value).toMatchObject({
    kind: "damaged",
    problem: expect.stringMatching(/do(es)? not match (its|their) checksum/),
  });
  // The header of the file has the size of its pages.
  const pageBytes = whole.readUInt16BE(16);
  const page = Math.floor(place / pageBytes) * pageBytes;
  const structure = await damage((bytes) => bytes.fill(0xff, page + 3, page + 12));
  expect(structure).toMatchObject({ kind: "damaged" });
  expect(await damage((bytes) => bytes.fill(0x20, 0, 16))).toMatchObject({ kind: "damaged" });
  await writeFile(file, whole);
  await truncate(file, whole.byteLength - 8_192);
  expect(await examine()).toMatchObject({ kind: "damaged" });
  await truncate(file, 0);
  expect(await examine()).toEqual({ kind: "damaged", problem: "the file is empty" });
  await rm(file);
  expect(await examine()).toEqual({ kind: "missing" });
});

test("an examination without room for its copy says how much it needs", async (context) => {
  await (await openFilled()).close();
  const scratchDirectory = join(root, "small");
  await mkdir(scratchDirectory);
  const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=16k", "none", scratchDirectory], { encoding: "utf8" });
  if (mounted.status !== 0) {
    console.log(`skipped: no small file system can be mounted here: ${mounted.stderr}`);
    return context.skip();
  }
  try {
    const { size: neededBytes } = await stat(join(directory, "state.sqlite"));
    const examination = await examineSqliteState({ directory, scratchDirectory });
    expect(examination).toEqual({ kind: "noRoom", neededBytes, availableBytes: 16_384 });
  } finally {
    expect(spawnSync("umount", [scratchDirectory], { encoding: "utf8" }).stderr).toBe("");
  }
});

test("an examination tells interrupted, damaged and intact snapshots apart", async () => {
  const machine = await openFilled();
  await takenSnapshot(machine);
  const source = await openedSnapshot(machine);
  const target = join(root, "target");
  const receiver = await openMachine({ directory: target, maintenance: "inline" });
  const sink = await receiver.receiveSnapshot(source.meta);
  const first = await source.read(0, 4_096);
  if (first.kind === "bytes") await sink.write(first.bytes);
  await receiver.close();
  await source.close();
  await machine.close();
  const latestEnd = source.meta.lastIncluded;
  expect(await examineSnapshots(directory)).toEqual({ latestEnd, interruptedPaths: [], damagedPaths: [] });
  await copyFile(join(directory, "state.sqlite"), join(target, "state.sqlite.staged"));
  const interruptedPaths = [join(target, "state.sqlite.staged"), join(target, "snapshots/incoming.sqlite")];
  expect(await examineSnapshots(target)).toEqual({ latestEnd: undefined, interruptedPaths, damagedPaths: [] });
  const finished = join(directory, "snapshots/snapshot-1.sqlite");
  const bytes = await readFile(finished);
  bytes.writeUInt8(bytes.readUInt8(5_000) ^ 1, 5_000);
  await writeFile(finished, bytes);
  expect(await examineSnapshots(directory)).toEqual({ latestEnd, interruptedPaths: [], damagedPaths: [finished] });
  await truncate(finished, 100);
  expect(await examineSnapshots(directory)).toEqual({
    latestEnd: undefined,
    interruptedPaths: [],
    damagedPaths: [finished],
  });
  expect(await examineSnapshots(join(root, "nowhere"))).toEqual({
    latestEnd: undefined,
    interruptedPaths: [],
    damagedPaths: [],
  });
});
