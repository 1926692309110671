/**
 * Exports keys of the cluster to documents, and imports keys from documents. It runs on the leader. The change
 * histories of both sides tell which keys have to be compared. If one history does not reach back far enough, all keys
 * are compared.
 *
 * Invariants
 * DK6  Progress is stored when all keys that changed up to there were settled. So a key is compared again after a
 *      crash, and none is left out.
 */
import { hash } from "node:crypto";
import type { DocumentSync } from "@aspenjs/docs-crdt";
import { placeOf } from "@aspenjs/docs-crdt/internal";
import type { KeyTransfer, Revision } from "@aspenjs/kv";
import { changedKey, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import type { Clock, Logger } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../../core/replication/consensus-gateway.ts";
import type { LeaderTerm } from "../../../core/replication/leader-terms.ts";
import type { DocumentFiles } from "../../../foundation/document-files.ts";
import { limits } from "../../../limits.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { DocumentPeers } from "../sync/document-peers.ts";
import { heldBackEntries } from "./held-back.ts";
import type { KeyComparison, TransferredDocument } from "./key-comparison.ts";
import { KeyExport } from "./key-export.ts";
import { KeyImport, type KeyImportDeps } from "./key-import.ts";
import { LargeContents, type LargeContentsDeps } from "./large-contents.ts";
import { PendingKeys } from "./pending-keys.ts";
import { decodeTransferProgress, encodeTransferProgress } from "./transfer-progress.ts";

export interface KeyTransfersDeps extends LargeContentsDeps, KeyImportDeps {
  readonly documents: {
    readonly sync: Pick<DocumentSync, "statusOf">;
    readonly open: readonly TransferredDocument[];
    /** Whether a document that is imported cannot be read at the moment. */
    readonly isImportDamaged?: boolean;
    readonly peers: Pick<DocumentPeers, "outsidersOf" | "problemOf">;
    /** Returns why the cluster's own ticket for a document is no longer valid, or `undefined` while it is. */
    endOf(documentId: string): string | undefined;
  };
  readonly files: Pick<DocumentFiles, "readProgress" | "writeProgress">;
  readonly state: ConsensusGateway;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Direction {
  readonly comparison: KeyComparison;
  readonly pending: PendingKeys;
}

export class KeyTransfers {
  readonly #deps: KeyTransfersDeps;
  #settings = "";
  /** The open replicas that the comparisons read. A reopened replica is a new object, and needs new comparisons. */
  #replicas: readonly TransferredDocument[] = [];
  #directions: readonly Direction[] = [];
  #revision: Revision = 0;
  readonly #positions = new Map<string, number>();
  #storedMs = 0;
  #storedText = "";
  #comparedMs = 0;
  #equalSinceMs: number | undefined;
  #problem: string | undefined;
  #term: LeaderTerm | undefined;

  constructor(deps: KeyTransfersDeps) {
    this.#deps = deps;
  }

  /** Starts the exports and imports for one term of this node as the leader. */
  begin(term: LeaderTerm): void {
    this.#term = term;
    this.#settings = "";
    void this.#run(term);
  }

  /**
   * Returns the status of a document's export or import, or `undefined` if it has neither or this node is not the
   * leader.
   */
  statusOf({ documentId, exportedPrefixes, imported }: CatalogedDocument): KeyTransfer | undefined {
    if (this.#term?.isOver !== false || (exportedPrefixes.length === 0 && imported === undefined)) return undefined;
    const direction = this.#directions.find(({ comparison }) =>
      comparison.documents.some(({ row }) => row.documentId === documentId),
    );
    const { clock, documents } = this.#deps;
    const isApart = imported !== undefined && documents.peers.outsidersOf(documentId).length === 0;
    const unreachable = isApart
      ? (documents.peers.problemOf(documentId) ?? "no peer of the document is connected")
      : undefined;
    const replica =
      imported && direction?.comparison.documents.find(({ row }) => row.documentId === documentId)?.document;
    const apart =
      documents.endOf(documentId) ?? unreachable ?? (replica && heldBackEntries(documents.sync, replica)[0]);
    const held = direction?.comparison.problem;
    const skipped = direction?.comparison.skippedOf(documentId) ?? { localKeys: 0, outrankedKeys: 0, unfitKeys: 0 };
    return {
      ...skipped,
      waitingKeys: direction?.pending.count ?? 0,
      equalForMs:
        this.#equalSinceMs === undefined || apart !== undefined ? undefined : clock.nowMs() - this.#equalSinceMs,
      changedKeys: direction?.comparison.changedOf(documentId) ?? 0,
      problem: this.#problem ?? (apart && held ? `${apart}; ${held}` : (apart ?? held)),
    };
  }

  /** Compares all keys again, as `aspen doc sync` asks for. */
  compareAll(): void {
    for (const { pending } of this.#directions) pending.addAll();
    this.#comparedMs = this.#deps.clock.nowMs();
  }

  async #run(term: LeaderTerm): Promise<void> {
    while (!term.isOver) {
      let pauseMs: number = limits.transferPollMs;
      try {
        if (await this.#step(term)) pauseMs = 0;
        this.#problem = undefined;
      } catch (error) {
        this.#problem = asAspenError(error).message;
        this.#equalSinceMs = undefined;
        this.#deps.logger.log("debug", "the transfer of keys will be retried", { reason: this.#problem });
        pauseMs = limits.leaderRetryMs;
      }
      const isIdle = this.#directions.length === 0 && this.#problem === undefined;
      await new Promise<void>((resolve) => (isIdle ? term.setPoll(pauseMs, resolve) : term.setTimer(pauseMs, resolve)));
    }
  }

  /** Compares and writes one batch of changed keys. @returns whether there is more to do at once */
  async #step(term: LeaderTerm): Promise<boolean> {
    await this.#readSettings();
    if (this.#directions.length === 0) return false;
    const { clock } = this.#deps;
    if (clock.nowMs() - this.#comparedMs >= limits.transferComparisonMs) this.compareAll();
    const isRead = this.#readChanges();
    let isSettled = isRead;
    for (const { comparison, pending } of this.#directions) {
      const keys = pending.take(limits.transferBatchKeys);
      if (keys.length === 0) continue;
      this.#equalSinceMs = undefined;
      try {
        const again = await comparison.settle(keys);
        pending.addLater(again, clock.nowMs() + limits.transferRetryMs);
        isSettled &&= pending.count === 0;
      } catch (error) {
        pending.add(keys);
        throw error;
      }
      if (term.isOver) return false;
    }
    if (!isSettled || this.#directions.some(({ pending }) => pending.count > 0)) {
      this.#equalSinceMs = undefined;
      return this.#directions.some(({ pending }) => pending.hasDue);
    }
    this.#equalSinceMs ??= clock.nowMs();
    await this.#store();
    return false;
  }

  /**
   * Rebuilds the exports and imports if their settings have changed. The pending keys are then dropped, and all keys
   * are compared again.
   */
  async #readSettings(): Promise<void> {
    const { documents, state, clock, files } = this.#deps;
    // All imports pause while an imported document is damaged. Otherwise its keys would count as deleted, or be
    // replaced from documents of lower priority.
    const mayImport = documents.isImportDamaged !== true;
    const open = documents.open.filter(
      ({ row }) => row.exportedPrefixes.length > 0 || (mayImport && row.imported !== undefined),
    );
    const text = JSON.stringify(open.map(({ row: { keys: _keys, peers: _peers, ...row } }) => row));
    const settings = open.length === 0 ? "none" : hash("sha256", text, "hex");
    const isSameReplicas = open.every(({ document }, order) => document === this.#replicas[order]?.document);
    if (settings === this.#settings && isSameReplicas) return;
    this.#replicas = open;
    const isFirst = this.#settings === "";
    this.#settings = settings;
    const exports = open.filter(({ row }) => row.exportedPrefixes.length > 0);
    const imports = open.filter(({ row }) => row.imported?.isEnabled === true);
    const comparisons: readonly KeyComparison[] = [
      ...exports.map((exported) => new KeyExport(state.machine, exported, new LargeContents(this.#deps))),
      ...(imports.length === 0 ? [] : [new KeyImport(this.#deps, imports, new LargeContents(this.#deps))]),
    ];
    this.#directions = comparisons.map((comparison) => {
      return { comparison, pending: new PendingKeys(comparison, state.machine, () => clock.nowMs()) };
    });
    const stored = isFirst && comparisons.length > 0 ? await files.readProgress() : undefined;
    if (stored !== undefined && this.#continue(stored)) return;
    this.#revision = state.machine.revision;
    this.#positions.clear();
    for (const { row, document } of open) this.#positions.set(row.documentId, document.replica.durablePosition);
    this.compareAll();
  }

  #continue(stored: Uint8Array): boolean {
    const progress = decodeTransferProgress(stored);
    const { machine } = this.#deps.state;
    if (progress?.settings !== this.#settings || progress.revision > machine.revision) return false;
    if (progress.revision + 1 < machine.firstRevision) return false;
    const documents = this.#directions.flatMap(({ comparison }) => comparison.documents);
    const isKnown = documents.every(({ row, document }) => {
      const position = progress.positions.get(row.documentId);
      return position !== undefined && position <= document.replica.durablePosition;
    });
    if (!isKnown) return false;
    this.#revision = progress.revision;
    this.#positions.clear();
    for (const [documentId, position] of progress.positions) this.#positions.set(documentId, position);
    this.#comparedMs = this.#deps.clock.nowMs();
    return true;
  }

  /**
   * Adds the keys that have changed in the cluster or in the documents to the pending ones.
   * @returns whether all changes up to now were read
   */
  #readChanges(): boolean {
    // The number of pending keys is bounded. Further changes stay in the history, and are read later.
    if (this.#directions.some(({ pending }) => pending.isFull)) return false;
    const { machine } = this.#deps.state;
    if (this.#revision < machine.revision) {
      const page = machine.changesFrom(this.#revision + 1, limits.watchPageBytes);
      if (page.kind === "compacted") {
        this.#revision = machine.revision;
        this.compareAll();
      } else {
        for (const { revision, changes } of page.revisions) {
          for (const change of changes) this.#noteKey(changedKey(change));
          this.#revision = revision;
        }
      }
    }
    const isRead = this.#directions.map((direction) => this.#readDocuments(direction)).every(Boolean);
    return isRead && this.#revision >= machine.revision;
  }

  #readDocuments({ comparison, pending }: Direction): boolean {
    for (const { row, document } of comparison.documents) {
      // The node may have closed the replica meanwhile, because it stops or because the document was removed.
      document.replica.assertUsable();
      const { set, durablePosition } = document.replica;
      let position = this.#positions.get(row.documentId) ?? 0;
      if (position >= durablePosition) continue;
      const texts = new Set<string>();
      for (const { position: at, signed } of set.entriesAfter(position)) {
        if (at > durablePosition || pending.isFull) break;
        position = at;
        const { key, content } = signed.entry;
        const place = placeOf(key);
        if (content.kind === "revoke") pending.addAll();
        else if (content.kind === "deletePrefix") pending.addPrefix(key);
        // A snapshot of a collaborative text removes other entries of that text, so all keys under its prefix are
        // compared.
        else if (place?.isSnapshot === true) texts.add(place.prefix);
        else if (comparison.concerns(key)) pending.add([key]);
      }
      for (const prefix of texts) pending.addPrefix(prefix);
      this.#positions.set(row.documentId, pending.isFull ? position : durablePosition);
      if (pending.isFull) return false;
    }
    return true;
  }

  #noteKey(key: string): void {
    if (key.startsWith(SYSTEM_KEY_PREFIX)) return;
    for (const { comparison, pending } of this.#directions) if (comparison.concerns(key)) pending.add([key]);
  }

  /**
   * Stores the progress, at most once per `transferStoreMs`. It is called only when all keys that changed up to there
   * are settled, so a crash leaves none out (DK6).
   */
  async #store(): Promise<void> {
    const { clock, files } = this.#deps;
    if (clock.nowMs() - this.#storedMs < limits.transferStoreMs) return;
    const bytes = encodeTransferProgress({
      settings: this.#settings,
      revision: this.#revision,
      positions: this.#positions,
    });
    const text = Buffer.from(bytes).toString("latin1");
    if (text === this.#storedText) return;
    this.#storedMs = clock.nowMs();
    await files.writeProgress(bytes);
    this.#storedText = text;
  }
}
