/**
 * Describes the copies of a node, so that it can list, compare and measure them while they are closed. All of it can be
 * computed again from the copies.
 *
 * Invariant
 * DP4  A copy is durably marked before it is opened, and loses the mark only together with a summary of what is durable in it.
 */
import { hash } from "node:crypto";
import type { Logger } from "@aspenjs/api";
import type { SharedDocument, SortedStore } from "@aspenjs/docs-crdt";
import { Table } from "@aspenjs/docs-crdt/internal";
import { MemoryStore } from "@aspenjs/docs-crdt/memory";
import { asAspenError } from "../../background-faults.ts";
import type { ClosedFiles } from "../document-files.ts";

export interface DocumentBytes {
  readonly fileBytes: number;
  /** Files do not shrink. This part of them holds data. */
  readonly usedBytes: number;
}

export interface CopySummary extends DocumentBytes {
  readonly fingerprint: string;
  readonly entryCount: number;
  /** Equal for copies that have the same entries and lack the same content. */
  readonly digest: string;
}

/** What the index has only of a closed copy. */
export interface CopyDetails {
  readonly blobHashes: readonly string[];
  readonly heldBack: readonly string[];
}

interface Rows {
  readonly format: number;
  readonly total: DocumentBytes;
  readonly mark: true;
  readonly summary: CopySummary;
  readonly blobs: readonly string[];
  readonly heldBack: readonly string[];
  /** By a prefix of ids: the XOR of their digests. */
  readonly coarse: string;
  readonly narrow: string;
}

const FORMAT = 1;
const COARSE_DIGITS = 1;
const NARROW_DIGITS = 3;
export const ID_DIGITS = 64;
/** The digest of an empty copy, which need not have a file. */
const NO_DIGEST = "0".repeat(64);
const NO_BYTES: DocumentBytes = { fileBytes: 0, usedBytes: 0 };

export class CopyIndex {
  readonly #store: SortedStore;
  #hasFailed = false;

  private constructor(store: SortedStore) {
    this.#store = store;
  }

  /** An index that is missing, damaged or of another format starts again, with all copies marked. @throws AspenError */
  static async open(
    files: ClosedFiles | undefined,
    isReset: boolean,
    logger: Logger,
  ): Promise<{ index: CopyIndex; markedIds: string[] }> {
    let index: CopyIndex | undefined;
    try {
      index = new CopyIndex((await files?.openIndex(isReset)) ?? new MemoryStore());
      if (isReset) await index.mark((await files?.list()) ?? []);
      if (index.get("format", "") === FORMAT) return { index, markedIds: Array.from(index.rows("mark"), ([id]) => id) };
    } catch (error) {
      // Only these two say nothing about the file.
      if (isReset || ["disk_full", "resource_exhausted"].includes(asAspenError(error).code)) {
        await index?.close();
        throw error;
      }
      logger.log("warn", "the index of documents is damaged, and is computed again");
    }
    await index?.close();
    return CopyIndex.open(files, true, logger);
  }

  /** It has to be opened again. */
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

  /** The digests one level below a prefix of ids. Those of the last level belong to whole ids. */
  digestsBelow(prefix: string): Map<string, string> {
    const rows: Iterable<[string, string]> =
      prefix.length < NARROW_DIGITS
        ? this.rows(prefix === "" ? "coarse" : "narrow", prefix)
        : Array.from(this.rows("summary", prefix), ([documentId, { digest }]) => [documentId, digest]);
    return new Map([...rows].filter(([, digest]) => digest !== NO_DIGEST));
  }

  /** (DP4) */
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
   * Needs no sync: a crash that undoes it leaves the mark.
   * @param summary `undefined` for a removed copy
   * @param closed takes the mark away
   */
  record(documentId: string, summary: CopySummary | undefined, closed?: CopyDetails): void {
    this.#store.transaction(() => {
      const before = this.get("summary", documentId);
      const change = xor(before?.digest, summary?.digest);
      if (change !== NO_DIGEST) {
        const [coarse, narrow] = [documentId.slice(0, COARSE_DIGITS), documentId.slice(0, NARROW_DIGITS)];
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

  /** The kinds differ in their first letters. */
  #table(kind: keyof Rows): Table {
    return new Table(this.#store, kind.charAt(0));
  }
}

/** @throws AspenError if the copy cannot be read */
export function summarize(document: SharedDocument, fileBytes = 0): CopySummary {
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
