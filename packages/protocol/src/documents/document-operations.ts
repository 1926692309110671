/**
 * Operations on the documents of a cluster. A ticket's key prefixes are matched against `documentScopeKey(name, key)`.
 */
import { documentScopeKey } from "@aspenjs/kv/internal";
import { protocolLimits } from "../limits.ts";
import { BOOLEAN, COUNT, fields, integer, KEY, list, message, NOTHING, optional, text } from "../operations/field.ts";
import {
  ROUTING,
  scopeOfKeys,
  scopeOfPrefixes,
  type KeyScope,
  type Operation,
  type Routing,
} from "../operations/operation.ts";
import { TICKET_TTL } from "../tickets/ticket-operations.ts";
import {
  CHANGE,
  GRANT,
  HELD_BACK,
  NAME,
  ORIGIN,
  POSITION,
  PREFIX,
  SETTINGS,
  STATUS,
  VALUE,
  WRITE,
} from "./document-fields.ts";

const { documentChangesMax, documentGrantsMax, documentsMax, documentWaitMsMax } = protocolLimits;
const TICKET = text(protocolLimits.documentTicketBytesMax);

/**
 * The routing of requests that any node serves from its own replica of a document. The client tries another node if
 * this replica is damaged or this disk is full.
 */
const OWN_REPLICA: Routing = {
  ...ROUTING.member,
  prefers: "documentNode",
  failsOverOn: ["corrupt", "internal", "disk_full"],
};

/**
 * Returns the keys of the cluster that a request on a document reaches indirectly. When a document exports or imports
 * keys, its key K is also the cluster's key K, so the ticket must cover that key too.
 * @param copied narrows a prefix to the keys that are exported or imported
 */
export type TransferScope<Request> = (request: Request, copied: (prefix: string) => readonly string[]) => KeyScope;

export interface DocumentOperation<
  Request extends { readonly kind: string },
  Answer,
  Tag extends number,
> extends Operation<Request, Answer, Tag> {
  readonly transferScope: TransferScope<Request>;
}

function documentOperation<Request extends { readonly kind: string }, Answer, const Tag extends number>(
  definition: DocumentOperation<Request, Answer, Tag>,
): DocumentOperation<Request, Answer, Tag> {
  return definition;
}

function scopeOfDocument({ name }: { readonly name: string }): KeyScope {
  return scopeOfPrefixes([documentScopeKey(name)]);
}

export const DOCUMENT_OPERATIONS = [
  // Lists the documents whose names sort after `after`. With `isWatched`, it lists only documents that export or import
  // keys, were joined with a ticket, or hold entries back.
  documentOperation({
    request: message("pageDocuments", {
      prefix: PREFIX,
      after: PREFIX,
      limit: integer(1, documentsMax),
      isWatched: BOOLEAN,
    }),
    answer: fields({ documents: list(documentsMax, STATUS), isTruncated: BOOLEAN }),
    tag: 54,
    access: "read",
    scope: () => "filteredByHandler",
    transferScope: () => "noKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  // Asks why the responding node's replicas of documents hold entries back. Documents without a reason are left out.
  documentOperation({
    request: message("listHeldBack"),
    answer: list(documentsMax, HELD_BACK),
    tag: 50,
    access: "read",
    scope: () => "filteredByHandler",
    transferScope: () => "noKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  // With a ticket, the cluster joins an existing document as a replica. Settings can export or import any key of the
  // cluster. The request is sent only once, because a retry after a lost response would find the name taken.
  documentOperation({
    request: message("createDocument", { name: NAME, ticket: optional(TICKET), settings: SETTINGS }),
    answer: STATUS,
    tag: 35,
    access: "write",
    scope: (request) => (Object.keys(request.settings).length > 0 ? "allKeys" : scopeOfDocument(request)),
    transferScope: () => "noKeys",
    routing: ROUTING.member,
    retry: "once",
  }),
  // Creates a document unless the name is taken.
  documentOperation({
    request: message("ensureDocument", { name: NAME }),
    answer: NOTHING,
    tag: 52,
    access: "write",
    scope: scopeOfDocument,
    transferScope: () => "noKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  documentOperation({
    request: message("changeDocument", { name: NAME, settings: SETTINGS }),
    answer: STATUS,
    tag: 36,
    access: "admin",
    scope: () => "allKeys",
    transferScope: () => "allKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  documentOperation({
    request: message("removeDocument", { name: NAME }),
    answer: NOTHING,
    tag: 37,
    access: "write",
    scope: scopeOfDocument,
    transferScope: () => "allKeys",
    routing: ROUTING.member,
    retry: "once",
  }),
  // Asks for a ticket with which other peers can get a replica of the document.
  documentOperation({
    request: message("shareDocument", { name: NAME, grants: list(documentGrantsMax, GRANT), ttlMs: TICKET_TTL }),
    answer: TICKET,
    tag: 38,
    access: "admin",
    scope: ({ name, grants }) => scopeOfPrefixes(grants.map(({ prefix }) => documentScopeKey(name, prefix))),
    transferScope: ({ grants }, copied) =>
      scopeOfPrefixes(grants.flatMap(({ access, prefix }) => (access === "read" ? copied(prefix) : [prefix]))),
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  // `ticket` is the text of the ticket, or the id of its author.
  documentOperation({
    request: message("revokeDocumentTicket", { name: NAME, ticket: TICKET }),
    answer: NOTHING,
    tag: 49,
    access: "admin",
    scope: scopeOfDocument,
    transferScope: (_request, copied) => scopeOfPrefixes(copied("")),
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  documentOperation({
    request: message("readDocument", { name: NAME, key: KEY }),
    answer: optional(VALUE),
    tag: 39,
    access: "read",
    scope: ({ name, key }) => scopeOfKeys([documentScopeKey(name, key)]),
    transferScope: ({ key }, copied) => scopeOfPrefixes(copied(key).filter((prefix) => prefix === key)),
    routing: OWN_REPLICA,
    retry: "repeatable",
  }),
  // Values come in the order of their keys. `after` is the last key of the page before.
  documentOperation({
    request: message("scanDocument", {
      name: NAME,
      prefix: PREFIX,
      after: optional(KEY),
      limit: integer(1, documentChangesMax),
    }),
    answer: fields({ values: list(documentChangesMax, VALUE), isTruncated: BOOLEAN }),
    tag: 40,
    access: "read",
    scope: ({ name, prefix }) => scopeOfPrefixes([documentScopeKey(name, prefix)]),
    transferScope: ({ prefix }, copied) => scopeOfPrefixes(copied(prefix)),
    routing: OWN_REPLICA,
    retry: "repeatable",
  }),
  documentOperation({
    request: message("writeDocument", { name: NAME, changes: list(documentChangesMax, WRITE) }),
    answer: NOTHING,
    tag: 41,
    access: "write",
    scope: ({ name, changes }) => scopeOfPrefixes(changes.map(({ key }) => documentScopeKey(name, key))),
    // The ticket must cover every written key, even outside the prefixes that this cluster exports or imports, because
    // other clusters may import all keys of the document.
    transferScope: ({ changes }) => scopeOfPrefixes(changes.map(({ key }) => key)),
    routing: OWN_REPLICA,
    retry: "repeatable",
  }),
  // Asks for the changes after a position, and waits for one if there is none yet. The response has the position of its
  // last change. Without `after` it has the current position, and no change.
  documentOperation({
    request: message("followDocument", {
      name: NAME,
      after: optional(POSITION),
      waitMs: integer(0, documentWaitMsMax),
    }),
    answer: fields({ changes: list(documentChangesMax, CHANGE), position: POSITION }),
    tag: 42,
    access: "read",
    scope: scopeOfDocument,
    transferScope: (_request, copied) => scopeOfPrefixes(copied("")),
    routing: OWN_REPLICA,
    retry: "repeatable",
  }),
  // Makes the responding node sync its replica with all connected peers, and the leader compare all exported or
  // imported keys.
  documentOperation({
    request: message("synchronizeDocument", { name: NAME }),
    answer: fields({ equalPeers: COUNT, failedPeers: COUNT }),
    tag: 43,
    access: "read",
    scope: scopeOfDocument,
    transferScope: () => "noKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  // Asks which document a key was imported from. The response is `undefined` if it does not exist, or was not imported.
  documentOperation({
    request: message("keyOrigin", { key: KEY }),
    answer: optional(ORIGIN),
    tag: 44,
    access: "read",
    scope: ({ key }) => scopeOfKeys([key]),
    transferScope: () => "noKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
];
