import { cpSync, readFileSync } from "node:fs";
import { cp, mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import type * as FileSystem from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withSlashes } from "@aspenjs/helpers/windows";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { withChecksum } from "@aspenjs/runtime/internal/fs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { openNodeLog } from "../src/fs/directory/node-log.ts";
import { commitStaged, makeStaging, upgradeDirectory } from "../src/fs/upgrade/directory-upgrade.ts";

/** Called before every call that changes files. */
const disk = vi.hoisted(() => ({ onChange: undefined as (() => void) | undefined }));

vi.mock("node:fs/promises", async (importOriginal) => {
  const original = await importOriginal<typeof FileSystem>();
  const observed = Object.fromEntries(
    (["mkdir", "open", "rename", "rm", "writeFile"] as const).map((name) => [
      name,
      (...given: unknown[]) => {
        disk.onChange?.();
        return (original[name] as (...args: unknown[]) => unknown)(...given);
      },
    ]),
  );
  return { ...original, ...observed };
});

const OLD = { "identity.json": 6, "old/a": "a", "old/b": "b", "state/data": "onlyonce", "state/data-wal": "tail" };
const NEW = { "identity.json": 6, "state/data": "only", "state/more/data": "once" };

let root: string;
let directory: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-upgrade-"));
  directory = join(root, "data");
  for (const folder of ["old", "state"]) await mkdir(join(directory, folder), { recursive: true });
  for (const [path, text] of Object.entries(OLD)) await writeFile(join(directory, path), String(text), { mode: 0o600 });
  const identity = JSON.stringify({ version: 6, name: "x", kept: [1] });
  await writeFile(join(directory, "identity.json"), identity);
});

afterEach(async () => {
  disk.onChange = undefined;
  await rm(root, { recursive: true });
});

/** The text of every file, and the version in place of the identity. Leaves out staged files. */
async function contentOf(folder: string): Promise<Readonly<Record<string, string | number>>> {
  const files = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = files.filter((file) => file.isFile()).map((file) => join(file.parentPath, file.name));
  const contents = paths.toSorted().flatMap((path): readonly (readonly [string, string | number])[] => {
    const name = withSlashes(path.slice(folder.length + 1));
    if (name.startsWith("upgrade/") || name === "identity.json.new") return [];
    const text = readFileSync(path, "utf8");
    return [[name, name === "identity.json" ? (JSON.parse(text) as { version: number }).version : text]];
  });
  return Object.fromEntries(contents);
}

const identityOf = (folder: string): unknown => JSON.parse(readFileSync(join(folder, "identity.json"), "utf8"));
const start = (folder: string): Promise<void> => upgradeDirectory(folder, SILENT_LOGGER);

/** Replaces one file, adds one in a new folder, removes one and a whole folder, and changes a field. */
async function splitState(folder: string): Promise<void> {
  const staging = await makeStaging(folder);
  await mkdir(join(staging, "state/more"), { recursive: true });
  await writeFile(join(staging, "state/data"), "only");
  await writeFile(join(staging, "state/more/data"), "once");
  const replaced = ["state/data", "state/more/data"];
  await commitStaged(folder, { fields: { name: "y", kept: [1] }, replaced, removed: ["state/data-wal", "old"] });
  await start(folder);
}

/** Runs the work, and returns copies from before each change, as a process that was killed there would leave them. */
async function instantsOf(folder: string, work: (folder: string) => Promise<void>): Promise<readonly string[]> {
  const instants: string[] = [];
  disk.onChange = () => {
    const copy = `${folder}-${instants.length}`;
    instants.push(copy);
    cpSync(folder, copy, { recursive: true });
  };
  await work(folder);
  disk.onChange = undefined;
  return instants;
}

test("KD1, KD2: a commit that is killed at any point has changed nothing, or is completed by the next start", async () => {
  const instants = await instantsOf(directory, splitState);
  expect(await contentOf(directory)).toEqual(NEW);
  const seen = { old: 0, committed: 0 };
  for (const [position, instant] of instants.entries()) {
    const isOld = (identityOf(instant) as { name: string }).name === "x";
    if (isOld) expect(await contentOf(instant)).toEqual(OLD);
    seen[isOld ? "old" : "committed"] += 1;
    // Some of the next starts are killed as well.
    const again = position % 16 === 0 ? await instantsOf(instant, start) : [];
    for (const later of [instant, ...again]) {
      await start(later);
      expect(await contentOf(later), later).toEqual(isOld ? OLD : NEW);
      expect(await readdir(later)).not.toContain("upgrade");
      expect(identityOf(later)).toEqual({ version: 6, name: isOld ? "x" : "y", kept: [1] });
    }
  }
  expect(seen.old).toBeGreaterThan(8);
  expect(seen.committed).toBeGreaterThan(8);
});

const FIELDS = { name: "x", kept: [1] };
const EARLIER = [
  { version: 1, fields: FIELDS, migrated: { ...FIELDS, logStore: "lmdb" } },
  { version: 1, fields: withChecksum(FIELDS), migrated: withChecksum({ ...FIELDS, logStore: "lmdb" }) },
  { version: 2, fields: FIELDS, migrated: FIELDS },
  { version: 3, fields: withChecksum(FIELDS), migrated: withChecksum(FIELDS) },
  { version: 4, fields: withChecksum(FIELDS), migrated: withChecksum(FIELDS) },
];

test.for(EARLIER)("a migration of version $version that is killed at any point loses nothing", async (row) => {
  const { version, fields, migrated } = row;
  await writeFile(join(directory, "identity.json"), JSON.stringify({ version, ...fields }));
  const instants = await instantsOf(directory, start);
  expect(instants.length).toBeGreaterThan(4);
  for (const instant of [...instants, directory]) {
    await start(instant);
    expect([identityOf(instant), await contentOf(instant)]).toEqual([{ version: 6, ...migrated }, OLD]);
  }
});

test("a migration that finds the disk full at any point says so, and loses nothing", async () => {
  const codes: unknown[] = [];
  for (let room = 0; codes.at(-1) !== "done" && room < 100; room += 1) {
    await writeFile(join(directory, "identity.json"), JSON.stringify({ version: 1, ...FIELDS }));
    let count = 0;
    disk.onChange = () => {
      count += 1;
      if (count > room) throw Object.assign(new Error("no space left"), { code: "ENOSPC", syscall: "write" });
    };
    codes.push(
      await start(directory).then(
        () => "done",
        (error: { code: unknown }) => error.code,
      ),
    );
    disk.onChange = undefined;
    await start(directory);
    expect([identityOf(directory), await contentOf(directory)]).toEqual([
      { version: 6, ...FIELDS, logStore: "lmdb" },
      OLD,
    ]);
  }
  expect(codes.filter((code) => code === "disk_full").length).toBeGreaterThan(4);
  expect(codes.at(-1)).toBe("done");
});

test("an interrupted move of the log to segment files is completed, and the log is not taken for LMDB", async () => {
  await mkdir(join(directory, "upgrade/log"), { recursive: true });
  await writeFile(join(directory, "upgrade/log/new"), "log");
  const pending = { replaced: ["log/new"], removed: [] };
  await writeFile(join(directory, "identity.json"), JSON.stringify({ version: 2, ...FIELDS, pending }));
  await start(directory);
  expect(identityOf(directory)).toEqual({ version: 6, ...FIELDS });
  expect(await contentOf(directory)).toEqual({ ...OLD, "log/new": "log" });
});

test("an identity of version 1 beside a log in segment files is not migrated", async () => {
  await (await openNodeLog({ directory: join(directory, "log"), logStore: "segments", storeId: "s" })).close();
  await writeFile(join(directory, "identity.json"), JSON.stringify({ version: 1, ...FIELDS }));
  await start(directory);
  expect(identityOf(directory)).toEqual({ version: 1, ...FIELDS });
});

test("KD3: a directory of a later version is `unsupported` and not changed, also during a commit", async () => {
  const identity = join(directory, "identity.json");
  for (const pending of [undefined, { replaced: ["state/data"], removed: ["old"] }]) {
    await writeFile(identity, JSON.stringify({ version: 7, pending }));
    await cp(directory, join(root, "before"), { recursive: true });
    await expect(upgradeDirectory(directory, SILENT_LOGGER)).rejects.toMatchObject({ code: "unsupported" });
    expect(await contentOf(directory)).toEqual(await contentOf(join(root, "before")));
  }
});

test("a commit never changes files outside of the data directory", async () => {
  for (const path of ["../data/old", "/etc/passwd", "old/../../x", "", "old//a", "a\\b"]) {
    const pending = { replaced: [], removed: [path] };
    await writeFile(join(directory, "identity.json"), JSON.stringify({ version: 6, pending }));
    await expect(upgradeDirectory(directory, SILENT_LOGGER)).rejects.toMatchObject({ code: "corrupt" });
  }
  expect(await contentOf(directory)).toEqual(OLD);
});
