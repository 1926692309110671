/** Lists the documents that a ticket covers, without opening them. */
import { hasOwnerKey } from "@aspenjs/docs-crdt/internal";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { compareKeys, type DocumentStatus } from "@aspenjs/kv";
import { documentScopeKey } from "@aspenjs/kv/internal";
import { protocolLimits, type AnswerOfKind } from "@aspenjs/protocol";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import type { Clock } from "@aspenjs/runtime";
import type { ShownTicket } from "../../core/tickets/ticket-checker.ts";
import { limits } from "../../limits.ts";
import type { DocumentCatalog } from "./catalog/document-catalog.ts";
import type { NodeDocuments } from "./node-documents.ts";
import { summarize, type ReplicaSummary } from "./replicas/replica-index.ts";
import { heldBackOf } from "./transfers/held-back.ts";

interface PageRequest {
  readonly prefix: string;
  readonly after: string;
  readonly limit: number;
  readonly isWatched: boolean;
}

/** The cached summary of an empty document, which is the same for all documents. */
let emptySummary: ReplicaSummary | undefined;

/**
 * Returns one page of the list of documents.
 * @param clock if it is given, the page ends early when replicas take long to open
 * @throws AspenError if a replica cannot be opened, because a list must not leave it out
 */
export async function pageDocuments(
  documents: NodeDocuments,
  request: PageRequest,
  ticket: ShownTicket,
  clock?: Clock,
): Promise<AnswerOfKind<"pageDocuments">> {
  const { prefix, after, limit, isWatched } = request;
  const { catalog } = documents;
  catalog.refresh();
  const found = isWatched
    ? [...catalog.linked, ...(await listHeldBack(documents, ticket)).flatMap(({ name }) => catalog.find(name) ?? [])]
    : reachedBy(ticket, catalog, request);
  const rows = [...new Map(found.map((row) => [row.name, row])).values()]
    .filter(({ name }) => name.startsWith(prefix) && compareKeys(name, after) > 0 && isVisible(name, ticket))
    .sort((left, right) => compareKeys(left.name, right.name));
  const endMs = (clock?.nowMs() ?? 0) + limits.documentWorkMs;
  const statuses: DocumentStatus[] = [];
  for (const row of rows.slice(0, limit)) {
    statuses.push(await statusOf(documents, row));
    if (clock !== undefined && clock.nowMs() > endMs) break;
  }
  return { documents: statuses, isTruncated: statuses.length < rows.length };
}

/**
 * Reads from the catalog only the names that the ticket covers. It reads one more than the limit, to tell whether the
 * page is truncated.
 */
function reachedBy(
  { keyPrefixes }: ShownTicket,
  catalog: DocumentCatalog,
  { prefix, after, limit }: PageRequest,
): readonly CatalogedDocument[] {
  const scope = documentScopeKey(prefix).slice(0, -1);
  if (keyPrefixes.length === 0 || keyPrefixes.some((reached) => scope.startsWith(reached))) {
    return catalog.page(prefix, after, limit + 1);
  }
  return keyPrefixes
    .filter((reached) => reached.startsWith(scope))
    .flatMap((reached) => {
      const [, name = "", key] = reached.split("/");
      return key === undefined ? catalog.page(name, after, limit + 1) : (catalog.find(name) ?? []);
    });
}

/**
 * Lists the documents whose replicas lack entries or content, with the reasons. Open replicas come first, and the list
 * is cut at its limit.
 */
export async function listHeldBack(
  { catalog, replicas, sync }: NodeDocuments,
  ticket: ShownTicket,
): Promise<AnswerOfKind<"listHeldBack">> {
  if (!catalog.isUsed) return [];
  const index = await replicas.index();
  const mayNameKeys = ticket.keyPrefixes.length === 0;
  const found = replicas.all
    .filter(({ row }) => isVisible(row.name, ticket))
    .map(({ row, document }) => ({ name: row.name, reasons: heldBackOf(sync, document, mayNameKeys) }))
    .filter(({ reasons }) => reasons.length > 0);
  for (const [documentId, reasons] of index.rows("heldBack")) {
    if (found.length >= protocolLimits.documentsMax) break;
    const name = replicas.get(documentId) ? undefined : catalog.findById(documentId)?.name;
    if (name === undefined || !isVisible(name, ticket)) continue;
    found.push({ name, reasons: mayNameKeys ? reasons : ["this copy lacks entries, or the content of large values"] });
  }
  return found.slice(0, protocolLimits.documentsMax);
}

/**
 * Returns the status of a document, from the index if its replica is closed.
 * @throws AspenError why the replica cannot be used
 */
export async function statusOf(
  { replicas, peers, transfers }: NodeDocuments,
  row: CatalogedDocument,
): Promise<DocumentStatus> {
  const { name, documentId, keys, exportedPrefixes, imported } = row;
  const index = await replicas.index();
  const isClosed = replicas.get(documentId) === undefined && !replicas.unread.has(documentId);
  const { entryCount, fingerprint } = isClosed
    ? (index.get("summary", documentId) ?? (emptySummary ??= summarize(createMemoryDocument({ keys }))))
    : await replicas.use(row, (document) => ({ entryCount: document.entryCount, fingerprint: document.fingerprint }), {
        isBrief: true,
      });
  return {
    name,
    documentId,
    isOwned: hasOwnerKey(keys),
    entryCount,
    fingerprint,
    peerCount: isClosed ? 0 : peers.outsidersOf(documentId).length,
    exportedPrefixes,
    imported,
    transfer: transfers.statusOf(row),
  };
}

/** Whether the ticket covers any key of the document. */
function isVisible(name: string, { keyPrefixes }: ShownTicket): boolean {
  const scope = documentScopeKey(name);
  return keyPrefixes.length === 0 || keyPrefixes.some((prefix) => prefix.startsWith(scope) || scope.startsWith(prefix));
}
