import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { writeLevelIn } from "@aspenjs/kv/internal";
import { decodeBackupEntries, decodeBackupLeases } from "@aspenjs/protocol/internal";
import { afterAll, beforeAll, expect, test } from "vitest";
import { examineSqliteState } from "../../src/sqlite/index.ts";
import { applied } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const value = new Uint8Array();
const log = new LogScript();
let directory: string;
let machine: KeyValueStateMachine;

async function reopen(): Promise<void> {
  await machine.close();
  machine = await openMachine({ directory: join(directory, "state"), sqlProcessesMax: 1 });
}

beforeAll(async () => {
  directory = await newDirectory();
  machine = await openMachine({ directory: join(directory, "state") });
  await applied(machine, [log.command({ kind: "raiseWriteLevel", level: 2 })]);
  // The level must survive in a store without a revision.
  await reopen();
  await applied(machine, [
    log.command({ kind: "set", key: "a/1", value, ttlMs: 5_000 }),
    log.command({ kind: "leaseGrant", ttlMs: 9_000 }),
    log.command({ kind: "set", key: "b/1", value, ttlMs: 1_000 }),
  ]);
  await reopen();
});

afterAll(async () => {
  await machine.close();
  await rm(directory, { recursive: true });
});

test("a time to live is found by its deadline after a restart", () => {
  expect([writeLevelIn(machine), machine.revision]).toEqual([2, 2]);
  expect(machine.firstDeadlines(9, log.logTimeMs + 1_000)).toEqual([{ key: "b/1", deadlineMs: log.logTimeMs + 1_000 }]);
  expect(machine.leaseKeys(4, 9)).toEqual({ keyCount: 1, keys: ["b/1"] });
});

test("the view of leases has only granted leases", async () => {
  const read = async (keyPrefixes: readonly string[]) => {
    const sql = "SELECT * FROM leases ORDER BY lease_id";
    return (await machine.sql?.read({ sql, parameters: [], keyPrefixes, appliedIndexMin: 0, deadlineMs: 30_000 }))
      ?.rows;
  };
  const row = (leaseId: number, ttlMs: number, keyCount: number) => [leaseId, ttlMs, log.logTimeMs + ttlMs, keyCount];
  expect(await read([])).toEqual([row(3, 9_000, 0)]);
  expect(await read(["b/"])).toEqual([]);
});

test("below write level 7, a backup has the times to live as leases", async () => {
  await machine.takeSnapshot();
  const source = await machine.openSnapshot();
  const reader = (await source?.openReader?.()) ?? expect.unreachable();
  try {
    expect(reader.contents).toMatchObject({ entryCount: 2, keyCount: 2, leaseCount: 3 });
    const entries = decodeBackupEntries((await reader.entriesAfter(""))?.part ?? value);
    expect(entries.map(({ key }) => key)).toEqual(["a/1", "b/1"]);
    const leases = reader.contents.leaseParts.flatMap((part) => decodeBackupLeases(part));
    expect(leases.map((lease) => Object.values(lease).join())).toEqual(["2,5000,true", "3,9000,false", "4,1000,true"]);
  } finally {
    await reader.close();
    await source?.close();
  }
});

test("an examination counts only granted leases", async () => {
  await machine.close();
  const found = await examineSqliteState({ directory: join(directory, "state"), scratchDirectory: directory });
  expect(found).toMatchObject({ kind: "intact", entryCount: 2, leaseCount: 1 });
});

test("the times to live do not depend on how commands are batched", async () => {
  const script = new LogScript();
  const entries = [script.command({ kind: "raiseWriteLevel", level: 2 })];
  for (let step = 0; step < 600; step += 1) {
    const key = `k/${(step * step) % 41}`;
    const set = { kind: "set", key, value, ttlMs: 1_000 + ((step * 7_919) % 5_000) } as const;
    // The missing lease undoes the first operation.
    const success = [set, { kind: "set", key: "other", value, leaseId: 999_999 }] as const;
    const others = [
      { kind: "delete", key },
      { kind: "transaction", compares: [], success, failure: [] },
    ] as const;
    entries.push(script.command(others[step % 7] ?? set));
  }
  const checksums = [];
  for (const size of [1, 5, 1_000]) {
    const other = await openMachine({ directory: join(directory, `batches-${size}`) });
    for (let at = 0; at < entries.length; at += size) await applied(other, entries.slice(at, at + size));
    checksums.push(await other.checksum());
    await other.close();
  }
  expect(checksums).toEqual([checksums[0], checksums[0], checksums[0]]);
});
