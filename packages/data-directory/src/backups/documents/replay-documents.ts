/**
 * Applies the files of documents that follow a full backup.
 *
 * Invariants
 * KBD1  A restored document has the changes of all its intact copies, in whatever order they were stored.
 * KBD2  Only documents that the restored catalog lists are taken from these files.
 */
import type { KeyValueEntry } from "@aspenjs/kv";
import type { BackupDestination, DestinationFile, ValueBlob } from "@aspenjs/ports";
import { readBackup, type BackupDocument, type BackupItem } from "@aspenjs/protocol";
import { decodeDocumentCatalog, DOCUMENT_CATALOG_KEY, DOCUMENT_ID_PREFIX } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { BackupName } from "../destination-files.ts";
import { isDamageError } from "../read-destination.ts";
import { DOCUMENT_FILES_PREFIX, documentsAfter, type NamedDocuments } from "./document-names.ts";

export interface DocumentReplayOptions {
  readonly destination: BackupDestination;
  readonly backup: Pick<BackupName, "seriesId" | "number">;
  /** Leaves out the files that were made after this time. */
  readonly atMs?: number | undefined;
  /** Called after each file. It may throw to abandon the restore. */
  readonly onProgress?: (doneFiles: number, totalFiles: number) => void;
  readonly signal: AbortSignal;
}

export interface DocumentTarget {
  readonly addBlob: (blob: ValueBlob, content: AsyncIterable<Uint8Array>) => Promise<void>;
  /**
   * Merges a copy of a document with the one that the target has (KBD1). If `content` throws, nothing changes.
   * @param isNewest whether the copy was made after the one that the target has
   * @throws AspenError `corrupt` if one of the two is no intact document
   */
  readonly addDocument: (
    document: BackupDocument,
    content: AsyncIterable<Uint8Array>,
    isNewest: boolean,
  ) => Promise<void>;
}

export class DocumentReplay {
  readonly #options: DocumentReplayOptions;
  /** The ids of the documents in the catalog's single list, and of those with keys of their own. */
  #idsInList: ReadonlySet<string> = new Set();
  readonly #idsInRows = new Set<string>();
  /** The files that the cluster is known to have stored. */
  readonly #expectedNames = new Set<string>();

  /** For each document, the sequence number of the latest copy that was taken from each writer. */
  readonly #taken = new Map<string, Map<string, number>>();

  constructor(options: DocumentReplayOptions) {
    this.#options = options;
  }

  /** Call it with all entries of the full backup, and then with the changes. */
  noteEntries(entries: readonly KeyValueEntry[], deletedKeys: readonly string[] = []): void {
    for (const key of deletedKeys) {
      if (key.startsWith(DOCUMENT_ID_PREFIX)) this.#idsInRows.delete(key.slice(DOCUMENT_ID_PREFIX.length));
    }
    for (const entry of entries) {
      const { key } = entry;
      if (key === DOCUMENT_CATALOG_KEY) {
        const list = decodeDocumentCatalog(entry.value);
        this.#idsInList = new Set(list.documents.map(({ documentId }) => documentId));
      } else if (key.startsWith(DOCUMENT_ID_PREFIX)) {
        // The value is empty after a removal.
        this.#idsInRows[entry.value.byteLength > 0 ? "add" : "delete"](key.slice(DOCUMENT_ID_PREFIX.length));
      } else if (key.startsWith(DOCUMENT_FILES_PREFIX)) {
        this.#expectedNames.add(key.slice(DOCUMENT_FILES_PREFIX.length));
      }
    }
  }

  /**
   * Applies the files, and passes over those that are damaged or missing.
   * @param listed the files at the destination
   * @returns what was passed over, if anything was
   * @throws AspenError as the destination and the target
   */
  async run(listed: readonly DestinationFile[], target: DocumentTarget): Promise<string | undefined> {
    const { backup, atMs, onProgress } = this.#options;
    if (this.#idsInList.size + this.#idsInRows.size === 0) return undefined;
    const files = documentsAfter(
      [...new Set([...listed.map(({ name }) => name), ...this.#expectedNames])],
      backup,
      atMs,
    );
    const problems: string[] = [];
    for (const [at, file] of files.entries()) {
      // A file is unusable only if two readings say so, because the fault may be one of the transfer.
      const problem = (await this.#apply(file, target)) && (await this.#apply(file, target));
      if (problem !== undefined) problems.push(problem);
      onProgress?.(at + 1, files.length);
    }
    if (problems.length === 0) return undefined;
    const more = problems.length > 1 ? `, and ${problems.length - 1} more files of documents cannot be used` : "";
    return `${problems[0]}${more}, so documents may lack changes or large values`;
  }

  /** Each part of a file has its own checksum, so the documents before the damage count. @returns what is wrong */
  async #apply({ name, writer, sequence }: NamedDocuments, target: DocumentTarget): Promise<string | undefined> {
    const { destination, signal } = this.#options;
    const items = readBackup(destination.read(name, signal));
    // The error of the file is kept apart, because a fault of the local disk may have the same code.
    let fileError: unknown;
    const next = async (): Promise<BackupItem | void> =>
      (await items.next().catch((error: unknown) => Promise.reject((fileError = error)))).value;
    async function* contentOf({ byteLength }: ValueBlob | BackupDocument): AsyncGenerator<Uint8Array, void> {
      for (let missingBytes = byteLength; missingBytes > 0;) {
        const item = await next();
        if (item?.kind !== "content") throw (fileError = new AspenError("corrupt", "its content is incomplete"));
        missingBytes -= item.bytes.byteLength;
        yield item.bytes;
      }
    }
    let problem: string | undefined;
    try {
      for (let item = await next(); item !== undefined; item = await next()) {
        if (item.kind === "blob") await target.addBlob(item.blob, contentOf(item.blob));
        if (item.kind !== "document" || !this.#isListed(item.document.documentId)) continue;
        const { document } = item;
        const taken = this.#taken.get(document.documentId) ?? new Map<string, number>();
        // A busy document is in every file, and a merge for each of them would make the restore slow.
        if ((taken.get(writer) ?? -1) >= sequence) continue;
        try {
          await target.addDocument(document, contentOf(document), taken.size === 0);
          this.#taken.set(document.documentId, taken.set(writer, sequence));
        } catch (error) {
          if (fileError !== undefined || !AspenError.isCode(error, "corrupt")) throw error;
          problem = `a document in ${name} cannot be merged with another copy (${error.message})`;
        }
      }
      return problem;
    } catch (error) {
      if (AspenError.isCode(fileError, "not_found")) return `${name} is missing`;
      if (isDamageError(fileError)) return `${name} is damaged (${fileError.message})`;
      throw error;
    } finally {
      await items.return();
    }
  }

  #isListed(documentId: string): boolean {
    return this.#idsInList.has(documentId) || this.#idsInRows.has(documentId);
  }
}
