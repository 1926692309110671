/**
 * Stores changed documents between the full backups. They change without log entries, so the files of changes lack them.
 * BACKUPS.md has the design.
 *
 * Invariants
 * KAD2  The leader, and each node without a leader, begins to store a changed document within 45 s. While no document
 *       changes, they send no request and write no log entry.
 * KAD3  A node that stops stores every change of a document that it has acknowledged, or warns. That needs no majority.
 */
import { backupOfName, backupPrefix } from "@aspenjs/data-directory/internal";
import type { BackupLedger, CatalogedDocument } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import {
  backoffMs,
  bytesToHex,
  SerialQueue,
  sleep,
  throwIfAborted,
  unlessAborted,
  waitAtMost,
} from "@aspenjs/runtime/internal";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { NodeDocuments } from "../../documents/node-documents.ts";
import type { ChangeShipper } from "../changes/change-shipper.ts";
import type { CopyHooks } from "../parts/copy-hooks.ts";
import {
  storeDocuments,
  type DocumentsOutcome,
  type DocumentsPlace,
  type StoreDocumentsDeps,
} from "./store-documents.ts";
import { StoredDocuments } from "./stored-documents.ts";

export interface DocumentShipperDeps
  extends StoreDocumentsDeps, Needs<"raft" | "state" | "clock" | "random" | "logger"> {
  readonly documents: NodeDocuments;
  readonly shipper: Pick<ChangeShipper, "assertOwnSeries">;
  /** Returns the ledger, if this cluster has begun a series of its own. */
  readonly ledger: () => BackupLedger | undefined;
  readonly reports: {
    /** Reports a problem while it lasts. A message of `undefined` ends it. */
    show(kind: "documents", message: string | undefined): void;
    showLoss(message: string): void;
  };
}

interface Changed {
  readonly row: CatalogedDocument;
  readonly byteLength: number;
}

/** How often a node polls for changed documents. It asks only its own index and state. */
const POLL_MS = 2_500;
/** A file holds whole documents, so a document that changes all the time is stored only this often. */
const PERIOD_MS = 40_000;
const LEADERLESS_MS = 10_000;
/** How long a leader that stops waits for its receipts, because its majority may be gone. */
const COMMIT_MS = 500;
const WRITER_BYTES = 8;
const STOP_RETRY_MS = 1_000;
/** More documents go into several files. That bounds the room for their copies, and the work that a failure repeats. */
const FILE_DOCUMENTS_MAX = 200;
const FILE_BYTES_MAX = 64 * 1_048_576;

export class DocumentShipper {
  readonly #stored: StoredDocuments;
  readonly #deps: DocumentShipperDeps;
  readonly #rounds = new SerialQueue();
  /** Aborts when the time of the stop has run out. The changes of keys have a limit of their own. */
  readonly #late = new AbortController();
  #writer: string | undefined;
  #fileCount = 0;
  /** Whether a full backup may still remove receipts of large values. A file must not rely on them meanwhile. */
  #isCopying = false;
  #lastWarning: string | undefined;

  constructor(deps: DocumentShipperDeps) {
    this.#deps = deps;
    this.#stored = new StoredDocuments(deps.state);
  }

  /**
   * Stores the changed documents whenever this node leads or has no leader, until `ending` aborts (KAD2).
   * @param closing aborts the upload of a file
   */
  async run(ending: AbortSignal, closing: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([closing, this.#late.signal]);
    const { raft, clock, destination, reports } = this.#deps;
    let failureCount = 0;
    for (let ledMs = clock.nowMs(), dueMs = ledMs; !ending.aborted; await sleep(clock, POLL_MS, ending)) {
      const nowMs = clock.nowMs();
      if (raft.view.leader !== undefined) ledMs = nowMs;
      if (raft.view.role !== "leader" && nowMs - ledMs < LEADERLESS_MS) {
        // The leader reports the problem if it lasts.
        reports.show("documents", undefined);
        failureCount = 0;
      } else if (nowMs >= dueMs) {
        const { hasStored, problem } = await this.#rounds
          .run(() => this.#runRound(signal))
          .catch((error: unknown) => ({ hasStored: false, problem: asAspenError(error).message }));
        if (ending.aborted) return;
        failureCount = problem === undefined ? 0 : failureCount + 1;
        if (hasStored) dueMs = nowMs + PERIOD_MS;
        else if (problem !== undefined) dueMs = nowMs + backoffMs(POLL_MS, failureCount - 1, PERIOD_MS);
        const lack = `changed documents cannot be stored in ${destination.location}, so a restore would lose their changes`;
        // A single failure is not reported, because a change of the leader or a repair is enough to cause one.
        if (failureCount !== 1) reports.show("documents", problem && `${lack}. This is tried again: ${problem}`);
      }
    }
  }

  /** Rejects further writes of clients, and stores the documents that the destination lacks, or warns (KAD3). */
  async storeAtStop(limitMs: number): Promise<void> {
    const { documents, destination, reports, clock } = this.#deps;
    const written = documents.writes.close();
    const late = new AspenError("timeout", "the time of handOverMs has run out");
    const cancel = clock.setTimer(limitMs, () => this.#late.abort(late));
    const { signal } = this.#late;
    const store = async (): Promise<string | undefined> => {
      await written;
      if (!this.#hasDocuments) return undefined;
      await this.#storeAll(signal);
      // After a crash, replicas that the index has not read yet may have changes. After a restore they have none.
      const ledger = this.#readLedger();
      if (ledger?.origin === undefined || ledger.verified?.name !== ledger.origin) await documents.keeper.readAll();
      return this.#storeAll(signal);
    };
    let problem: string | undefined;
    for (let isOver = false; !isOver;) {
      const outcome = await unlessAborted(this.#rounds.run(store), signal).catch(asAspenError);
      problem = typeof outcome === "object" ? outcome.message : outcome;
      const mayPass = AspenError.isCode(outcome, "unavailable");
      if (mayPass) await sleep(clock, STOP_RETRY_MS, signal);
      isOver = signal.aborted || !mayPass;
    }
    cancel();
    if (problem === undefined) return;
    reports.showLoss(
      `this instance stops before the latest changes of documents are in ${destination.location}. Keep its disk, ` +
        `unless other instances go on. The reason: ${problem}`,
    );
  }

  /**
   * Returns the hooks with which a full backup removes the receipts of what it lacks (KAD1).
   * @param onUnreadable is told of each document that the backup goes on without
   */
  hooksOfBackup(onUnreadable: (name: string) => void): CopyHooks {
    const { catalog, replicas } = this.#deps.documents;
    const unreadableIds: string[] = [];
    this.#isCopying = true;
    return {
      onGathered: async () => (catalog.isUsed ? this.#stored.keepDigests(await replicas.currentIndex()) : undefined),
      onUnreadable({ name, documentId }) {
        unreadableIds.push(documentId);
        onUnreadable(name);
      },
      onCopied: async (blobs) => {
        await this.#stored.keepCopied(new Set(blobs.map(({ hash }) => hash)), unreadableIds);
        this.#isCopying = false;
      },
    };
  }

  get #hasDocuments(): boolean {
    const { catalog } = this.#deps.documents;
    catalog.refresh();
    return catalog.isUsed && this.#readLedger()?.begun !== undefined;
  }

  #readLedger(): BackupLedger | undefined {
    const ledger = this.#deps.ledger();
    this.#stored.follow(ledger?.begun?.name);
    return ledger;
  }

  async #runRound(signal: AbortSignal): Promise<{ hasStored: boolean; problem: string | undefined }> {
    const isLeading = (): boolean => this.#deps.raft.view.role === "leader";
    if (!this.#hasDocuments) return { hasStored: false, problem: undefined };
    const changed = await this.#findChanged();
    if (isLeading() && isBeforeOwnBackup(this.#readLedger())) {
      // This change of a key makes a restored cluster begin its first full backup.
      if (changed[0] !== undefined) await unlessAborted(this.#stored.commitChange(changed[0].row.documentId), signal);
      return { hasStored: false, problem: undefined };
    }
    const outcomes = await this.#store(changed, signal);
    this.#warnOfMissing(outcomes.flatMap(({ missingKeys }) => missingKeys.filter(({ isAwaited }) => !isAwaited)));
    const hasStored = outcomes.some(({ digests }) => digests.size > 0);
    // This comparison adds the receipts of the prefixes.
    if (hasStored) await this.#findChanged();
    if (isLeading()) await unlessAborted(this.#commit(), signal);
    return { hasStored, problem: problemOf(outcomes) };
  }

  /** @returns why a document was left out, if one was */
  async #storeAll(signal: AbortSignal): Promise<string | undefined> {
    const { raft, clock, logger } = this.#deps;
    const outcomes = await this.#store(await this.#findChanged(), signal);
    this.#warnOfMissing(outcomes.flatMap(({ missingKeys }) => missingKeys));
    if (outcomes.length > 0 && raft.view.role === "leader" && !isBeforeOwnBackup(this.#readLedger())) {
      await this.#findChanged();
      await waitAtMost(clock, COMMIT_MS, this.#commit(), signal).catch((error: unknown) => {
        logger.log("debug", "the next leader will store some documents again", { reason: asAspenError(error).message });
      });
    }
    return problemOf(outcomes);
  }

  #commit(): Promise<void> {
    return this.#stored.commit(() => void this.#readLedger());
  }

  async #findChanged(): Promise<readonly Changed[]> {
    const { documents, clock } = this.#deps;
    const index = await documents.replicas.currentIndex();
    const changed: Changed[] = [];
    for (const digit of index.digestsBelow("").keys()) {
      this.#readLedger();
      const documentIds = this.#stored.changedBelow(index, digit);
      for (const documentId of documentIds) {
        const row = documents.catalog.findById(documentId);
        if (row !== undefined) changed.push({ row, byteLength: index.get("summary", documentId)?.usedBytes ?? 0 });
      }
      // Thousands of changed documents would otherwise block other work.
      if (documentIds.length > 0) await new Promise<void>((resolve) => clock.defer(resolve));
    }
    return changed;
  }

  async #store(changed: readonly Changed[], signal: AbortSignal): Promise<readonly DocumentsOutcome[]> {
    const outcomes: DocumentsOutcome[] = [];
    for (const batch of inFiles(changed)) {
      throwIfAborted(signal);
      const ledger = this.#readLedger();
      const places = await this.#placesOf(ledger, signal);
      // A receipt says nothing about the series from which the cluster was restored, once it has begun its own.
      const hasValue = (hash: string): boolean =>
        places.length === 1 && !this.#isCopying && this.#stored.hasValue(hash);
      const writer = (this.#writer ??= bytesToHex(this.#deps.random.bytes(WRITER_BYTES)));
      const sequence = (this.#fileCount += 1);
      const outcome = await storeDocuments({ ...batch, places, hasValue, writer, sequence }, this.#deps, signal);
      outcomes.push(outcome);
      // A full backup that has begun meanwhile may lack these changes, and a restore of it would skip this file (KAD1).
      if (this.#readLedger()?.begun?.name !== ledger?.begun?.name) continue;
      this.#stored.noteStored(outcome);
    }
    return outcomes;
  }

  /**
   * Returns where a file must go so that the next restore applies it. Until a restored cluster has a full backup of its
   * own, that restore takes the series of its origin.
   */
  async #placesOf(ledger: BackupLedger | undefined, signal: AbortSignal): Promise<readonly DocumentsPlace[]> {
    const { destination, raft } = this.#deps;
    if (ledger === undefined) return [];
    const known = [ledger.verified, ledger.begun].flatMap((each) => backupOfName(each?.name) ?? []);
    const places: DocumentsPlace[] = [];
    for (const seriesId of new Set([...known.map((backup) => backup.seriesId), ledger.seriesId])) {
      await this.#deps.shipper.assertOwnSeries(seriesId, signal);
      // Only the leader is sure to know the latest backup. Another node also allows for one that is under way.
      const listed = raft.view.role === "leader" ? [] : await destination.list(backupPrefix(seriesId), signal);
      const numbers = [
        ...known.flatMap((backup) => (backup.seriesId === seriesId ? backup.number : [])),
        ...listed.flatMap(({ name }) => backupOfName(name) ?? []).map(({ number }) => number + 1),
      ];
      if (numbers.length > 0) places.push({ seriesId, number: numbers.reduce((most, each) => Math.max(most, each)) });
    }
    return places;
  }

  #warnOfMissing([first, ...others]: DocumentsOutcome["missingKeys"]): void {
    if (first === undefined) return;
    const more = others.length > 0 ? ` and of ${others.length} more keys` : "";
    const warning =
      `changed documents were stored without the content of the key ${JSON.stringify(first.key)} in the document ` +
      `"${first.document}"${more}, which this instance lacks. Unless another instance or a peer has it, write the value again`;
    if (warning !== this.#lastWarning) this.#deps.reports.showLoss(warning);
    this.#lastWarning = warning;
  }
}

/** Whether the cluster was restored by itself, and has not begun a full backup since. */
function isBeforeOwnBackup(ledger: BackupLedger | undefined): boolean {
  return backupOfName(ledger?.begun?.name)?.seriesId !== ledger?.seriesId;
}

function inFiles(changed: readonly Changed[]) {
  const batches: { rows: CatalogedDocument[]; byteLength: number }[] = [];
  for (const { row, byteLength } of changed) {
    const last = batches.at(-1);
    if (last === undefined || last.rows.length >= FILE_DOCUMENTS_MAX || last.byteLength + byteLength > FILE_BYTES_MAX) {
      batches.push({ rows: [row], byteLength });
      continue;
    }
    last.rows.push(row);
    last.byteLength += byteLength;
  }
  return batches;
}

function problemOf(outcomes: readonly DocumentsOutcome[]): string | undefined {
  const [first, ...others] = outcomes.flatMap(({ failures }) => failures);
  const more = others.length > 0 ? ` and ${others.length} more` : "";
  return first && `the document "${first.name}"${more} cannot be copied: ${first.error.message}`;
}
