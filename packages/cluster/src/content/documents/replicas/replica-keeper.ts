/**
 * Keeps this node's document replicas in line with the cluster's catalog of documents, and the index in line with the
 * replicas.
 */
import type { SharedDocument } from "@aspenjs/docs-crdt";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { DocumentFiles } from "../../../foundation/document-files.ts";
import { limits } from "../../../limits.ts";
import { fetchEach } from "../../../tasks/fetch-each.ts";
import type { DocumentCatalog } from "../catalog/document-catalog.ts";
import { firstOf } from "../catalog/first-of.ts";
import type { DocumentPeers } from "../sync/document-peers.ts";
import type { DocumentRepairs } from "./document-repairs.ts";
import type { OpenReplicas } from "./open-replicas.ts";

export interface ReplicaKeeperDeps {
  readonly catalog: DocumentCatalog;
  readonly replicas: OpenReplicas;
  readonly repairs: DocumentRepairs;
  readonly files: DocumentFiles;
  readonly peers: Pick<DocumentPeers, "forgetFailures">;
  readonly clock: Clock;
}

export class ReplicaKeeper {
  readonly #deps: ReplicaKeeperDeps;
  /** The ids of recently removed documents whose replicas this node has deleted already. */
  #removed = new Set<string>();
  #holdCount = 0;
  #checked = { documentId: "", nextMs: -Infinity };
  #reading: Promise<void> | undefined;

  constructor(deps: ReplicaKeeperDeps) {
    this.#deps = deps;
  }

  /** Opens and deletes replicas as the catalog demands, and reopens replicas that have failed. @throws AspenError */
  async review(): Promise<void> {
    const { catalog, replicas, repairs, peers } = this.#deps;
    await replicas.index();
    const linked = new Map(catalog.linked.map((row) => [row.documentId, row]));
    for (const opened of replicas.all) {
      const { documentId, keys } = opened.row;
      const damage = repairs.isDue(documentId) ? opened.document.replica.damage : undefined;
      const hasNewTicket = Buffer.compare(keys, linked.get(documentId)?.keys ?? keys) !== 0;
      if (hasNewTicket) peers.forgetFailures(documentId);
      if (damage !== undefined || hasNewTicket || !isUsable(opened.document)) await replicas.reopen(opened, damage);
    }
    const removed = new Set<string>();
    for (const documentId of catalog.removedIds) {
      const isGone = this.#removed.has(documentId) && replicas.get(documentId) === undefined;
      if (isGone || (await this.deleteIfRemoved(documentId))) removed.add(documentId);
    }
    this.#removed = removed;
    for (const row of catalog.linked) await this.#open(row);
  }

  /** Keeps the replicas of removed documents from being deleted until the result is disposed. */
  hold(): Disposable {
    this.#holdCount += 1;
    return { [Symbol.dispose]: () => void (this.#holdCount -= 1) };
  }

  /**
   * Deletes a replica only if the catalog says that the document was removed, and not if it merely lacks it (KI2).
   * @returns whether nothing is left of the replica
   */
  deleteIfRemoved(documentId: string): Promise<boolean> {
    const { catalog, replicas, repairs } = this.#deps;
    return replicas.enqueue(documentId, async () => {
      const index = await replicas.index();
      if (this.#holdCount > 0 || repairs.isRunning(documentId) || !catalog.isRemoved(documentId)) return false;
      if ((index.get("summary", documentId) ?? index.get("mark", documentId)) !== undefined) {
        await replicas.remove(documentId);
      }
      return true;
    });
  }

  /**
   * Opens, a few at a time, the replicas that the index may describe wrongly. Failures are recorded in
   * `repairs.problems`.
   * @throws AspenError
   */
  async readAll(): Promise<void> {
    // A pass that is under way may have begun before the catalog knew a document.
    await this.#reading;
    await (this.#reading ??= this.#read().finally(() => (this.#reading = undefined)));
  }

  /**
   * Compares the sizes of the next few closed files with the index. A lost file would otherwise go unnoticed until its
   * document is used.
   */
  async checkFiles(): Promise<void> {
    const { replicas, files, clock } = this.#deps;
    if (files.closed === undefined || clock.nowMs() < this.#checked.nextMs) return;
    const index = await replicas.index();
    const rows = firstOf(limits.checkedDocumentsMax, index.rows("summary", "", this.#checked.documentId));
    this.#checked = {
      documentId: rows[limits.checkedDocumentsMax - 1]?.[0] ?? "",
      nextMs: clock.nowMs() + limits.documentRoundMsMax,
    };
    for (const [documentId, { fileBytes }] of rows) {
      if (await this.deleteIfRemoved(documentId)) continue;
      const isSame = (await files.closed.sizeOf(documentId)) === fileBytes;
      if (!isSame && replicas.get(documentId) === undefined) replicas.unread.add(documentId);
    }
  }

  /**
   * Copies the file of a closed replica that references no large values, which is several times faster than opening it.
   * @returns `undefined` if the replica has to be opened instead
   */
  copyClosed(documentId: string, path: string): Promise<"copied" | "empty" | undefined> {
    const { replicas, files, clock } = this.#deps;
    return replicas.enqueue(documentId, async () => {
      // Yield to the event loop, because empty documents need no I/O, so that many in a row would block other work.
      await new Promise<void>((resolve) => clock.defer(resolve));
      const index = await replicas.index();
      if (
        files.closed === undefined ||
        (index.get("mark", documentId) ?? index.get("blobs", documentId)) !== undefined
      ) {
        return undefined;
      }
      const fileBytes = await files.closed.sizeOf(documentId);
      if (fileBytes !== index.get("summary", documentId)?.fileBytes) {
        replicas.unread.add(documentId);
        const message = `documents/${documentId}.sqlite was lost or replaced, and this node reads it again; make the backup again`;
        throw new AspenError("unavailable", message);
      }
      if (fileBytes === undefined) return "empty";
      return (await files.closed.copy?.(documentId, path)) === true ? "copied" : undefined;
    });
  }

  async #read(): Promise<void> {
    const { catalog, replicas, files, clock } = this.#deps;
    const index = await replicas.index();
    for (const { documentId } of files.closed === undefined ? catalog.page() : []) {
      if ((replicas.get(documentId) ?? index.get("summary", documentId)) === undefined) replicas.unread.add(documentId);
    }
    await fetchEach([...replicas.unread], clock, async (documentId) => {
      // The check waits for other operations on the replica, because a replica also counts as unread while it is being
      // closed.
      if (!(await replicas.enqueue(documentId, async () => replicas.unread.has(documentId)))) return;
      const row = catalog.findById(documentId);
      await (row === undefined ? this.deleteIfRemoved(documentId) : this.#open(row));
    });
  }

  /**
   * Opens a replica, and ignores a failure that is already recorded as a problem, so that one unreadable replica does
   * not keep the node from serving the others.
   */
  async #open(row: CatalogedDocument): Promise<void> {
    const { replicas, repairs } = this.#deps;
    try {
      await replicas.use(row, () => {}, { isBrief: true });
    } catch (error) {
      if (!(error instanceof AspenError) || !repairs.problems.has(row.documentId)) throw error;
    }
  }
}

/** Whether a replica can still be used. After a disk failure it has to be opened again. */
function isUsable({ replica }: SharedDocument): boolean {
  try {
    replica.assertUsable();
    return true;
  } catch {
    return false;
  }
}
