/** Answers the requests of clients about documents. The ticket was checked for the keys that each of them names. */
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { visibleChanges, visibleValue } from "@aspenjs/docs-crdt/internal";
import { limits as apiLimits, type DocumentSynchronization, type DocumentValue, type KeyOrigin } from "@aspenjs/kv";
import { protocolLimits } from "@aspenjs/protocol";
import {
  keyOriginKey,
  type DocumentNews,
  type DocumentPage,
  type DocumentRequest,
  type FollowDocumentRequest,
  type ScanDocumentRequest,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { waitAtMost } from "@aspenjs/runtime/internal";
import type { ShownTicket } from "../../core/tickets/ticket-checker.ts";
import type { Handlers, RequestContext } from "../../foundation/request-handlers.ts";
import { assertInTransferScope, assertMayTransfer, isTransferred } from "./catalog/transfer-scope.ts";
import { addDocument, changeDocument, shareDocument, type DocumentAccessDeps } from "./document-access.ts";
import { listHeldBack, pageDocuments, statusOf } from "./document-listing.ts";
import { isContentAwaited } from "./sync/proven-content.ts";
import { documentOfOrigin } from "./transfers/document-of-origin.ts";
import type { TransferredDocument as OpenDocument } from "./transfers/key-comparison.ts";

type NamedRequest = DocumentRequest & { readonly name: string };

/** The most bytes in one page of a response. The rest is left for the next page. */
const PAGE_BYTES_MAX = 1_048_576;
/** The approximate size of the files of an empty document. */
const NEW_DOCUMENT_BYTES = 32_768;
const NEWS_BOUNDS = { countMax: protocolLimits.documentChangesMax, byteLengthMax: PAGE_BYTES_MAX };

/**
 * Creates the handlers of requests about documents.
 * @param available `undefined` on a node that rejects these requests
 */
export function documentHandlers(available: DocumentAccessDeps | undefined): Handlers<"documents"> {
  const deps = (): DocumentAccessDeps => {
    if (available === undefined) throw new AspenError("unsupported", "this node has no documents");
    return available;
  };
  const find = async (request: NamedRequest, { ticket }: RequestContext) => {
    const row = await deps().documents.find(request.name);
    assertInTransferScope(ticket, request, row);
    return row;
  };
  const onReplica =
    <Request extends NamedRequest, Result>(
      work: (open: OpenDocument, request: Request, context: RequestContext) => Result | Promise<Result>,
    ) =>
    async (request: Request, context: RequestContext): Promise<Result> => {
      const row = await find(request, context);
      return deps().documents.use(row, (document) => work({ row, document }, request, context));
    };
  return {
    pageDocuments: (request, { ticket }) => pageDocuments(deps().documents, request, ticket, deps().clock),
    listHeldBack: (_request, { ticket }) => listHeldBack(deps().documents, ticket),
    async createDocument(request, { ticket }) {
      await deps().fence.admit();
      await deps().space?.content.admitDocumentWrite(NEW_DOCUMENT_BYTES, false);
      return statusOf(deps().documents, await addDocument(deps(), request, ticket));
    },
    ensureDocument: ({ name }, { ticket }) => ensure(deps(), name, ticket),
    async changeDocument(request, context) {
      await deps().fence.admit();
      await changeDocument(deps(), request, context.ticket);
      return statusOf(deps().documents, await find(request, context));
    },
    async removeDocument({ name }, { ticket }) {
      const { documents, fence } = deps();
      await fence.admit();
      const removed = await documents.catalog.remove(name, (row) => {
        if (isTransferred(row)) assertMayTransfer(ticket);
      });
      await documents.review();
      await documents.tickets.forget(removed.documentId);
    },
    shareDocument: async (request, context) =>
      shareDocument(deps(), await find(request, context), request, context.ticket),
    revokeDocumentTicket: onReplica(async ({ document }, { ticket }): Promise<undefined> => {
      await deps().documents.writes.run(() => document.revokeTicket(ticket));
      await deps().documents.spread(document);
    }),
    readDocument: onReplica(({ document }, { key }) => readValue(document, key)),
    scanDocument: onReplica(({ document }, request) => scan(document, request)),
    writeDocument: onReplica(async ({ document }, { changes }): Promise<undefined> => {
      await deps().fence.admit();
      // The client has already refused an empty prefix without `all`, which requests do not carry.
      const allowed = changes.map((change) => (change.kind === "deletePrefix" ? { ...change, all: true } : change));
      await deps().documents.writes.run(() => document.write(allowed));
      const keys = changes.flatMap(({ kind, key }) => (kind === "put" ? key : []));
      await deps().documents.members.handOn(document, keys);
    }),
    followDocument: onReplica(async ({ document }, request, context) => {
      const news = await follow(deps(), document, request, context.incoming.signal);
      // Check the ticket again, because the document may have begun to export keys while the request waited.
      if (context.ticket.keyPrefixes.length > 0) await find(request, context);
      return news;
    }),
    synchronizeDocument: onReplica((open) => synchronize(deps(), open)),
    keyOrigin: ({ key }) => originOf(deps(), key),
  };
}

async function ensure(deps: DocumentAccessDeps, name: string, ticket: ShownTicket): Promise<undefined> {
  const { catalog } = deps.documents;
  await catalog.freshen();
  if (catalog.find(name) !== undefined) return;
  await deps.fence.admit();
  await deps.space?.content.admitDocumentWrite(NEW_DOCUMENT_BYTES, false);
  try {
    await addDocument(deps, { kind: "createDocument", name, ticket: undefined, settings: {} }, ticket);
  } catch (error) {
    if (!AspenError.isCode(error, "conflict")) throw error;
  }
}

async function follow(
  { transport, clock }: DocumentAccessDeps,
  document: SharedDocument,
  { after, waitMs }: FollowDocumentRequest,
  signal: AbortSignal,
): Promise<DocumentNews> {
  const { replica } = document;
  const peerId = transport.localPeerId;
  if (after === undefined) return { changes: [], position: { peerId, position: replica.durablePosition } };
  // A position is valid only for the replica that gave it out. With a position from another node, the client starts
  // from the beginning.
  const isOwn = after.peerId === peerId && after.position <= replica.durablePosition;
  const start = isOwn ? after.position : 0;
  const { next } = replica.news;
  const news = visibleChanges(document, start, NEWS_BOUNDS);
  if (news.position > start) return { changes: news.changes, position: { peerId, position: news.position } };
  await waitAtMost(clock, waitMs, next, signal);
  // The node is stopping, or the document was removed. The client's next request finds out which.
  if (replica.news.isOver) return { changes: [], position: { peerId, position: start } };
  const later = visibleChanges(document, start, NEWS_BOUNDS);
  return { changes: later.changes, position: { peerId, position: later.position } };
}

async function synchronize(
  { documents }: DocumentAccessDeps,
  { row, document }: OpenDocument,
): Promise<DocumentSynchronization> {
  const { sync, peers, transfers, tickets } = documents;
  const end = tickets.endOf(document);
  if (end !== undefined) throw new AspenError("forbidden", `"${row.name}" is no longer synchronized: ${end}`);
  if (transfers.statusOf(row) !== undefined) transfers.compareAll();
  sync.compareTracked(document);
  const asked = sync.statusOf(document).filter(({ peerId }) => peers.mayAsk(peerId, row.documentId));
  const outcomes = await Promise.allSettled(asked.map(({ peerId }) => sync.synchronize(document, peerId)));
  const reports = outcomes.filter((outcome) => outcome.status === "fulfilled");
  const equalPeers = reports.filter(({ value }) => value.heldBack === undefined).length;
  return { equalPeers, failedPeers: outcomes.length - reports.length };
}

async function originOf({ documents, state }: DocumentAccessDeps, key: string): Promise<KeyOrigin | undefined> {
  const machine = await state.freshen("linearizable");
  const entry = machine.get(key);
  const origin = machine.get(keyOriginKey(key));
  if (entry === undefined || origin === undefined) return undefined;
  const documentId = documentOfOrigin(origin);
  const document = documents.catalog.findById(documentId)?.name;
  return { document, documentId, isCurrent: origin.modRevision === entry.modRevision };
}

async function readValue(document: SharedDocument, key: string): Promise<DocumentValue | undefined> {
  const entry = document.get(key);
  if (entry === undefined) return undefined;
  const value = visibleValue(entry);
  if (value.byteLength > apiLimits.valueBytesMax) {
    throw new AspenError("value_too_large", `the value has ${value.byteLength} bytes; read it from a copy of your own`);
  }
  return { ...value, value: value.value ?? (await readContent(document, key)) };
}

/**
 * Reads a large value of a document. The key exists, so content that the blob store lacks must not reach the client as
 * `not_found`.
 */
async function readContent(document: SharedDocument, key: string): Promise<Uint8Array | undefined> {
  const remedy = "the node fetches it from a peer that has it. Try again, or ask another node";
  // Do not read content that this document has not received itself (KTK4). The store may hold a blob with the same hash
  // for a key or another document, which this client may not read.
  if (isContentAwaited(document, key)) {
    throw new AspenError("unavailable", `this node is waiting for the content of the value; ${remedy}`);
  }
  try {
    return await document.read(key);
  } catch (cause) {
    if (!AspenError.isCode(cause, "not_found")) throw cause;
    throw new AspenError("corrupt", `the value is damaged on this node; ${remedy}`, { cause });
  }
}

function scan(document: SharedDocument, { prefix, after, limit }: ScanDocumentRequest): DocumentPage {
  const entries = document.list({ prefix, limit, ...(after === undefined ? {} : { after }) });
  const values: DocumentValue[] = [];
  let byteLength = 0;
  for (const entry of entries) {
    const value = visibleValue(entry);
    byteLength += (value.value?.byteLength ?? 0) + value.key.length;
    if (byteLength > PAGE_BYTES_MAX && values.length > 0) return { values, isTruncated: true };
    values.push(value);
  }
  return { values, isTruncated: entries.length === limit };
}
