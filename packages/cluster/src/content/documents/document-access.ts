/**
 * Handles the requests that link a document to peers outside of the cluster, or to the cluster's keys. No such link
 * outlasts the client ticket of its request.
 */
import { decodeDocumentTicket } from "@aspenjs/docs-crdt/internal";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import type { DocumentSettingsChange } from "@aspenjs/kv";
import type { Transport } from "@aspenjs/ports";
import type {
  CatalogedDocument,
  ChangeDocumentRequest,
  CreateDocumentRequest,
  ShareDocumentRequest,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Random } from "@aspenjs/runtime";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { WriteFence } from "../../core/replication/write-fence.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import type { ShownTicket } from "../../core/tickets/ticket-checker.ts";
import { assertEndsInTime } from "../../core/tickets/ticket-lineage.ts";
import { endOfGrants } from "./catalog/document-tickets.ts";
import { assertMayTransfer, isTransferred } from "./catalog/transfer-scope.ts";
import type { NodeDocuments } from "./node-documents.ts";
import { ticketPeersOf } from "./sync/ticket-peers.ts";

export interface DocumentAccessDeps {
  readonly documents: NodeDocuments;
  readonly directory: Pick<PeerDirectory, "membersForTicket">;
  readonly transport: Pick<Transport, "localPeerId" | "addresses">;
  readonly state: ConsensusGateway;
  readonly fence: Pick<WriteFence, "admit">;
  readonly space?: SpaceGuard;
  readonly clock: Clock;
  readonly random: Random;
}

/** The approximate size of the row that records one document ticket. */
const TICKET_BYTES = 256;

/**
 * Creates a document, joins a document from outside of the cluster, or replaces the cluster's ticket for a joined one.
 * @throws AspenError
 */
export async function addDocument(
  { documents, clock, random }: DocumentAccessDeps,
  { name, ticket, settings }: CreateDocumentRequest,
  shown: ShownTicket,
): Promise<CatalogedDocument> {
  if (Object.keys(settings).length > 0) assertMayTransfer(shown);
  // This document exists only in memory, to get the keys and peers. Every member later opens a replica of its own.
  const { id, keys, peers, author, replica } = createMemoryDocument(ticket === undefined ? { random } : { ticket });
  const expiresAtMs = endOfGrants(replica.membership.grants);
  if (ticket !== undefined) {
    if (expiresAtMs !== undefined && expiresAtMs < clock.wallMs()) {
      throw new AspenError("invalid_request", "the ticket of the document has expired; ask for a new one");
    }
    const remedy =
      "the ticket of the document outlives the client ticket; use one that expires sooner, or a client ticket that lasts longer";
    assertEndsInTime(shown, expiresAtMs, remedy);
  }
  const row = await documents.catalog.add({ name, documentId: id, keys, peers }, settings, async (replaced) => {
    if (replaced !== undefined) assertReplaceable(replaced, shown);
    if (ticket === undefined) return;
    // The record of the old ticket is kept, because that ticket stays in use until the new one is in the catalog.
    const before = replaced && createMemoryDocument({ keys: replaced.keys }).author;
    await documents.tickets.recordJoined(id, { author, issuerId: shown.id, expiresAtMs }, before);
  });
  if (ticket !== undefined || isTransferred(row)) await documents.review();
  return row;
}

function assertReplaceable(replaced: CatalogedDocument, shown: ShownTicket): void {
  if (createMemoryDocument({ keys: replaced.keys }).isOwner) {
    throw new AspenError("conflict", `this cluster has created the document "${replaced.name}", and needs no ticket`);
  }
  if (isTransferred(replaced)) assertMayTransfer(shown);
}

/**
 * Changes which keys a document exports or imports. Holders of the document's ticket can read exported keys and write
 * imported ones, so a change that adds keys must not outlast the client's own ticket.
 * @throws AspenError
 */
export async function changeDocument(
  { documents }: DocumentAccessDeps,
  { name, settings }: ChangeDocumentRequest,
  shown: ShownTicket,
): Promise<void> {
  if (shown.expiresAtMs !== undefined) {
    await documents.catalog.freshen();
    const row = await documents.find(name);
    const document = createMemoryDocument({ keys: row.keys });
    const remedy = "the export or import would outlive the ticket that changes it; use a ticket that lasts longer";
    if (mayWiden(row, settings)) assertEndsInTime(shown, endOfGrants(document.replica.membership.grants), remedy);
  }
  await documents.catalog.change(name, settings);
  await documents.review();
}

/**
 * Whether a change may export or import more keys. Ending an export, disabling an import and changing its priority do
 * not.
 */
function mayWiden({ imported }: CatalogedDocument, change: DocumentSettingsChange): boolean {
  const { exportedPrefixes = [], ...importChange } = change;
  if (exportedPrefixes.length > 0) return true;
  if (Object.keys(importChange).length === 0 || change.isEnabled === false) return false;
  return imported === undefined || Object.keys(importChange).some((setting) => setting !== "priority");
}

/**
 * Issues a ticket for a document, and records which client ticket it came from.
 * @returns the ticket
 * @throws AspenError
 */
export async function shareDocument(
  { documents, directory, transport, clock, random, space }: DocumentAccessDeps,
  row: CatalogedDocument,
  { grants, ttlMs }: ShareDocumentRequest,
  shown: ShownTicket,
): Promise<string> {
  const expiresAtMs = ttlMs === undefined ? undefined : clock.wallMs() + ttlMs;
  assertEndsInTime(shown, expiresAtMs);
  const ticket = createMemoryDocument({ keys: row.keys, random }).createTicket({
    grants: grants.map((grant) => (expiresAtMs === undefined ? grant : { ...grant, expiresAtMs })),
    peers: ticketPeersOf(directory.membersForTicket(transport)),
  });
  const issued = { author: decodeDocumentTicket(ticket).author.id, issuerId: shown.id, expiresAtMs };
  // Only a ticket without an expiry needs free space. The rows of expired tickets make room for new ones, so readers
  // get tickets from a full cluster too.
  if (ttlMs === undefined) await space?.content.admitDocumentWrite(TICKET_BYTES, false);
  await documents.tickets.recordIssued(row.documentId, issued);
  return ticket;
}
