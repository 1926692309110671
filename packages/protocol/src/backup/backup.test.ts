import { createHash } from "node:crypto";
import type { KeyValueEntry } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { describe, expect, test } from "vitest";
import { BACKUP_HEAD } from "../../test/values/backup-values.ts";
import {
  encodeBackupBlob,
  encodeBackupDocument,
  encodeBackupEntries,
  encodeBackupLeases,
  KEYS_WITHOUT_BACKUP,
} from "./backup-contents.ts";
import { encodeBackupHead } from "./backup-head.ts";
import { BackupWriter, type BackupPart } from "./backup-parts.ts";
import { readBackup, type BackupItem } from "./read-backup.ts";

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const entries: readonly KeyValueEntry[] = [
  { key: "a", value: bytesOf("one"), createRevision: 1, modRevision: 4, version: 2 },
  { key: "b", value: bytesOf("two"), createRevision: 2, modRevision: 2, version: 1, leaseId: 7 },
];
const lease = { leaseId: 7, ttlMs: 60_000, isOwnedByKey: false };
const blob: ValueBlob = { hash: "ab".repeat(32), byteLength: 5 };
const document = { documentId: "cd".repeat(32), byteLength: 3 };

const PARTS: readonly (BackupPart & { readonly kind: Exclude<BackupPart["kind"], "end"> })[] = [
  { kind: "head", content: encodeBackupHead(BACKUP_HEAD) },
  { kind: "entries", content: encodeBackupEntries(entries) },
  { kind: "leases", content: encodeBackupLeases([lease]) },
  { kind: "blob", content: encodeBackupBlob(blob) },
  { kind: "content", content: bytesOf("he") },
  { kind: "content", content: bytesOf("llo") },
  { kind: "document", content: encodeBackupDocument(document) },
  { kind: "content", content: bytesOf("abc") },
];

function backupOf(parts: typeof PARTS, hasDeadlines = false): Buffer {
  const writer = new BackupWriter("backup", hasDeadlines);
  return Buffer.concat([...parts.map(({ kind, content }) => writer.part(kind, content)), writer.end()]);
}

/** Overwrites each chunk after its use, as a source does that reads into one buffer. */
async function* chunksOf(bytes: Uint8Array, chunkBytes: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.byteLength; at += chunkBytes) {
    const chunk = new Uint8Array(bytes.subarray(at, at + chunkBytes));
    yield chunk;
    chunk.fill(0);
  }
}

async function read(bytes: Uint8Array, chunkBytes = 64): Promise<BackupItem[]> {
  const items: BackupItem[] = [];
  for await (const item of readBackup(chunksOf(bytes, chunkBytes))) items.push(item);
  return items;
}

const whole = backupOf(PARTS);

describe("a backup", () => {
  test.each([1, 7, 64, whole.byteLength])("is read again from chunks of %i bytes", async (chunkBytes) => {
    expect(await read(whole, chunkBytes)).toEqual([
      { kind: "head", head: BACKUP_HEAD },
      { kind: "entries", entries },
      { kind: "leases", leases: [lease] },
      { kind: "blob", blob },
      { kind: "content", bytes: bytesOf("he") },
      { kind: "content", bytes: bytesOf("llo") },
      { kind: "document", document },
      { kind: "content", bytes: bytesOf("abc") },
      { kind: "end", digest: createHash("sha256").update(whole).digest("hex"), byteLength: whole.byteLength },
    ]);
  });

  test("PB2: is rejected wherever it was cut off", async () => {
    for (let length = 0; length < whole.byteLength; length += 1) {
      await expect(read(whole.subarray(0, length), 16)).rejects.toMatchObject({
        code: expect.stringMatching(/^(corrupt|invalid_request)$/),
      });
    }
  });

  test("is rejected with any byte changed", async () => {
    for (let at = 0; at < whole.byteLength; at += 1) {
      const changed = Buffer.from(whole);
      changed.writeUInt8(changed.readUInt8(at) ^ 0x10, at);
      await expect(read(changed)).rejects.toMatchObject({
        code: expect.stringMatching(/^(corrupt|unsupported|invalid_request)$/),
      });
    }
  });

  test.each([
    ["PB1: the head is not the first part", "order", [PARTS[1], PARTS[0]]],
    ["PB1: content has no blob", "order", [PARTS[0], PARTS[4]]],
    ["PB3: entries are missing", "entryCount 2, and it has 0", PARTS.toSpliced(1, 1)],
    ["PB3: content of a blob is missing", "a part of a blob or a document is missing", PARTS.slice(0, 5)],
    ["PB3: a part is there twice", "keys are not in order", PARTS.toSpliced(1, 0, PARTS[1] as never)],
  ] as const)("%s", async (_name, problem, parts) => {
    const [first] = parts;
    if (first?.kind === "head") {
      await expect(read(backupOf(parts as typeof PARTS))).rejects.toThrow(problem);
      return;
    }
    expect(() => backupOf(parts as typeof PARTS)).toThrow("PB1");
  });

  test("PB2: parts of two backups are not one", async () => {
    const other = backupOf(
      PARTS.with(0, { kind: "head", content: encodeBackupHead({ ...BACKUP_HEAD, createdMs: 1 }) }),
    );
    const headBytes = new BackupWriter().part("head", PARTS[0]?.content ?? new Uint8Array()).byteLength;
    const otherHeadBytes = other.byteLength - (whole.byteLength - headBytes);
    const mixed = Buffer.concat([whole.subarray(0, headBytes), other.subarray(otherHeadBytes)]);
    await expect(read(mixed)).rejects.toThrow("parts before it are missing");
  });

  test("of a later format is `unsupported`, and other files are not backups", async () => {
    await expect(read(bytesOf("aspen-backup 3\nwhat this release cannot know"))).rejects.toMatchObject({
      code: "unsupported",
      message: expect.stringContaining("format 3"),
    });
    await expect(read(bytesOf("SQLite format 3 and so on"))).rejects.toMatchObject({ code: "invalid_request" });
  });

  test("from write level 7 has format 2, and its entries keep their expiry", async () => {
    const expiring = entries.map((entry) => ({ ...entry, leaseId: undefined, expiry: { ttlMs: 500, deadlineMs: 7 } }));
    const parts = PARTS.with(1, { kind: "entries", content: encodeBackupEntries(expiring) });
    const bytes = backupOf(parts, true);
    expect([whole, bytes].map((each) => each.toString("latin1", 0, 15))).toEqual([
      "aspen-backup 1\n",
      "aspen-backup 2\n",
    ]);
    expect((await read(bytes))[1]).toEqual({ kind: "entries", entries: expiring });
  });

  test("may be followed by nothing", async () => {
    await expect(read(Buffer.concat([whole, Buffer.of(0)]))).rejects.toThrow("more bytes follow its end");
  });

  test("PB4: leaves out what describes nodes, tickets and sessions", () => {
    const names = KEYS_WITHOUT_BACKUP.map((key) => key.slice(1));
    expect(names).toEqual([
      "nodes",
      "roster",
      "founding",
      "secret-rotation",
      "revoked-tickets",
      "revocation-checkpoint",
      "session-key",
    ]);
  });
});
