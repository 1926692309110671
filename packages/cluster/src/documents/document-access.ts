/** The requests that link a document to peers outside of the cluster, or to its keys. None of them outlasts its client ticket. */
import { AspenError, type Clock, type DocumentSettingsChange, type Random, type Transport } from "@aspenjs/api";
import { decodeDocumentTicket } from "@aspenjs/docs-crdt";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import type {
  CatalogedDocument,
  ChangeDocumentRequest,
  CreateDocumentRequest,
  ShareDocumentRequest,
} from "@aspenjs/protocol/internal";
import type { PeerDirectory } from "../admission/peer-directory.ts";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import type { SpaceGuard } from "../space/space-guard.ts";
import type { ShownTicket } from "../tickets/ticket-checker.ts";
import { assertEndsInTime } from "../tickets/ticket-lineage.ts";
import { usesRows } from "./document-catalog.ts";
import { endOfGrants } from "./document-tickets.ts";
import type { NodeDocuments } from "./node-documents.ts";
import { ticketPeersOf } from "./ticket-peers.ts";
import { assertMayTransfer, isTransferred } from "./transfer-scope.ts";

export interface DocumentAccessDeps {
  readonly documents: NodeDocuments;
  readonly directory: Pick<PeerDirectory, "membersForTicket">;
  readonly transport: Pick<Transport, "localPeerId" | "addresses">;
  readonly state: ConsensusGateway;
  readonly space?: SpaceGuard;
  readonly clock: Clock;
  readonly random: Random;
}

/** About what the row of a ticket takes. */
const TICKET_BYTES = 256;

/** Creates a document, joins one of others, or replaces the cluster's ticket for one. @throws AspenError */
export async function addDocument(
  { documents, clock, random }: DocumentAccessDeps,
  { name, ticket, settings }: CreateDocumentRequest,
  shown: ShownTicket,
): Promise<CatalogedDocument> {
  if (Object.keys(settings).length > 0) assertMayTransfer(shown);
  // In memory, only to get the keys and peers: every member opens a copy of its own.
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
    // Until the new ticket is in the catalog, the row of the old one still counts.
    const before = replaced && createMemoryDocument({ keys: replaced.keys }).author;
    await documents.tickets.record(id, { author, issuerId: shown.id, expiresAtMs }, (other) => other !== before);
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

/** The holder of a ticket for the document reads what is exported, and writes what is imported. @throws AspenError */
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

/** Ending an export, disabling an import and changing its priority add no keys. */
function mayWiden({ imported }: CatalogedDocument, change: DocumentSettingsChange): boolean {
  const { exportedPrefixes = [], ...importChange } = change;
  if (exportedPrefixes.length > 0) return true;
  if (Object.keys(importChange).length === 0 || change.isEnabled === false) return false;
  return imported === undefined || Object.keys(importChange).some((setting) => setting !== "priority");
}

/** @returns the ticket @throws AspenError */
export async function shareDocument(
  { documents, directory, transport, clock, random, state, space }: DocumentAccessDeps,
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
  if (usesRows(state)) {
    // Rows that expire make room for their successors, so that readers get tickets from a full cluster too.
    if (ttlMs === undefined) await space?.content.admitDocumentWrite(TICKET_BYTES, false);
    await documents.tickets.recordInRow(row.documentId, issued);
  } else {
    await documents.use(row, ({ id, replica }) =>
      documents.tickets.record(id, issued, (author) => replica.set.isRevoked(author)),
    );
  }
  return ticket;
}
