/** Operations on the documents of a cluster. To a ticket, the keys of a document are those of `documentScopeKey`. */
import { documentScopeKey } from "@aspenjs/api/internal";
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

/** Every node answers from its own copy. Another node may have intact what one cannot read, or room for a change. */
const OWN_COPY: Routing = {
  ...ROUTING.member,
  prefers: "documentNode",
  failsOverOn: ["corrupt", "internal", "disk_full"],
};

/**
 * The key K of a document that is exported or imported is also the key K of the cluster. This is the scope of a request
 * among those keys.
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
  // Documents come in the order of their names.
  documentOperation({
    request: message("listDocuments"),
    answer: list(documentsMax, STATUS),
    tag: 34,
    access: "read",
    scope: () => "filteredByHandler",
    transferScope: () => "noKeys",
    routing: ROUTING.member,
    retry: "repeatable",
  }),
  // The documents behind the name `after`. With `isWatched`, only those that transfer keys, were joined or hold entries back.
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
  // Asks why the copies of the answering node hold entries back. Documents without a reason are left out.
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
  // With a ticket, the cluster becomes a copy of a document that exists. Settings export or import keys of the cluster.
  // If the answer is lost, a second try would find the name taken.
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
  // Asks for a ticket with which others get a copy.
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
    routing: OWN_COPY,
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
    routing: OWN_COPY,
    retry: "repeatable",
  }),
  documentOperation({
    request: message("writeDocument", { name: NAME, changes: list(documentChangesMax, WRITE) }),
    answer: NOTHING,
    tag: 41,
    access: "write",
    scope: ({ name, changes }) => scopeOfPrefixes(changes.map(({ key }) => documentScopeKey(name, key))),
    // A write counts outside of the copied prefixes too: other clusters may import all keys of the document.
    transferScope: ({ changes }) => scopeOfPrefixes(changes.map(({ key }) => key)),
    routing: OWN_COPY,
    retry: "repeatable",
  }),
  // Asks for the changes after a position, and waits for one if there is none yet. The answer has the position of its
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
    routing: OWN_COPY,
    retry: "repeatable",
  }),
  // Has the answering node compare its copy with all connected peers, and the leader all exported or imported keys.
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
  // Asks which document a key was imported from. The answer is `undefined` if it does not exist, or was not imported.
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
