/**
 * After a power cut, a file has the content of its last sync, and a folder has the names of its last sync. These tests
 * record both at every change of a name, and check what a power cut at that moment would leave.
 */
import { readdirSync } from "node:fs";
import type * as FileSystem from "node:fs/promises";
import { readdir } from "node:fs/promises";
import { join, relative } from "node:path";
import { withSlashes } from "@aspenjs/helpers/windows";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { applied, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { SqliteSubject, type SqliteReplica } from "../sqlite/sqlite-subject.ts";

/** A call that creates, renames or removes a file. */
interface Change {
  readonly call: string;
  /** Files whose content is durable at this moment, and names that are. */
  readonly syncedFiles: readonly string[];
  readonly durableNames: readonly string[];
}

const disk = vi.hoisted(() => ({
  onSync: (_path: string): void => {},
  onChange: (_call: string, _path: string): void => {},
  failure: undefined as Error | undefined,
  syncEnd: Promise.resolve(),
}));

vi.mock("node:fs/promises", async (importOriginal) => {
  const original = await importOriginal<typeof FileSystem>();
  return {
    ...original,
    open: async (path: string, flags: string, mode?: number) => {
      disk.onChange("open", path);
      const handle = await original.open(path, flags, mode);
      const sync = handle.sync.bind(handle);
      handle.sync = async () => {
        if (disk.failure !== undefined) throw disk.failure;
        await sync();
        await disk.syncEnd;
        disk.onSync(path);
      };
      return handle;
    },
    rename: (from: string, to: string) => {
      disk.onChange("rename", from);
      return original.rename(from, to);
    },
    rm: (path: string, options: object) => {
      disk.onChange("rm", path);
      return original.rm(path, options);
    },
  };
});

const subject = new SqliteSubject({ maintenance: "inline" });
let root = "";
let syncedFiles = new Set<string>();
let namesOfFolders = new Map<string, readonly string[]>();
let changes: Change[] = [];

beforeEach(() => {
  disk.failure = undefined;
  disk.onSync = (path) => {
    try {
      namesOfFolders.set(path, readdirSync(path));
    } catch {
      syncedFiles.add(withSlashes(relative(root, path)));
    }
  };
  disk.onChange = (call, path) => {
    const changed = `${call} ${withSlashes(relative(root, path))}`;
    changes.push({ call: changed, syncedFiles: [...syncedFiles], durableNames: durableNames() });
  };
});

afterEach(async () => {
  disk.failure = undefined;
  await subject.dispose();
});

/** Forgets all earlier syncs and changes. */
function recordFrom({ directory }: SqliteReplica): void {
  root = directory;
  syncedFiles = new Set();
  namesOfFolders = new Map();
  changes = [];
}

function durableNames(): readonly string[] {
  return [...namesOfFolders].flatMap(([folder, names]) =>
    names.map((name) => withSlashes(relative(root, join(folder, name)))),
  );
}

/** The last one, if there are several. */
function changeOf(call: string): Change {
  const change = changes.findLast((candidate) => candidate.call === call);
  if (change === undefined) throw new Error(`no "${call}" in ${changes.map((one) => one.call).join(", ")}`);
  return change;
}

async function openedReplica(): Promise<SqliteReplica> {
  const replica = await subject.openReplica();
  await applied(replica.machine, [new LogScript().set("k", "v")]);
  recordFrom(replica);
  return replica;
}

test("MQ2: the WAL has a durable name before anything is applied, also after a restart", async () => {
  const replica = await openedReplica();
  await replica.restart();
  expect(durableNames()).toEqual(expect.arrayContaining(["state.sqlite", "state.sqlite-wal"]));
});

test("MQ2: a flush syncs the WAL", async () => {
  const { machine } = await openedReplica();
  await machine.flush();
  expect([...syncedFiles]).toEqual(["state.sqlite-wal"]);
});

test("a snapshot gets its name after its content and the state are durable, and its meta after its name", async () => {
  const { machine, directory } = await openedReplica();
  await takenSnapshot(machine);
  const named = changeOf("rename snapshots/taking.sqlite");
  expect(named.syncedFiles).toEqual(expect.arrayContaining(["snapshots/taking.sqlite", "state.sqlite-wal"]));
  const described = changeOf("rename snapshots/snapshot-1.meta.new");
  expect(described.syncedFiles).toContain("snapshots/snapshot-1.meta.new");
  expect(described.durableNames).toContain("snapshots/snapshot-1.sqlite");
  const names = (await readdir(join(directory, "snapshots"))).map((name) => `snapshots/${name}`);
  expect(durableNames()).toEqual(expect.arrayContaining(names));
});

test("a snapshot is removed after the next one is durable", async () => {
  const { machine } = await openedReplica();
  await takenSnapshot(machine);
  const entry = new LogScript().set("k", "w");
  await applied(machine, [{ ...entry, index: 2 }]);
  await takenSnapshot(machine);
  const newer = ["snapshots/snapshot-2.sqlite", "snapshots/snapshot-2.meta"];
  expect(changeOf("rm snapshots/snapshot-1.meta").durableNames).toEqual(expect.arrayContaining(newer));
});

test("MQ5: an installed state gets its name after the old WAL is gone durably", async () => {
  const donor = await subject.openReplica();
  const log = new LogScript();
  await applied(donor.machine, log.sets(["a", "b"]));
  await takenSnapshot(donor.machine);
  const target = await subject.openReplica();
  recordFrom(target);
  await target.restart();
  await applied(target.machine, log.entries.slice(0, 1));
  expect(durableNames()).toContain("state.sqlite-wal");
  await installFrom(donor.machine, target.machine);
  expect(changeOf("rename snapshots/incoming.sqlite").syncedFiles).toContain("snapshots/incoming.sqlite");
  const swap = changeOf("rename state.sqlite.staged");
  expect(swap.syncedFiles).toContain("state.sqlite.staged");
  expect(swap.durableNames).not.toContain("state.sqlite-wal");
  // A state that is ahead of the log is accepted only if its snapshot is there.
  expect(swap.durableNames).toEqual(
    expect.arrayContaining(["snapshots/snapshot-1.sqlite", "snapshots/snapshot-1.meta"]),
  );
  // SQLite would apply a journal of the new state to the old one, if only the name of the journal were durable.
  expect(changeOf("open state.sqlite").durableNames).not.toContain("state.sqlite.staged");
});

test("MQ3: after a failed sync nothing is tried again and nothing is answered", async () => {
  const { machine } = await openedReplica();
  disk.failure = Object.assign(new Error("EIO: i/o error, fsync"), { code: "EIO", syscall: "fsync" });
  expect(await machine.flush()).toMatchObject({ kind: "fault", fault: { code: "io_failed" } });
  disk.failure = undefined;
  expect(await machine.flush()).toMatchObject({ kind: "fault", fault: { code: "io_failed" } });
  expect([...syncedFiles]).toEqual([]);
  const entry = { ...new LogScript().set("k", "w"), index: 2 };
  expect(await machine.apply([entry])).toMatchObject({ kind: "fault", fault: { code: "io_failed" } });
  expect(() => machine.get("k")).toThrow(expect.objectContaining({ code: "internal" }));
});

test("MQ2: a sync does not name what a flush has stored after the sync began", async () => {
  const { machine } = await openedReplica();
  const gate = Promise.withResolvers<void>();
  disk.syncEnd = gate.promise;
  const early = machine.sync?.();
  // A checksum flushes, and does not sync.
  await machine.checksum();
  gate.resolve();
  expect(await early).toMatchObject({ kind: "flushed", durable: { index: 0 } });
  expect(await machine.sync?.()).toMatchObject({ kind: "flushed", durable: { index: 1 } });
});
