import type { SharedDocument } from "@aspenjs/docs-crdt";
import { hasOwnerKey } from "@aspenjs/docs-crdt/internal";
import { documentIssuersKey } from "@aspenjs/protocol/internal";
import type { AspenError, Clock } from "@aspenjs/runtime";
import { systemEntries } from "../../core/replication/system-entries.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { fetchEach } from "../../tasks/fetch-each.ts";
import type { DocumentCatalog } from "./catalog/document-catalog.ts";
import type { DocumentTickets, DocumentTicketsDeps } from "./catalog/document-tickets.ts";
import type { OpenReplicas } from "./replicas/open-replicas.ts";
import { ID_DIGITS } from "./replicas/replica-index.ts";

/**
 * When a client ticket is revoked, the leader also revokes the document tickets that were issued with it (KTK2). It
 * opens only the documents concerned.
 */

export interface DocumentRevocationsDeps extends Pick<DocumentTicketsDeps, "state" | "revoked"> {
  readonly isLeading: () => boolean;
  readonly catalog: DocumentCatalog;
  readonly replicas: OpenReplicas;
  readonly tickets: DocumentTickets;
  /** Sends the replica's changes to the other members. @returns whether every member now has them */
  readonly spread: (document: SharedDocument) => Promise<boolean>;
  readonly clock: Clock;
}

const ENTRIES_PER_TURN = 256;

export class DocumentRevocations {
  readonly #deps: DocumentRevocationsDeps;
  /** The list of revoked client tickets for which `#due`, the set of documents to work on, was last filled. */
  #searched: object | undefined;
  readonly #due = new Set<string>();
  #applying: Promise<unknown> = Promise.resolve();

  constructor(deps: DocumentRevocationsDeps) {
    this.#deps = deps;
  }

  /**
   * Revokes the document tickets that came from revoked client tickets.
   * @throws AspenError; the next call does what is left
   */
  apply(): Promise<void> {
    const next = this.#applying.then(() => this.#apply());
    this.#applying = Promise.allSettled([next]);
    return next;
  }

  async #apply(): Promise<void> {
    const { revoked, isLeading, replicas, clock } = this.#deps;
    const { list } = revoked;
    if (list.length === 0 || !isLeading()) return;
    if (this.#searched !== list) await this.#search();
    this.#searched = list;
    // Open documents come first, because their connected peers keep receiving changes until they are revoked.
    const open = replicas.all.map(({ document }) => document.id).filter((documentId) => this.#due.has(documentId));
    let failure: AspenError | undefined;
    await fetchEach([...new Set([...open, ...this.#due])], clock, async (documentId) => {
      if (!isLeading()) return;
      try {
        await this.#revokeIn(documentId);
        this.#due.delete(documentId);
      } catch (error) {
        failure ??= asAspenError(error);
      }
    });
    if (failure !== undefined) throw failure;
  }

  async #search(): Promise<void> {
    const { state, tickets, clock } = this.#deps;
    const prefix = documentIssuersKey("");
    let count = 0;
    for (const entry of systemEntries(state.machine, prefix)) {
      if (tickets.endedIn(entry).length > 0) this.#due.add(entry.key.slice(prefix.length, prefix.length + ID_DIGITS));
      count += 1;
      if (count % ENTRIES_PER_TURN === 0) await new Promise<void>((resolve) => clock.defer(resolve));
    }
  }

  async #revokeIn(documentId: string): Promise<void> {
    const { catalog, replicas, tickets, spread } = this.#deps;
    const row = catalog.findById(documentId);
    const ended = tickets.endedOf(documentId);
    if (row === undefined || ended.length === 0 || !hasOwnerKey(row.keys)) return;
    const isEverywhere = await replicas.use(row, async (document) => {
      const due = ended.filter(({ author }) => !document.replica.set.isRevoked(author));
      await Promise.all(due.map(({ author }) => document.revoke(author)));
      return spread(document);
    });
    // Delete the records of the revoked tickets, because they would make each new leader open the document again.
    if (isEverywhere) {
      await tickets.delete(ended.map(({ key }) => key).filter((key) => key !== documentIssuersKey(documentId)));
    }
  }
}
