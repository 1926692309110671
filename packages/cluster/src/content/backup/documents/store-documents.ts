/** Writes one file of documents. It has the format of a backup, with large values and documents but without keys. */
import { join } from "node:path";
import { documentsName, type DocumentsName } from "@aspenjs/data-directory/internal";
import type { SharedDocument } from "@aspenjs/docs-crdt";
import type { BackupDestination, ValueBlob } from "@aspenjs/ports";
import type { BackupDocument } from "@aspenjs/protocol";
import {
  BackupWriter,
  encodeBackupDocument,
  encodeBackupHead,
  type CatalogedDocument,
} from "@aspenjs/protocol/internal";
import type { AspenError, Clock } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import type { TemporaryFiles } from "../../../foundation/document-files.ts";
import { temporaryFilesOnDisk } from "../../../foundation/temporary-files.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { fetchEach } from "../../../tasks/fetch-each.ts";
import type { NodeDocuments } from "../../documents/node-documents.ts";
import { summarize } from "../../documents/replicas/replica-index.ts";
import { isContentAwaited } from "../../documents/sync/proven-content.ts";
import { blobParts, totalBytes, type BackupBlobs } from "../parts/blob-parts.ts";
import { NamedValues } from "../parts/named-values.ts";
import type { StoredFile } from "./stored-documents.ts";

export interface StoreDocumentsDeps {
  readonly destination: BackupDestination;
  readonly documents: Pick<NodeDocuments, "replicas" | "keeper" | "createTemporaryDirectory" | "temporary">;
  /** `undefined` on a node that stores no large values. */
  readonly blobs: BackupBlobs | undefined;
  readonly identity: { readonly clusterId: string };
  readonly release: string;
  readonly clock: Clock;
  readonly wallMs: () => number;
}

/** The series of a file, and the number in its name. */
export type DocumentsPlace = Pick<DocumentsName, "seriesId" | "number">;

export interface DocumentsRequest extends Pick<DocumentsName, "writer" | "sequence"> {
  readonly rows: readonly CatalogedDocument[];
  /** About how large the files of these documents are. */
  readonly byteLength: number;
  /** The same content is stored in each of these places. */
  readonly places: readonly DocumentsPlace[];
  /** Whether the destination has this large value already. */
  readonly hasValue: (hash: string) => boolean;
}

export interface DocumentsOutcome extends StoredFile {
  /** The documents that could not be copied. */
  readonly failures: { readonly name: string; readonly error: AspenError }[];
  /** The keys whose content neither this node nor the destination has. An awaited one is still on its way here. */
  readonly missingKeys: { readonly document: string; readonly key: string; readonly isAwaited: boolean }[];
}

/** Documents belong to no log entry, so the head has the lowest position that the format allows. */
const WITHOUT_KEYS = {
  lastApplied: { term: 0, index: 1 },
  revision: 0,
  logTimeMs: 0,
  entryCount: 0,
  keyCount: 0,
  entryBytes: 0,
  leaseCount: 0,
};

/**
 * Copies the documents, and stores those that can be read.
 * @throws AspenError as the destination; `unavailable` if a large value turns out to be damaged; `disk_full`
 */
export async function storeDocuments(
  { rows, byteLength, places, hasValue, writer, sequence }: DocumentsRequest,
  deps: StoreDocumentsDeps,
  signal: AbortSignal,
): Promise<DocumentsOutcome> {
  const { destination, documents, blobs, clock, wallMs } = deps;
  const outcome: DocumentsOutcome = { names: [], digests: new Map(), hashes: [], failures: [], missingKeys: [] };
  const files = documents.temporary ?? temporaryFilesOnDisk();
  const directory = await documents.createTemporaryDirectory(byteLength);
  const copies: Copy[] = [];
  const newBlobs = new Map<string, ValueBlob>();
  const holds: { release(): void }[] = [];
  /** @returns the digest from before the copy */
  const copyOpen = async (name: string, document: SharedDocument, path: string): Promise<string> => {
    const { digest } = summarize(document);
    // The large values are collected before and after, because they may be replaced while the file is written.
    const values = new NamedValues((hash) => hasValue(hash) || blobs?.find(hash) !== undefined);
    values.add(name, document);
    await document.copyTo(path);
    values.add(name, document);
    const found = [...values.hashes].flatMap((hash) => (hasValue(hash) ? undefined : blobs?.find(hash)) ?? []);
    if (blobs !== undefined) holds.push(blobs.hold(found));
    for (const blob of found) newBlobs.set(blob.hash, blob);
    for (const { key } of values.missingKeys.values()) {
      outcome.missingKeys.push({ document: name, key, isAwaited: isContentAwaited(document, key) });
    }
    return digest;
  };
  const copy = async (row: CatalogedDocument): Promise<void> => {
    const { name, documentId } = row;
    const path = join(directory, `${documentId}.sqlite`);
    const indexed = (await documents.replicas.index()).get("summary", documentId)?.digest;
    const digest =
      indexed !== undefined && (await documents.keeper.copyClosed(documentId, path)) === "copied"
        ? indexed
        : await documents.replicas.use(row, (document) => copyOpen(name, document, path), { isBrief: true });
    copies.push({ documentId, path, byteLength: await files.sizeOf(path) });
    outcome.digests.set(documentId, digest);
  };
  try {
    await fetchEach(rows, clock, async (row) => {
      if (signal.aborted) return;
      await copy(row).catch((error: unknown) => outcome.failures.push({ name: row.name, error: asAspenError(error) }));
    });
    throwIfAborted(signal);
    const createdMs = Math.max(0, Math.ceil(wallMs()));
    for (const place of copies.length === 0 ? [] : places) {
      const name = documentsName({ ...place, createdMs, writer, sequence });
      const content = fileBytes({ createdMs, copies, named: [...newBlobs.values()], files }, deps);
      try {
        await destination.write(name, content, signal);
      } finally {
        await content.return();
      }
      outcome.names.push(name);
    }
    return { ...outcome, hashes: [...newBlobs.keys()] };
  } finally {
    for (const hold of holds) hold.release();
    await files.remove(directory);
  }
}

interface Copy extends BackupDocument {
  readonly path: string;
}

interface FileContents {
  readonly createdMs: number;
  readonly copies: readonly Copy[];
  readonly named: readonly ValueBlob[];
  readonly files: TemporaryFiles;
}

async function* fileBytes(
  { createdMs, copies, named, files }: FileContents,
  { identity, release, blobs }: StoreDocumentsDeps,
): AsyncGenerator<Uint8Array, void> {
  const writer = new BackupWriter();
  const head = {
    ...{ clusterId: identity.clusterId, release, createdMs },
    ...WITHOUT_KEYS,
    ...{ blobCount: named.length, blobBytes: totalBytes(named) },
    ...{ documentCount: copies.length, documentBytes: totalBytes(copies) },
  };
  yield writer.part("head", encodeBackupHead(head));
  yield* blobParts(named, writer, { blobs, isSkippingLostValues: true });
  for (const copy of copies) {
    yield writer.part("document", encodeBackupDocument(copy));
    for await (const bytes of files.read(copy.path)) yield writer.part("content", bytes);
  }
  yield writer.end();
}
