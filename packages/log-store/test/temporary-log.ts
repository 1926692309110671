import { spawnSync } from "node:child_process";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LogIndex, StorageFault, StorageOutcome } from "@aspenjs/ports";
import { expect, type TestContext } from "vitest";
import type { ChainedLogStore } from "../src/store/chained-log-store.ts";
import { openLmdbLogStore } from "../src/lmdb/index.ts";
import { openSegmentLogStore } from "../src/segments/index.ts";
import type { OpenLogStoreOutcome } from "../src/store/open-log-store.ts";
import { commandEntry } from "../src/testing/sample-entries.ts";

export const STORE_ID = "node-1";

/** The stores that keep a log on a disk. */
export const OPENERS = { lmdb: openLmdbLogStore, segments: openSegmentLogStore } as const;
export type LogKind = keyof typeof OPENERS;

/** Returns the opener for the kind of log that a test program got as an argument. */
export function openerOf(kind: string | undefined): (typeof OPENERS)[LogKind] {
  return kind === "segments" ? OPENERS.segments : OPENERS.lmdb;
}

export async function withDirectory(run: (directory: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-log-"));
  try {
    await run(directory);
  } finally {
    await rm(directory, { recursive: true, maxRetries: 5 });
  }
}

export function storeOf(outcome: OpenLogStoreOutcome): ChainedLogStore {
  if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  return outcome.store;
}

/** The fault of an opening that must fail. */
export async function faultOf(outcome: OpenLogStoreOutcome): Promise<StorageFault> {
  if (outcome.kind === "fault") return outcome.fault;
  await outcome.store.close();
  throw new Error("the store opened, but must not");
}

export async function openLmdb(directory: string): Promise<ChainedLogStore> {
  return storeOf(await openLmdbLogStore({ directory, storeId: STORE_ID }));
}

export async function openSegments(directory: string): Promise<ChainedLogStore> {
  return storeOf(await openSegmentLogStore({ directory, storeId: STORE_ID }));
}

/** In the order of the log. */
export async function segmentNames(directory: string): Promise<readonly string[]> {
  return (await readdir(directory)).filter((name) => name.endsWith(".segment")).toSorted();
}

/** In a file system of 1 MiB, which only root can mount. */
export async function withSmallDisk(context: TestContext, run: (directory: string) => Promise<void>): Promise<void> {
  await withDirectory(async (directory) => {
    const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=1m", "none", directory], { encoding: "utf8" });
    if (mounted.status !== 0) {
      console.log(`skipped: no small file system can be mounted here: ${mounted.stderr}`);
      return context.skip();
    }
    try {
      await run(directory);
    } finally {
      expect(spawnSync("umount", ["-l", directory], { encoding: "utf8" }).stderr).toBe("");
    }
  });
}

/** Appends until the disk is full. Then the store refuses writes, and can still be read. @returns the last acknowledged index */
export async function fillDisk(store: ChainedLogStore): Promise<LogIndex> {
  let outcome: StorageOutcome = { kind: "done" };
  let acknowledged = 0;
  while (outcome.kind === "done") {
    const next = acknowledged + 1;
    outcome = await store.append({ entries: [commandEntry(1, next, 20_000)], hardState: { term: next, vote: 1 } });
    if (outcome.kind === "done") acknowledged = next;
  }
  expect(outcome.fault.code).toBe("disk_full");
  expect(acknowledged).toBeGreaterThan(10);
  expect(await store.append({ entries: [commandEntry(1, acknowledged + 2)] })).toEqual(outcome);
  expect(await store.purge({ term: 1, index: 5 })).toEqual(outcome);
  const read = store.read(1, acknowledged + 1, 10_000_000);
  expect(read.kind === "entries" && read.entries.length).toBe(acknowledged);
  return acknowledged;
}
