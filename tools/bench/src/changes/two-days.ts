/**
 * Makes the files that a cluster would have stored in two days, with the product's own encoders. A real node makes the
 * first backup, and with it the record, the secret file and the system keys.
 */
import assert from "node:assert";
import { createReadStream } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { backupName, backupOfName, changeName } from "@aspenjs/data-directory/internal";
import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import { readBackup, type BackupHead, type BackupItem } from "@aspenjs/protocol";
import {
  amendLedger,
  BackupWriter,
  CHANGE_CURSOR_KEY,
  changeFileBytes,
  encodeBackupEntries,
  encodeBackupHead,
  encodeChangeCursor,
  encodeRevision,
  type ChangePosition,
  type EncodedRevision,
} from "@aspenjs/protocol/internal";
import { sum } from "../harness/statistics.ts";

export interface History {
  /** A destination with the one backup of an empty cluster. */
  readonly seed: string;
  readonly hours: number;
  /** The writes in each file of the last hour, which a restore applies. Each earlier file has one write. */
  readonly writesPerFile: number;
}

export type StoreFile = (name: string, bytes: Buffer) => void;

/** The key and the revision of the last write, which show that a restore is complete. */
export type LastWrite = Pick<KeyValueEntry, "key" | "modRevision">;

export const FILE_SECONDS = 4;
export const FILES_AN_HOUR = 3_600 / FILE_SECONDS;
const HOUR_MS = 3_600_000;
const KEY_COUNT = 10_000;
const VALUE = Buffer.alloc(256, "v");
const PART_ENTRIES = 500;

export async function writeHistory({ seed, hours, writesPerFile }: History, store: StoreFile): Promise<LastWrite> {
  const { seriesId, head, systemEntries } = await readSeed(seed, store);
  const { logTimeMs } = head;
  const entries = new Map<string, KeyValueEntry>();
  const put = (revision: number): KeyValueEntry => {
    const key = `keys/${String(revision % KEY_COUNT).padStart(5, "0")}`;
    const { createRevision = revision, version = 0 } = entries.get(key) ?? {};
    const entry = { key, value: VALUE, createRevision, modRevision: revision, version: version + 1 };
    entries.set(key, entry);
    return entry;
  };
  for (let count = 1; count <= KEY_COUNT; count += 1) put(head.revision + count);
  let position: ChangePosition = { revision: head.revision + KEY_COUNT, hash: "0".repeat(16) };
  const startMs = Date.now() - hours * HOUR_MS;
  for (let backupNumber = 1; backupNumber <= hours; backupNumber += 1) {
    const createdMs = startMs + (backupNumber - 1) * HOUR_MS;
    const { revision, hash } = position;
    const begun = { name: backupName(seriesId, backupNumber, createdMs), logTimeMs };
    const cursor = encodeChangeCursor({
      seriesId,
      revision,
      hash,
      readRevision: revision,
      backupNumber,
      baseNumber: 1,
    });
    const system = amendLedger(systemEntries, (ledger) => ({ ...ledger, begun })).map((entry) =>
      entry.key === CHANGE_CURSOR_KEY ? { ...entry, value: cursor } : entry,
    );
    store(begun.name, backupBytes({ ...head, createdMs, revision }, system, [...entries.values()]));
    for (let file = 1; file <= FILES_AN_HOUR; file += 1) {
      const [from, wallMs] = [position, createdMs + file * FILE_SECONDS * 1_000];
      const revisions: EncodedRevision[] = [];
      while (revisions.length < (backupNumber === hours ? writesPerFile : 1)) {
        const next = position.revision + 1;
        const effects = { revision: next, puts: [put(next)], deletedKeys: [] };
        revisions.push((position = encodeRevision(position, effects, { wallMs, logTimeMs })));
      }
      const parts = changeFileBytes({ from, revisions, leases: [], blobs: [], async *readBlob() {} });
      const name = changeName({ seriesId, backupNumber, from, to: position, momentMs: wallMs }, "00000000");
      store(name, await buffer(parts));
    }
  }
  const { key, modRevision } = put(position.revision);
  return { key, modRevision };
}

/** Reads the backup of the seed, and passes on its small files. */
async function readSeed(seed: string, store: StoreFile) {
  const names = await readdir(seed);
  const backup = names.map((name) => backupOfName(name)).find((each) => each !== undefined);
  for (const name of names.filter((each) => /\.(json|configured)$/.test(each))) {
    store(name, await readFile(join(seed, name)));
  }
  if (backup === undefined) throw new Error("the first node has made no backup");
  const items: BackupItem[] = [];
  for await (const item of readBackup(createReadStream(join(seed, backup.name)))) items.push(item);
  const [first] = items;
  assert(first?.kind === "head", "a backup begins with its head");
  const systemEntries = items.flatMap((item) => (item.kind === "entries" ? item.entries : []));
  return { seriesId: backup.seriesId, head: first.head, systemEntries };
}

function backupBytes(head: BackupHead, system: readonly KeyValueEntry[], own: readonly KeyValueEntry[]): Buffer {
  const entries = [...system, ...own].sort((left, right) => compareKeys(left.key, right.key));
  const entryBytes = sum(entries.map(({ key, value }) => Buffer.byteLength(key) + value.byteLength));
  const writer = new BackupWriter();
  const counts = { entryCount: entries.length, keyCount: own.length, entryBytes };
  const parts = [writer.part("head", encodeBackupHead({ ...head, ...counts }))];
  for (let at = 0; at < entries.length; at += PART_ENTRIES) {
    parts.push(writer.part("entries", encodeBackupEntries(entries.slice(at, at + PART_ENTRIES))));
  }
  return Buffer.concat([...parts, writer.end()]);
}
