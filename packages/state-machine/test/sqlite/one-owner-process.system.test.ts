import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { FileLock } from "../../src/sqlite/file-lock.ts";
import { openSqliteStateMachine } from "../../src/sqlite/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const HOLDER = join(import.meta.dirname, "../programs/hold-state.ts");
let directory: string;
let holder: ChildProcessWithoutNullStreams | undefined;

beforeEach(async () => {
  directory = await newDirectory();
});

afterEach(async () => {
  if (holder?.exitCode === null && holder.signalCode === null) {
    holder.kill("SIGKILL");
    await once(holder, "exit");
  }
  await rm(directory, { recursive: true });
});

test("a state that another process has open is refused until that process ends, even by SIGKILL", async () => {
  holder = spawn(process.execPath, ["--conditions=@aspenjs/source", HOLDER, directory]);
  const [line] = (await once(holder.stdout, "data")) as [Buffer];
  expect(String(line)).toBe("opened\n");
  const refused = { kind: "fault", fault: { code: "in_use", message: `the state in ${directory} is already open` } };
  expect(await openSqliteStateMachine({ directory })).toEqual(refused);
  holder.kill("SIGKILL");
  await once(holder, "exit");
  await (await openMachine({ directory })).close();
});

test("a second machine in the same process is refused, until the first one is closed", async () => {
  const first = await openMachine({ directory });
  expect(await openSqliteStateMachine({ directory })).toMatchObject({ fault: { code: "in_use" } });
  expect(await first.apply([])).toMatchObject({ kind: "applied" });
  await first.close();
  await (await openMachine({ directory })).close();
  expect((await stat(join(directory, "state.lock"))).size).toBe(0);
});

test("readers share a lock, and readers and writers lock each other out", async () => {
  const path = join(directory, "some.lock");
  const writer = await FileLock.forWriting(path, 0);
  expect(FileLock.forReading(path)).toBeUndefined();
  expect(await readdir(directory)).not.toContain("some.lock-journal");
  writer?.release();
  expect(await readdir(directory)).toEqual(["some.lock"]);
  const readers = [FileLock.forReading(path), FileLock.forReading(path)];
  expect(readers).not.toContain(undefined);
  expect(await FileLock.forWriting(path, 0)).toBeUndefined();
  for (const reader of readers) reader?.release();
  (await FileLock.forWriting(path, 0))?.release();
});
