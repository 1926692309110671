import { DecodeError } from "@aspenjs/codec";
import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { textByteLength } from "@aspenjs/runtime/internal";
import {
  decodeBackupBlob,
  decodeBackupDocument,
  decodeBackupLeases,
  viewBackupEntries,
  type BackupDocument,
  type BackupLease,
} from "./backup-contents.ts";
import { decodeBackupHead, type BackupContents, type BackupHead } from "./backup-head.ts";
import { BackupParts, type BackupPart } from "./backup-parts.ts";

/** The items that `readBackup` yields, in the order in which they appear in a backup. */
export type BackupItem =
  | { readonly kind: "head"; readonly head: BackupHead }
  /** The entries are in key order. Their values share one buffer, which no other item uses. */
  | { readonly kind: "entries"; readonly entries: readonly KeyValueEntry[] }
  /** The leases are in the order of their ids. */
  | { readonly kind: "leases"; readonly leases: readonly BackupLease[] }
  /** The content of the blob follows in `content` items, which have `blob.byteLength` bytes together. */
  | { readonly kind: "blob"; readonly blob: ValueBlob }
  /** The file of the document follows in `content` items. */
  | { readonly kind: "document"; readonly document: BackupDocument }
  | { readonly kind: "content"; readonly bytes: Uint8Array }
  /** The backup is complete and intact. `digest` is its SHA-256. */
  | { readonly kind: "end"; readonly digest: string; readonly byteLength: number };

type Counts = { -readonly [Name in keyof BackupContents]: number };

/**
 * Reads a backup, and verifies its checksums, its order and the totals in its head.
 * @throws AspenError `corrupt`; `unsupported`: a later release wrote it; `invalid_request`: it is not a backup
 */
export async function* readBackup(source: AsyncIterable<Uint8Array>): AsyncGenerator<BackupItem, void> {
  const parts = new BackupParts();
  const check = new ContentCheck();
  for await (const chunk of source) {
    for (const part of parts.push(chunk)) {
      const item = check.read(part);
      if (item !== undefined) yield item;
    }
  }
  yield { kind: "end", digest: parts.digest, byteLength: parts.checkedBytes };
}

/** Decodes the parts, and checks that together they contain exactly the totals that the head states (PB3). */
class ContentCheck {
  readonly #counts: Counts = {
    entryCount: 0,
    keyCount: 0,
    entryBytes: 0,
    leaseCount: 0,
    blobCount: 0,
    blobBytes: 0,
    documentCount: 0,
    documentBytes: 0,
  };
  #head: BackupHead | undefined;
  #lastKey = "";
  #lastLeaseId = 0;
  #missingBytes = 0;

  /** Decodes one part. Returns `undefined` for the `end` part. @throws AspenError `corrupt` */
  read({ kind, content }: BackupPart): BackupItem | undefined {
    try {
      return this.#read(kind, content);
    } catch (error) {
      if (error instanceof DecodeError) throw new AspenError("corrupt", `the backup is damaged: ${error.message}`);
      throw error;
    }
  }

  #read(kind: BackupPart["kind"], content: Uint8Array): BackupItem | undefined {
    if (kind !== "content" && this.#missingBytes > 0) {
      throw new DecodeError("a part of a blob or a document is missing");
    }
    switch (kind) {
      case "head":
        this.#head = decodeBackupHead(content);
        return { kind, head: this.#head };
      case "entries":
        return { kind, entries: this.#entries(content) };
      case "leases":
        return { kind, leases: this.#leases(content) };
      case "blob":
        return { kind, blob: this.#blob(content) };
      case "document":
        return { kind, document: this.#document(content) };
      case "content":
        this.#missingBytes -= content.byteLength;
        if (this.#missingBytes < 0) throw new DecodeError("more content follows than announced");
        return { kind, bytes: content };
      default:
        this.#assertCounts();
        return undefined;
    }
  }

  #entries(content: Uint8Array): readonly KeyValueEntry[] {
    const entries = viewBackupEntries(content);
    for (const { key, value } of entries) {
      if (compareKeys(this.#lastKey, key) >= 0) throw new DecodeError("its keys are not in order");
      this.#lastKey = key;
      this.#counts.entryCount += 1;
      if (!key.startsWith(SYSTEM_KEY_PREFIX)) this.#counts.keyCount += 1;
      this.#counts.entryBytes += textByteLength(key) + value.byteLength;
    }
    return entries;
  }

  #leases(content: Uint8Array): readonly BackupLease[] {
    const leases = decodeBackupLeases(content);
    for (const { leaseId } of leases) {
      if (leaseId <= this.#lastLeaseId) throw new DecodeError("its leases are not in order");
      this.#lastLeaseId = leaseId;
    }
    this.#counts.leaseCount += leases.length;
    return leases;
  }

  #blob(content: Uint8Array): ValueBlob {
    const blob = decodeBackupBlob(content);
    this.#missingBytes = blob.byteLength;
    this.#counts.blobCount += 1;
    this.#counts.blobBytes += blob.byteLength;
    return blob;
  }

  #document(content: Uint8Array): BackupDocument {
    const document = decodeBackupDocument(content);
    this.#missingBytes = document.byteLength;
    this.#counts.documentCount += 1;
    this.#counts.documentBytes += document.byteLength;
    return document;
  }

  #assertCounts(): void {
    for (const [name, found] of Object.entries(this.#counts)) {
      const promised = this.#head?.[name as keyof BackupContents];
      if (found !== promised) throw new DecodeError(`its head says ${name} ${promised}, and it has ${found}`);
    }
  }
}
