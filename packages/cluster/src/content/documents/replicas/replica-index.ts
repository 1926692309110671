/**
 * An index of this node's document replicas, so that it can list, compare and measure them without opening them. The
 * whole index can be computed again from the replicas. A mark on a replica means that its summary may be out of date.
 *
 * Invariant
 * DP4  A replica is durably marked before it is opened, and loses the mark only together with a summary of what is
 *      durable in it.
 */
import { hash } from "node:crypto";
import type { SharedDocument, SortedStore } from "@aspenjs/docs-crdt";
import { MemoryStore, Table } from "@aspenjs/docs-crdt/internal";
import type { Logger } from "@aspenjs/runtime";
import type { ClosedFiles } from "../../../foundation/document-files.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";

export interface DocumentBytes {
  readonly fileBytes: number;
  /** The bytes of the files that hold data. It can be less than `fileBytes`, because files do not shrink. */
  readonly usedBytes: number;
}

export interface ReplicaSummary extends DocumentBytes {
  readonly fingerprint: string;
  readonly entryCount: number;
  /** A hash that is equal for replicas that have the same entries and lack the same large values. */
  readonly digest: string;
}

/** The details that the index records about a replica only when the replica is closed. */
export interface ReplicaDetails {
  readonly blobHashes: readonly string[];
  readonly heldBack: readonly string[];
}

interface Rows {
  readonly format: number;
  readonly total: DocumentBytes;
  readonly mark: true;
  readonly summary: ReplicaSummary;
  readonly blobs: readonly string[];
  readonly heldBack: readonly string[];
  /**
   * For each one-digit prefix of document ids, the XOR of the digests of those documents. `narrow` has the same for
   * three digits.
   */
  readonly coarse: string;
  readonly narrow: string;
}

const FORMAT = 1;
const COARSE_DIGITS = 1;
const NARROW_DIGITS = 3;
export const ID_DIGITS = 64;
/** The digest of an empty replica, which need not have a file. */
const NO_DIGEST = "0".repeat(64);
const NO_BYTES: DocumentBytes = { fileBytes: 0, usedBytes: 0 };

export class ReplicaIndex {
  readonly #store: SortedStore;
  #hasFailed = false;

  private constructor(store: SortedStore) {
    this.#store = store;
  }

  /**
   * Opens the index. One that is missing, damaged or of another format is started anew, with all replicas marked to be
   * read again.
   * @throws AspenError
   */
  static async open(
    files: ClosedFiles | undefined,
    isReset: boolean,
    logger: Logger,
  ): Promise<{ index: ReplicaIndex; markedIds: string[] }> {
    let index: ReplicaIndex | undefined;
    try {
      index = new ReplicaIndex((await files?.openIndex(isReset)) ?? new MemoryStore());
      if (isReset) await index.mark((await files?.list()) ?? []);
      if (index.get("format", "") === FORMAT) return { index, markedIds: Array.from(index.rows("mark"), ([id]) => id) };
    } catch (error) {
      // A full disk or a lack of resources does not mean that the index is damaged. After any other error it is
      // rebuilt.
      if (isReset || ["disk_full", "resource_exhausted"].includes(asAspenError(error).code)) {
        await index?.close();
        throw error;
      }
      logger.log("warn", "the index of documents is damaged, and is computed again");
    }
    await index?.close();
    return ReplicaIndex.open(files, true, logger);
  }

  /** Whether the index has failed and has to be opened again. */
  get hasFailed(): boolean {
    return this.#hasFailed || this.isDamaged;
  }

  get isDamaged(): boolean {
    return this.#store.damage !== undefined;
  }

  get total(): DocumentBytes {
    return this.get("total", "") ?? NO_BYTES;
  }

  get<Kind extends keyof Rows>(kind: Kind, key: string): Rows[Kind] | undefined {
    const value = this.#table(kind).get(Buffer.from(key));
    return value && (JSON.parse(Buffer.from(value).toString()) as Rows[Kind]);
  }

  *rows<Kind extends keyof Rows>(kind: Kind, prefix = "", from = prefix): Generator<[string, Rows[Kind]], void> {
    for (const { key, value } of this.#table(kind).rows({
      from: Buffer.from(from),
      before: Buffer.from(`${prefix}~`),
    })) {
      yield [Buffer.from(key).toString(), JSON.parse(Buffer.from(value).toString()) as Rows[Kind]];
    }
  }

  /**
   * Returns the digests one level down in the tree of document ids: by first digit, then by the first three digits,
   * then by whole id.
   */
  digestsBelow(prefix: string): Map<string, string> {
    const rows: Iterable<[string, string]> =
      prefix.length < NARROW_DIGITS
        ? this.rows(prefix === "" ? "coarse" : "narrow", prefix)
        : Array.from(this.rows("summary", prefix), ([documentId, { digest }]) => [documentId, digest]);
    return new Map([...rows].filter(([, digest]) => digest !== NO_DIGEST));
  }

  /**
   * Durably marks the summaries of these replicas as possibly out of date. It must be done before a replica is opened
   * (DP4).
   */
  async mark(documentIds: readonly string[]): Promise<void> {
    this.#store.transaction(() => {
      this.#set("format", "", FORMAT);
      for (const documentId of documentIds) this.#set("mark", documentId, true);
    });
    try {
      await this.#store.flush();
    } catch (error) {
      this.#hasFailed = true;
      throw error;
    }
  }

  /**
   * Stores the summary of a replica. It needs no sync, because a crash that undoes it leaves the replica marked to be
   * read again.
   * @param summary `undefined` for a removed replica
   * @param closed given when the replica is closed, and removes its mark
   */
  record(documentId: string, summary: ReplicaSummary | undefined, closed?: ReplicaDetails): void {
    this.#store.transaction(() => {
      const before = this.get("summary", documentId);
      const change = xor(before?.digest, summary?.digest);
      if (change !== NO_DIGEST) {
        const coarse = documentId.slice(0, COARSE_DIGITS);
        const narrow = documentId.slice(0, NARROW_DIGITS);
        this.#set("coarse", coarse, xor(this.get("coarse", coarse), change));
        this.#set("narrow", narrow, xor(this.get("narrow", narrow), change));
      }
      this.#set("total", "", replacedBytes(this.total, before, summary));
      this.#set("summary", documentId, summary);
      if (closed === undefined) return;
      this.#set("blobs", documentId, closed.blobHashes.length > 0 ? closed.blobHashes : undefined);
      this.#set("heldBack", documentId, closed.heldBack.length > 0 ? closed.heldBack : undefined);
      this.#set("mark", documentId, undefined);
    });
  }

  close(): Promise<void> {
    return this.#store.close();
  }

  #set<Kind extends keyof Rows>(kind: Kind, key: string, value: Rows[Kind] | undefined): void {
    if (value === undefined) this.#table(kind).delete(Buffer.from(key));
    else this.#table(kind).put(Buffer.from(key), Buffer.from(JSON.stringify(value)));
  }

  /**
   * Returns the table for a kind of row. The first letter of the kind is its key prefix, so no two kinds may share one.
   */
  #table(kind: keyof Rows): Table {
    return new Table(this.#store, kind.charAt(0));
  }
}

/** Computes the summary of a replica for the index. @throws AspenError if the replica cannot be read */
export function summarize(document: SharedDocument, fileBytes = 0): ReplicaSummary {
  document.replica.assertUsable();
  const { id, fingerprint, entryCount, usedBytes = fileBytes } = document;
  const { set } = document.replica;
  const missing = Array.from(set.blobs.missingPositions(), (position) => {
    const content = set.readAt(position)?.entry.content;
    return content?.kind === "blob" ? content.hash : "";
  });
  const digest = entryCount === 0 ? NO_DIGEST : hash("sha256", [id, fingerprint, ...missing.sort()].join(""), "hex");
  return { fingerprint, entryCount, digest, usedBytes, fileBytes };
}

function replacedBytes(total: DocumentBytes, before = NO_BYTES, after = NO_BYTES): DocumentBytes {
  return {
    fileBytes: total.fileBytes - before.fileBytes + after.fileBytes,
    usedBytes: total.usedBytes - before.usedBytes + after.usedBytes,
  };
}

function xor(left = NO_DIGEST, right = NO_DIGEST): string {
  return (BigInt(`0x${left}`) ^ BigInt(`0x${right}`)).toString(16).padStart(NO_DIGEST.length, "0");
}
