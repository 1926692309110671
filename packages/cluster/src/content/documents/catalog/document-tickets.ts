/**
 * Ties the tickets of documents to the client tickets that they come from.
 *
 * Invariants
 * KTK2  When a client ticket is revoked, the leader revokes the authors of the documents that it has shared.
 * KTK3  The cluster exchanges a document of others with peers outside only while its own ticket for it has not expired,
 *       and the client ticket that brought that ticket is not revoked.
 */
import type { Grant, SharedDocument } from "@aspenjs/docs-crdt";
import type { PeerProof } from "@aspenjs/docs-crdt/internal";
import { limits as apiLimits, type KeyValueEntry } from "@aspenjs/kv";
import {
  decodeDocumentIssuers,
  documentIssuersKey,
  encodeDocumentIssuers,
  ticketError,
} from "@aspenjs/protocol/internal";
import type { Clock } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../../core/replication/consensus-gateway.ts";
import { systemEntries, writeSystemEntries } from "../../../core/replication/system-entries.ts";
import { SystemValue } from "../../../core/replication/system-value.ts";
import type { RevokedTickets } from "../../../core/tickets/revoked-tickets.ts";
import { firstOf } from "./first-of.ts";

export interface DocumentTicketsDeps {
  readonly state: ConsensusGateway;
  readonly revoked: RevokedTickets;
  readonly clock: Pick<Clock, "wallMs">;
}

type Issuers = ReturnType<typeof decodeDocumentIssuers>;

export const REPLACE_TICKET =
  'get a new one, and give it to "aspen peer-cluster add" or "aspen doc join" under the same name';

/** Each new ticket removes up to this many rows of expired ones. */
const EXPIRED_ROWS_MAX = 3;

export class DocumentTickets {
  readonly #deps: DocumentTicketsDeps;
  /** The list of revoked client tickets that each replica was last checked against. */
  readonly #checked = new WeakMap<SharedDocument, object>();
  /** The replicas of joined documents whose ticket was added with a client ticket that is now revoked. */
  readonly #withdrawn = new WeakSet<SharedDocument>();

  constructor(deps: DocumentTicketsDeps) {
    this.#deps = deps;
  }

  /**
   * Records a ticket that the cluster issues, in a system key of its own. Call it before the ticket is handed out.
   * @throws AspenError `unauthorized` if the issuer is revoked by now; as `RaftNode.propose`
   */
  async recordIssued(documentId: string, added: Issuers[number]): Promise<void> {
    const { state, clock } = this.#deps;
    const firstValid = rowKey(documentId, { author: "", expiresAtMs: clock.wallMs() });
    const values = new Map<string, Uint8Array | undefined>();
    for (const { key } of firstOf(
      EXPIRED_ROWS_MAX,
      systemEntries(state.machine, `${documentIssuersKey(documentId)}/`),
    )) {
      if (key < firstValid) values.set(key, undefined);
    }
    await writeSystemEntries(state, values.set(rowKey(documentId, added), encodeDocumentIssuers([added])));
    this.#assertNotRevoked(added.issuerId);
  }

  /**
   * Records the ticket with which the cluster joins a document, in the document's list of tickets. Call it before the
   * ticket is used.
   * @param keptAuthor the author of the ticket that is still in use. The list keeps no other ticket.
   * @throws AspenError `unauthorized` if the issuer is revoked by now; as `RaftNode.propose`
   */
  async recordJoined(documentId: string, added: Issuers[number], keptAuthor: string | undefined): Promise<void> {
    const issuers = this.#issuersOf(documentId);
    await this.#deps.state.freshen("linearizable");
    await issuers.update(() => [
      ...(issuers.value ?? []).filter(({ author }) => author === keptAuthor && author !== added.author),
      added,
    ]);
    this.#assertNotRevoked(added.issuerId);
  }

  /**
   * Checks the issuing client ticket again after the write, because a revocation that came earlier in the log has
   * missed the new record.
   */
  #assertNotRevoked(issuerId: string): void {
    const { revoked } = this.#deps;
    revoked.refresh();
    if (revoked.covers(issuerId)) throw ticketError("revoked");
  }

  /** Deletes the ticket records of a document that was removed. @throws AspenError as `RaftNode.propose` */
  async forget(documentId: string): Promise<void> {
    await this.delete(this.#entriesOf(documentId).map(({ key }) => key));
  }

  /** Deletes these system keys, in batches. @throws AspenError as `RaftNode.propose` */
  async delete(keys: readonly string[]): Promise<void> {
    for (let start = 0; start < keys.length; start += apiLimits.batchItemsMax) {
      await this.#deps.state.propose({ kind: "deleteMulti", keys: keys.slice(start, start + apiLimits.batchItemsMax) });
    }
  }

  /**
   * Returns the document's tickets that were issued or added with a client ticket that is now revoked. `author` is the
   * author that such a ticket belongs to, and `key` is the system key under which the cluster has recorded the ticket.
   */
  endedOf(documentId: string): readonly { readonly key: string; readonly author: string }[] {
    return this.#entriesOf(documentId).flatMap((entry) =>
      this.endedIn(entry).map(({ author }) => ({ key: entry.key, author })),
    );
  }

  endedIn({ value }: KeyValueEntry): Issuers {
    return decodeDocumentIssuers(value).filter(({ issuerId }) => this.#deps.revoked.covers(issuerId));
  }

  /**
   * Whether the leader is going to revoke this author, because its ticket came from a revoked client ticket. With many
   * documents, that revocation takes a while.
   */
  isEnding(documentId: string, { author, grants }: PeerProof): boolean {
    const { state, revoked } = this.#deps;
    return (
      revoked.list.length > 0 &&
      grants.some(({ expiresAtMs }) => {
        const entry = state.machine.get(rowKey(documentId, { author, expiresAtMs }));
        return entry !== undefined && this.endedIn(entry).length > 0;
      })
    );
  }

  /**
   * Ends the sharing of a joined document if the client ticket that added it is revoked (KTK3). It uses the revocations
   * as of their last `refresh`.
   */
  review(document: SharedDocument): void {
    const { list } = this.#deps.revoked;
    if (list.length === 0 || this.#checked.get(document) === list || document.isOwner) return;
    if (this.endedOf(document.id).some(({ author }) => author === document.author)) this.#withdrawn.add(document);
    this.#checked.set(document, list);
  }

  /**
   * Returns why the cluster's own ticket for the document has ended, and what to do, or `undefined` while it is valid.
   * Without a valid ticket, the document is not exchanged with outside peers (KTK3).
   */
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

  #entriesOf(documentId: string): readonly KeyValueEntry[] {
    const { machine } = this.#deps.state;
    const key = documentIssuersKey(documentId);
    return [machine.get(key) ?? [], ...systemEntries(machine, `${key}/`)].flat();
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

/** Returns the system key that records one ticket. The keys of a document's tickets sort by their expiry. */
function rowKey(documentId: string, { author, expiresAtMs }: Omit<Issuers[number], "issuerId">): string {
  return `${documentIssuersKey(documentId)}/${expiresAtMs?.toFixed(0).padStart(16, "0") ?? "never"}/${author}`;
}

/** Returns when the last of these grants expires, or `undefined` if one never does. */
export function endOfGrants(grants: readonly Pick<Grant, "expiresAtMs">[]): number | undefined {
  const endMs = Math.max(0, ...grants.map(({ expiresAtMs = Infinity }) => expiresAtMs));
  return endMs === Infinity ? undefined : endMs;
}
