/**
 * Ties the tickets of documents to the client tickets that they come from.
 *
 * Invariants
 * KTK2  When a client ticket is revoked, the leader revokes the authors of the documents that it has shared.
 * KTK3  The cluster exchanges a document of others with peers outside only while its own ticket for it has not expired, and the
 *      client ticket that brought that ticket is not revoked.
 */
import { AspenError, type Clock } from "@aspenjs/api";
import type { Grant, SharedDocument } from "@aspenjs/docs-crdt";
import { protocolLimits, ticketError } from "@aspenjs/protocol";
import { decodeDocumentIssuers, documentIssuersKey, encodeDocumentIssuers } from "@aspenjs/protocol/internal";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import { SystemValue } from "../replication/system-value.ts";
import type { RevokedTickets } from "../tickets/revoked-tickets.ts";

export interface DocumentTicketsDeps {
  readonly state: ConsensusGateway;
  readonly revoked: RevokedTickets;
  readonly clock: Pick<Clock, "wallMs">;
  readonly isLeading: () => boolean;
}

type Issuers = ReturnType<typeof decodeDocumentIssuers>;

interface Addition {
  readonly added: Issuers[number];
  readonly isOver: (author: string) => boolean;
  readonly written: PromiseWithResolvers<void>;
}

export const REPLACE_TICKET =
  'get a new one, and give it to "aspen peer-cluster add" or "aspen doc join" under the same name';

export class DocumentTickets {
  readonly #deps: DocumentTicketsDeps;
  /** The list of revocations that each copy was last checked against. */
  readonly #checked = new WeakMap<SharedDocument, object>();
  /** Copies whose own ticket came from a client ticket that is revoked. */
  readonly #withdrawn = new WeakSet<SharedDocument>();
  /** By document, while a write of its rows is under way. */
  readonly #waiting = new Map<string, Addition[]>();

  constructor(deps: DocumentTicketsDeps) {
    this.#deps = deps;
  }

  /**
   * Call it before the ticket of this author is handed out or used.
   * @param isOver whether the row of an earlier author is no longer needed
   * @throws AspenError `resource_exhausted`; `unauthorized` if the issuer is revoked by now; as `RaftNode.propose`
   */
  async record(documentId: string, added: Issuers[number], isOver: (author: string) => boolean): Promise<void> {
    const { revoked } = this.#deps;
    const written = Promise.withResolvers<void>();
    const addition = { added, isOver, written };
    const waiting = this.#waiting.get(documentId);
    if (waiting === undefined) void this.#writeAll(documentId, [addition]);
    else waiting.push(addition);
    await written.promise;
    // A revocation that came first in the log has not seen this row.
    revoked.refresh();
    if (revoked.covers(added.issuerId)) throw ticketError("revoked");
  }

  /** A server may ask for hundreds of tickets at once. They share writes, since each would make those of the others fail. */
  async #writeAll(documentId: string, waiting: Addition[]): Promise<void> {
    this.#waiting.set(documentId, waiting);
    while (waiting.length > 0) {
      const batch = waiting.splice(0);
      await this.#write(documentId, batch).catch((error: unknown) => {
        for (const { written } of batch) written.reject(error);
      });
    }
    this.#waiting.delete(documentId);
  }

  async #write(documentId: string, batch: readonly Addition[]): Promise<void> {
    const { state, clock } = this.#deps;
    const max = protocolLimits.documentTicketsMax;
    const issuers = this.#issuersOf(documentId);
    const authors = new Set(batch.map(({ added }) => added.author));
    let fitting = 0;
    await state.freshen("linearizable");
    await issuers.update(() => {
      const nowMs = clock.wallMs();
      const kept = (issuers.value ?? []).filter(({ author, expiresAtMs = Infinity }) => {
        return !authors.has(author) && expiresAtMs >= nowMs && !batch.every(({ isOver }) => isOver(author));
      });
      fitting = max - kept.length;
      return fitting > 0 ? [...kept, ...batch.slice(0, fitting).map(({ added }) => added)] : undefined;
    });
    const message = `a document has at most ${max} valid tickets; revoke some, or wait until they expire`;
    for (const [position, { written }] of batch.entries()) {
      if (position < fitting) written.resolve();
      else written.reject(new AspenError("resource_exhausted", message, { details: { max } }));
    }
  }

  /** After the document was removed. @throws AspenError as `RaftNode.propose` */
  async forget(documentId: string): Promise<void> {
    const { state } = this.#deps;
    const key = documentIssuersKey(documentId);
    if (state.machine.get(key) !== undefined) await state.propose({ kind: "delete", key });
  }

  /** (KTK2) Applies the revocations of client tickets, as of their last `refresh`. @returns whether the copy has changed */
  async review(document: SharedDocument): Promise<boolean> {
    const { revoked, isLeading } = this.#deps;
    const { list } = revoked;
    if (list.length === 0 || this.#checked.get(document) === list || (document.isOwner && !isLeading())) return false;
    const issuers = this.#issuersOf(document.id);
    issuers.refresh();
    const ended = (issuers.value ?? []).filter(({ issuerId }) => revoked.covers(issuerId)).map(({ author }) => author);
    if (ended.includes(document.author)) this.#withdrawn.add(document);
    const due = document.isOwner ? ended.filter((author) => !document.replica.set.isRevoked(author)) : [];
    await Promise.all(due.map((author) => document.revoke(author)));
    this.#checked.set(document, list);
    return due.length > 0;
  }

  /** (KTK3) Why the cluster's own ticket for the document has ended, and what to do. `undefined` while it is valid. */
  endOf(document: SharedDocument): string | undefined {
    const { membership, set } = document.replica;
    const endMs = endOfGrants(membership.grants);
    if (endMs !== undefined && endMs < this.#deps.clock.wallMs()) {
      return `the ticket has expired; ${REPLACE_TICKET}`;
    }
    if (set.isRevoked(document.author)) return `the ticket was revoked; ${REPLACE_TICKET}`;
    if (!this.#withdrawn.has(document)) return undefined;
    return `the ticket was added with a client ticket that is revoked now; ${REPLACE_TICKET}`;
  }

  #issuersOf(documentId: string): SystemValue<Issuers> {
    return new SystemValue(this.#deps.state, {
      key: documentIssuersKey(documentId),
      decode: decodeDocumentIssuers,
      encode: encodeDocumentIssuers,
      onChange: () => {},
    });
  }
}

/** When the last of them expires. `undefined`: never. */
export function endOfGrants(grants: readonly Pick<Grant, "expiresAtMs">[]): number | undefined {
  const endMs = Math.max(0, ...grants.map(({ expiresAtMs = Infinity }) => expiresAtMs));
  return endMs === Infinity ? undefined : endMs;
}
