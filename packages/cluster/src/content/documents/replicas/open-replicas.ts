/**
 * Opens this node's document replicas when they are used, and closes them when they are idle.
 *
 * Invariant
 * DP5  Every replica is open, or listed in `unread`, or exactly as the index describes it.
 */
import type { DocumentOptions, SharedDocument } from "@aspenjs/docs-crdt";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import type { DocumentFiles } from "../../../foundation/document-files.ts";
import { limits } from "../../../limits.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { settled } from "../../../tasks/service.ts";
import type { DocumentRepairs } from "./document-repairs.ts";
import { ReplicaIndex, summarize, type ReplicaSummary } from "./replica-index.ts";

export interface OpenReplicasDeps {
  readonly files: DocumentFiles;
  readonly repairs: DocumentRepairs;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Whether the files may have been changed by something that does not update the index, such as a restore, or a
   * node from before an upgrade.
   */
  readonly isIndexStale: boolean;
  readonly options: DocumentOptions;
  /** The ids of the documents that stay open without a request. */
  readonly neededIds: () => ReadonlySet<string>;
  /**
   * Called when a replica has been opened.
   * @param isAsIndexed false if the file was lost or replaced, or the node has crashed
   */
  readonly onOpened: (document: SharedDocument, isAsIndexed: boolean) => void;
  readonly onClosing: (document: SharedDocument, isChanged: boolean) => void;
}

interface OpenReplica {
  readonly row: CatalogedDocument;
  readonly document: SharedDocument;
  readonly openedVersion: string;
  recordedVersion: string | undefined;
  usedMs: number;
}

export class OpenReplicas {
  /** The ids of closed replicas that the index may describe wrongly. */
  readonly unread = new Set<string>();
  readonly #deps: OpenReplicasDeps;
  /** The open replicas. This map and the next two are keyed by the id of the document. */
  readonly #open = new Map<string, OpenReplica>();
  readonly #userCounts = new Map<string, number>();
  /** The tail of the queue of each document, which runs the work on its file one task at a time. */
  readonly #queues = new Map<string, Promise<unknown>>();
  #index: ReplicaIndex | undefined;
  #indexing: Promise<ReplicaIndex> | undefined;
  #isIndexStale: boolean;
  #isStopped = false;

  constructor(deps: OpenReplicasDeps) {
    this.#deps = deps;
    this.#isIndexStale = deps.isIndexStale;
  }

  get all(): readonly Pick<OpenReplica, "row" | "document">[] {
    return [...this.#open.values()];
  }

  get(documentId: string): SharedDocument | undefined {
    return this.#open.get(documentId)?.document;
  }

  /**
   * Returns the index, and opens it if needed. Its summaries of open replicas may be out of date.
   * @throws AspenError
   */
  async index(): Promise<ReplicaIndex> {
    this.#assertRunning();
    if (this.#index?.hasFailed === false) return this.#index;
    return (this.#indexing ??= this.#openIndex().finally(() => (this.#indexing = undefined)));
  }

  /** Returns the index after recording the current summaries of all open replicas in it. @throws AspenError */
  async currentIndex(): Promise<ReplicaIndex> {
    await this.index();
    for (const opened of [...this.#open.values()]) {
      const { document } = opened;
      if (opened.recordedVersion === versionOf(document)) continue;
      await this.enqueue(document.id, async () => {
        if (this.get(document.id) !== document) return;
        const version = versionOf(document);
        const summary = await durableSummary(document, await this.#deps.files.closed?.sizeOf(document.id));
        if (summary !== undefined) (await this.index()).record(document.id, summary);
        opened.recordedVersion = version;
      });
    }
    await this.untilReadsEnded();
    return this.index();
  }

  /** Waits until the replicas that are being closed have been recorded in the index. */
  async untilReadsEnded(): Promise<void> {
    await Promise.all([...this.#queues].flatMap(([documentId, tail]) => (this.unread.has(documentId) ? [tail] : [])));
  }

  /**
   * Opens the replica, and keeps it open during the work, unless it fails or is removed.
   * @param isBrief no further use is expected, so the replica may be closed soon
   * @throws AspenError why the replica cannot be used
   */
  async use<Result>(
    row: CatalogedDocument,
    work: (document: SharedDocument) => Result | Promise<Result>,
    { isBrief = false } = {},
  ): Promise<Result> {
    const { documentId } = row;
    this.#countUsers(documentId, 1);
    let opened = this.#open.get(documentId);
    try {
      if (opened === undefined && this.#open.size > limits.idleDocumentsMax) await this.closeIdle(2);
      opened ??= await this.enqueue(documentId, () => this.#openReplica(row));
      return await work(opened.document);
    } finally {
      this.#countUsers(documentId, -1);
      if (opened !== undefined && !isBrief) opened.usedMs = this.#deps.clock.nowMs();
    }
  }

  /** Runs the work under a lock for this document, so that nothing else opens or closes its replica meanwhile. */
  enqueue<Result>(documentId: string, work: () => Promise<Result>): Promise<Result> {
    const result = (this.#queues.get(documentId) ?? Promise.resolve()).then(work);
    const tail: Promise<unknown> = Promise.allSettled([result]).then(
      () => this.#queues.get(documentId) === tail && this.#queues.delete(documentId),
    );
    this.#queues.set(documentId, tail);
    return result;
  }

  async closeIdle(countMax = Infinity): Promise<void> {
    const { clock, neededIds } = this.#deps;
    const needed = neededIds();
    const isIdle = ({ document: { id, replica } }: OpenReplica) =>
      !needed.has(id) && !this.#userCounts.has(id) && replica.damage === undefined;
    const idle = [...this.#open.values()].filter((opened) => isIdle(opened) && !this.#queues.has(opened.document.id));
    const due = idle
      .sort((left, right) => left.usedMs - right.usedMs)
      .filter(({ usedMs, document }, position) => {
        if (position < idle.length - limits.idleDocumentsMax) return true;
        // A replica with entries that are dated in the future stays open, because only an open replica applies them
        // when their time comes.
        return clock.nowMs() - usedMs >= limits.documentIdleMs && document.replica.incoming.waitingCount === 0;
      })
      .slice(0, countMax)
      .map((opened) => ({ opened, usedMs: opened.usedMs }));
    for (const { opened, usedMs } of due) {
      await this.enqueue(opened.document.id, async () => {
        if (isIdle(opened) && opened.usedMs === usedMs) await this.#close(opened.document);
      });
    }
  }

  /** Closes a replica even if it is in use, and adds it to `unread`, so that it is opened again later. */
  reopen({ row, document }: Pick<OpenReplica, "row" | "document">, damage?: AspenError): Promise<void> {
    return this.enqueue(document.id, async () => {
      if (this.get(document.id) !== document) return;
      await this.#close(document);
      this.unread.add(document.id);
      if (damage !== undefined) this.#deps.repairs.noteProblem(row, damage);
    });
  }

  /** Deletes a replica. Call it inside `enqueue` for this document. */
  async remove(documentId: string): Promise<void> {
    const document = this.get(documentId);
    if (document !== undefined) await this.#close(document);
    await this.#deps.files.remove(documentId);
    (await this.index()).record(documentId, undefined, { blobHashes: [], heldBack: [] });
    this.unread.delete(documentId);
    this.#deps.repairs.forget(documentId);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.allSettled([this.#indexing, ...this.#queues.values()]);
    try {
      await settled(this.all.map(({ document }) => this.#close(document)));
    } finally {
      await this.#index?.close();
    }
  }

  #assertRunning(): void {
    if (this.#isStopped) throw new AspenError("shutting_down", "the node is stopping");
  }

  #countUsers(documentId: string, change: number): void {
    const count = (this.#userCounts.get(documentId) ?? 0) + change;
    if (count === 0) this.#userCounts.delete(documentId);
    else this.#userCounts.set(documentId, count);
  }

  async #openIndex(): Promise<ReplicaIndex> {
    const { files, logger } = this.#deps;
    const failed = this.#index;
    if (failed) logger.log("warn", "the index of documents has failed", { isDamaged: failed.isDamaged });
    this.#index = undefined;
    this.#isIndexStale ||= failed?.isDamaged === true;
    await failed?.close();
    const { index, markedIds } = await ReplicaIndex.open(files.closed, this.#isIndexStale, logger);
    if (markedIds.length > 0) logger.log("info", "reading documents for their index", { count: markedIds.length });
    this.#isIndexStale = false;
    for (const documentId of markedIds) if (!this.#open.has(documentId)) this.unread.add(documentId);
    for (const opened of this.#open.values()) opened.recordedVersion = undefined;
    return (this.#index = index);
  }

  async #openReplica(row: CatalogedDocument): Promise<OpenReplica> {
    const { documentId, keys } = row;
    const { files, repairs, options, clock, onOpened } = this.#deps;
    const known = this.#open.get(documentId);
    if (known !== undefined) return known;
    repairs.assertNotRunning(documentId);
    if (this.#open.size >= limits.openDocumentsMax) {
      throw new AspenError(
        "resource_exhausted",
        `${limits.openDocumentsMax} documents are in use on this node; ask another one`,
      );
    }
    const index = await this.index();
    const indexed = index.get("summary", documentId);
    const isAsIndexed = indexed?.fileBytes === (await files.closed?.sizeOf(documentId)) || indexed === undefined;
    if (index.get("mark", documentId) === undefined) await index.mark([documentId]);
    const document = await files.open(documentId, { ...options, keys }).catch((error: unknown) => {
      this.unread.add(documentId);
      throw repairs.noteProblem(row, asAspenError(error));
    });
    const usedMs = clock.nowMs() - limits.documentIdleMs;
    const opened = { row, document, openedVersion: versionOf(document), recordedVersion: undefined, usedMs };
    this.#open.set(documentId, opened);
    this.unread.delete(documentId);
    repairs.problems.delete(documentId);
    this.#assertRunning();
    onOpened(document, isAsIndexed);
    // If the index was rebuilt meanwhile, mark the replica there too, because the rebuild may have listed the files
    // before this one existed.
    if (index !== this.#index) await (await this.index()).mark([documentId]);
    return opened;
  }

  /**
   * Closes a replica, and replaces its mark in the index with a summary (DP4). After any failure the replica stays
   * marked, to be read again. A lasting fault is reported when it is next opened.
   */
  async #close(document: SharedDocument): Promise<void> {
    const { id } = document;
    const opened = this.#open.get(id);
    if (opened?.document !== document) return;
    const version = versionOf(document);
    this.#open.delete(id);
    this.unread.add(id);
    this.#deps.onClosing(document, version !== opened.openedVersion);
    const details = await unlessFailing(() => ({
      blobHashes: Array.from(document.references(), ({ hash }) => hash),
      heldBack: document.heldBack,
    }));
    const summary = await durableSummary(document);
    const isDescribed = version === versionOf(document) && document.replica.damage === undefined;
    await document.close();
    await unlessFailing(async () => {
      const fileBytes = (await this.#deps.files.closed?.sizeOf(id)) ?? 0;
      if (!isDescribed || summary === undefined || details === undefined || this.#index === undefined) return;
      this.#index.record(id, { ...summary, fileBytes }, details);
      this.unread.delete(id);
    });
  }
}

/** Returns a string that changes whenever the summary of the replica may have changed. */
function versionOf({ replica: { set } }: SharedDocument): string {
  return `${set.lastPosition} ${set.blobs.missingCount}`;
}

/**
 * Summarizes a replica and flushes it to the disk. Returns `undefined` if the replica has failed; the next review
 * reopens or repairs it.
 */
function durableSummary(document: SharedDocument, fileBytes?: number): Promise<ReplicaSummary | undefined> {
  return unlessFailing(async () => {
    const summary = summarize(document, fileBytes);
    await document.replica.flush();
    return summary;
  });
}

async function unlessFailing<Result>(work: () => Result | Promise<Result>): Promise<Result | undefined> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof AspenError) return undefined;
    throw error;
  }
}
