import { join } from "node:path";
import type { SharedDocument } from "@aspenjs/docs-crdt";
import type { SnapshotReader, ValueBlob } from "@aspenjs/ports";
import type { BackupDocument } from "@aspenjs/protocol";
import { documentsIn } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { TemporaryFiles } from "../../foundation/document-files.ts";
import type { NodeDocuments } from "../documents/node-documents.ts";
import { temporaryFilesOnDisk } from "../../foundation/temporary-files.ts";
import type { CopyHooks } from "./parts/copy-hooks.ts";
import { NamedValues, type MissingKey } from "./parts/named-values.ts";

export type CopiedDocuments = Pick<
  NodeDocuments,
  "gather" | "isDamage" | "catalog" | "replicas" | "keeper" | "createTemporaryDirectory" | "temporary"
>;

/** The content of the large values of documents. */
export interface DocumentContent {
  isHere(hash: string): boolean;
  /** Fetches the blob from other members. It also resolves if no reachable member has it. @throws AspenError */
  fetch(blob: ValueBlob): Promise<void>;
}

/** Temporary files for a backup, into which the documents that a snapshot lists have been copied. */
export class DocumentCopies {
  readonly documents: readonly BackupDocument[];
  /** The hashes of the large values that the documents reference. */
  readonly blobHashes: ReadonlySet<string>;
  /** The large values that the documents reference and this node lacks. */
  readonly missingBlobs: readonly ValueBlob[];
  /** The keys whose current value is one of the missing blobs. */
  readonly missingKeys: readonly MissingKey[];
  readonly #files: TemporaryFiles;
  readonly #directory: string;

  private constructor(
    files: TemporaryFiles,
    directory: string,
    documents: readonly BackupDocument[],
    values: NamedValues,
  ) {
    this.#files = files;
    this.#directory = directory;
    this.documents = documents;
    this.blobHashes = values.hashes;
    this.missingBlobs = [...values.missing.values()];
    this.missingKeys = [...values.missingKeys.values()];
  }

  /**
   * Copies each document into a temporary file. The files must be newer than the snapshot: if they were older, a
   * restored cluster would delete the keys that it had imported from the document in between.
   * @param source `undefined` on a node without documents
   * @throws AspenError if a document of the snapshot cannot be copied
   */
  static async make(
    source: CopiedDocuments | undefined,
    snapshot: SnapshotReader,
    content: DocumentContent,
    { onGathered, onUnreadable }: CopyHooks = {},
  ): Promise<DocumentCopies | undefined> {
    using _hold = source?.keeper.hold();
    source?.catalog.refresh();
    const removedIds = new Set(source?.catalog.removedIds);
    await source?.gather({ isSkippingDamage: onUnreadable !== undefined });
    await onGathered?.();
    const { documents: listed } = await documentsIn(snapshot);
    if (listed.length === 0) return undefined;
    if (source === undefined) throw new AspenError("unsupported", "this node has no documents; ask another one");
    const files = source.temporary ?? temporaryFilesOnDisk();
    const directory = await source.createTemporaryDirectory();
    try {
      const documents: BackupDocument[] = [];
      const values = new NamedValues((hash) => content.isHere(hash));
      for (const row of listed) {
        const { name, documentId } = row;
        if (removedIds.has(documentId)) {
          throw new AspenError("unavailable", `the document "${name}" has just been removed; make the backup again`);
        }
        const path = pathOf(directory, documentId);
        const copyOpen = async (document: SharedDocument): Promise<void> => {
          await fetchAwaited(document, content);
          // The referenced blobs are collected before and after, because values may be replaced while the file is
          // written.
          values.add(name, document);
          await document.copyTo(path);
          values.add(name, document);
        };
        let outcome = await source.keeper.copyClosed(documentId, path);
        try {
          if (outcome === undefined) await source.replicas.use(row, copyOpen, { isBrief: true });
        } catch (error) {
          const isDamage = error instanceof AspenError && source.isDamage(name, error);
          if (onUnreadable === undefined || !isDamage) throw error;
          onUnreadable(row);
          outcome = "empty";
        }
        documents.push({ documentId, byteLength: outcome === "empty" ? 0 : await files.sizeOf(path) });
      }
      return new DocumentCopies(files, directory, documents, values);
    } catch (error) {
      await files.remove(directory);
      throw error;
    }
  }

  read({ documentId, byteLength }: BackupDocument): ReturnType<TemporaryFiles["read"]> {
    return byteLength === 0 ? [] : this.#files.read(pathOf(this.#directory, documentId));
  }

  remove(): Promise<void> {
    return this.#files.remove(this.#directory);
  }
}

/**
 * Fetches the blobs that the document marks as missing, and clears those marks. Otherwise the marks would be in the
 * backup, and a restored node would wait for content from a peer that it does not have.
 */
async function fetchAwaited({ replica }: SharedDocument, content: DocumentContent): Promise<void> {
  for (const position of Array.from(replica.set.blobs.missingPositions())) {
    const value = replica.set.readAt(position)?.entry.content;
    if (value?.kind !== "blob") continue;
    await content.fetch({ hash: value.hash, byteLength: value.byteLength });
    if (content.isHere(value.hash)) replica.setMissing(position, value.hash, false);
  }
}

function pathOf(directory: string, documentId: string): string {
  return join(directory, `${documentId}.sqlite`);
}
