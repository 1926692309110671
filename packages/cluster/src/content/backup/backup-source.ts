/**
 * Makes a backup from the state of this node. SPEC.md of `@aspenjs/protocol`, section 11.
 *
 * Invariants
 * KK1  A backup has everything that was acknowledged before it was asked for, and is the state as of one log entry.
 * KK2  The blobs that its entries name stay on this node until the backup has ended, even if no key names them any
 *      more.
 * KK3  Memory holds the encoded leases and two further parts at most, however large the state is.
 * KK4  Every document that an entry lists is there, with all that this node and the members it can reach have of it.
 *      Keys of documents whose content is left out are reported, and so are documents that cannot be read.
 * KK5  The large value of an entry is left out only if it is lost (KLV1). While a member that may have it is away, the
 *      backup fails.
 * KK6  Each part is made in a slice of background work, so a backup gives way to requests (KSH1).
 */
import type { SnapshotContents, SnapshotReader, ValueBlob } from "@aspenjs/ports";
import type { BackupDocument, BackupHead, BackupOmissions } from "@aspenjs/protocol";
import { BackupWriter, encodeBackupDocument, encodeBackupHead } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { BackgroundShare } from "../../tasks/background-share.ts";
import { isLostError, lostError } from "../blobs/lost-values.ts";
import { DocumentCopies, type CopiedDocuments, type DocumentContent } from "./document-copies.ts";
import { blobParts, isMissingError, totalBytes, type BackupBlobs } from "./parts/blob-parts.ts";
import type { CopyHooks } from "./parts/copy-hooks.ts";

export type { BackupBlobs };

export interface BackupSourceDeps extends CopyHooks {
  readonly state: Pick<ConsensusGateway, "freshen">;
  readonly background: Pick<BackgroundShare, "run">;
  /** Waits until log time has passed the deadlines that have come, so that the backup skips those keys. */
  readonly awaitExpiries?: () => Promise<void>;
  /** `undefined` on a node that stores no large values. */
  readonly blobs: BackupBlobs | undefined;
  /** `undefined` on a node that has no documents. */
  readonly documents: CopiedDocuments | undefined;
  readonly clusterId: string;
  readonly release: string;
  readonly wallMs: () => number;
  /**
   * Whether to go on if no member has the content of a large value. The backup then has its key without the content.
   */
  readonly isSkippingLostValues: boolean;
  /** Called with the keys of the lost values that the backup goes on without. */
  readonly onSkipped?: (keys: readonly string[]) => void;
  readonly onOmitted: (omissions: BackupOmissions) => void;
}

/** How often a backup tries to open a snapshot, which a newer snapshot may replace before it is open. */
const ATTEMPTS_MAX = 5;

/**
 * Yields the bytes of a backup.
 * @throws AspenError `unavailable` without a quorum; `unsupported`; `corrupt`, `disk_full`
 */
export async function* backupBytes(deps: BackupSourceDeps): AsyncGenerator<Uint8Array, void> {
  const reader = await openSnapshotReader(deps);
  let held: ReturnType<BackupBlobs["hold"]> | undefined;
  let copies: DocumentCopies | undefined;
  try {
    held = deps.blobs?.hold(reader.contents.blobs);
    const fetched = await fetchBlobs(reader.contents.blobs, deps);
    const content = documentContentOf(deps.blobs);
    copies = await DocumentCopies.make(deps.documents, reader, content, deps);
    for (const blob of copies?.missingBlobs ?? []) await content.fetch(blob);
    const named = withDocumentBlobs(fetched, copies, deps);
    const contents = { ...reader.contents, blobs: (await deps.blobs?.withChildren(named)) ?? named };
    const heldAll = deps.blobs?.hold(contents.blobs);
    held?.release();
    held = heldAll;
    await deps.onCopied?.(contents.blobs);
    const writer = new BackupWriter("backup", contents.hasDeadlines);
    yield writer.part("head", encodeBackupHead(headOf(contents, copies?.documents ?? [], deps)));
    yield* inSlices(entryParts(reader, writer), deps);
    yield* inSlices(leaseParts(reader, writer), deps);
    yield* inSlices(blobParts(contents.blobs, writer, deps), deps);
    if (copies !== undefined) yield* inSlices(documentParts(copies, writer), deps);
    yield writer.end();
  } finally {
    held?.release();
    await copies?.remove();
    await reader.close();
  }
}

/**
 * Fetches all content before the first byte is sent, so that one error can name all keys whose content is lost.
 * @returns the blobs that are here now
 */
async function fetchBlobs(
  named: readonly ValueBlob[],
  { blobs, isSkippingLostValues, onSkipped }: BackupSourceDeps,
): Promise<readonly ValueBlob[]> {
  if (blobs === undefined) return named;
  const lost = new Set<string>();
  for (const blob of named) {
    await blobs.fetch(blob).catch((error: unknown) => {
      if (!isLostError(error)) throw error;
      lost.add(blob.hash);
    });
  }
  if (lost.size === 0) return named;
  const keys = blobs.lost.keysOf([...lost]);
  if (!isSkippingLostValues) throw lostError(keys, '; "aspen cluster backup --skip-lost-values" backs up the rest');
  onSkipped?.(keys);
  return named.filter((blob) => !lost.has(blob.hash) || blobs.isHere(blob));
}

/**
 * Gives the backup of documents access to blobs. It remembers which blobs no member has, so that each is requested only
 * once.
 */
function documentContentOf(blobs: BackupBlobs | undefined): DocumentContent {
  const absent = new Set<string>();
  return {
    isHere: (hash) => blobs?.find(hash) !== undefined,
    async fetch(blob) {
      if (absent.has(blob.hash)) return;
      await blobs?.fetch(blob).catch((error: unknown) => {
        if (!isMissingError(error)) throw error;
        absent.add(blob.hash);
      });
    },
  };
}

/**
 * Adds the blobs that documents reference to the list. A blob that no member has is left out and reported through
 * `onOmitted`. The document gets it later, when the peer that has it connects again.
 */
function withDocumentBlobs(
  named: readonly ValueBlob[],
  copies: DocumentCopies | undefined,
  { blobs, onOmitted }: BackupSourceDeps,
): readonly ValueBlob[] {
  const all = new Map(named.map((blob) => [blob.hash, blob]));
  for (const hash of copies?.blobHashes ?? []) {
    const blob = all.get(hash) ?? blobs?.find(hash);
    if (blob !== undefined) all.set(hash, blob);
  }
  const keys = (copies?.missingKeys ?? []).filter(({ hash }) => !all.has(hash));
  if (keys.length > 0) onOmitted({ keyCount: keys.length, keys: keys.map(({ document, key }) => ({ document, key })) });
  return [...all.values()];
}

/**
 * Opens a snapshot after a linearizable read, so that the backup has every write that was acknowledged before it (KK1).
 */
async function openSnapshotReader({ state, awaitExpiries }: BackupSourceDeps): Promise<SnapshotReader> {
  const machine = await state.freshen("linearizable");
  await awaitExpiries?.();
  if (machine.openReader !== undefined) {
    return machine.openReader().catch((error: unknown) => {
      throw error instanceof AspenError ? noSnapshotError(error) : error;
    });
  }
  for (let attempt = 1; ; attempt += 1) {
    const taken = await machine.takeSnapshot();
    if (taken.kind === "fault") throw noSnapshotError(taken.fault);
    const source = await machine.openSnapshot();
    try {
      if (source === undefined) throw new AspenError("unavailable", "the snapshot was removed");
      if (source.openReader === undefined) throw new AspenError("unsupported", "the state of this node has no backups");
      return await source.openReader();
    } catch (error) {
      if (!AspenError.isCode(error, "unavailable") || attempt === ATTEMPTS_MAX) throw error;
    } finally {
      await source?.close();
    }
  }
}

/**
 * Reports a failed snapshot as `unavailable`, unless the disk is full, because that code makes the client ask another
 * node.
 */
function noSnapshotError({ code, message }: { readonly code: string; readonly message: string }): AspenError {
  const reason = `this node cannot take a snapshot for the backup: ${message}`;
  return new AspenError(code === "disk_full" ? "disk_full" : "unavailable", reason);
}

function headOf(
  { blobs, ...counts }: SnapshotContents,
  documents: readonly BackupDocument[],
  { clusterId, release, wallMs }: BackupSourceDeps,
): BackupHead {
  return {
    ...counts,
    clusterId,
    release,
    createdMs: Math.max(0, Math.round(wallMs())),
    blobCount: blobs.length,
    blobBytes: totalBytes(blobs),
    documentCount: documents.length,
    documentBytes: totalBytes(documents),
  };
}

/** Makes each part in a slice of its own (KK6). The time that the reader of the backup takes is in no slice. */
async function* inSlices(
  parts: AsyncGenerator<Uint8Array, void>,
  { background }: BackupSourceDeps,
): AsyncGenerator<Uint8Array, void> {
  try {
    for (;;) {
      const next = await background.run(() => parts.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    await parts.return();
  }
}

async function* leaseParts(reader: SnapshotReader, writer: BackupWriter): AsyncGenerator<Uint8Array, void> {
  for (const part of reader.contents.leaseParts) yield writer.part("leases", part);
}

async function* documentParts(copies: DocumentCopies, writer: BackupWriter): AsyncGenerator<Uint8Array, void> {
  for (const document of copies.documents) {
    yield writer.part("document", encodeBackupDocument(document));
    for await (const bytes of copies.read(document)) yield writer.part("content", bytes);
  }
}

/** Yields the key-value entries page by page, and reads the next page while the current one is being sent. */
async function* entryParts(reader: SnapshotReader, writer: BackupWriter): AsyncGenerator<Uint8Array, void> {
  let next = reader.entriesAfter("");
  for (;;) {
    const page = await next;
    if (page === undefined) return;
    next = reader.entriesAfter(page.lastKey);
    // If the client disconnects, the reader is closed and this prefetch fails. That must not be an unhandled rejection.
    next.catch(() => undefined);
    const part = writer.part("entries", page.part);
    // `release` is optional, because the reader of another storage backend may keep the bytes of its pages.
    page.release?.();
    yield part;
  }
}
