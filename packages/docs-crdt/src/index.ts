/**
 * Documents that several writers change offline, and whose replicas are equal again once synchronized. The entry points
 * `./sqlite`, `./indexeddb` and `./memory` open replicas.
 * @packageDocumentation
 */
export { SharedDocument } from "./document/shared-document.ts";
export { limits } from "./limits.ts";
export { PRESENCE_PROTOCOL } from "./presence/peer-link.ts";
export { synchronize } from "./reconciliation/reconciliation.ts";
export { DocumentSync } from "./sync/document-sync.ts";
export { OnDemandSync } from "./sync/on-demand-sync.ts";
export { DOCUMENTS_PROTOCOL } from "./sync/peer-replica.ts";
export { viewKey, viewPrefix } from "./views/document-views.ts";

export type { EntryQuery, ValueQuery } from "./document/queries.ts";
export type {
  ChangesOptions,
  DocumentChange,
  DocumentOptions,
  DocumentWrite,
  GrantTerms,
  TicketOptions,
} from "./document/shared-document.ts";
export type { EntryRefusal } from "./entries/entry-check.ts";
export type { Entry, EntryContent } from "./entries/entry.ts";
export type { Grant, GrantAccess } from "./grants/grant.ts";
export type { KeyId } from "./keys/key-id.ts";
export type { RowRange, SortedRow, SortedStore } from "./ports/sorted-store.ts";
export type { ValueStore } from "./ports/value-store.ts";
export type { EntryGossip } from "./ports/entry-gossip.ts";
export type { ValueExchange, ValueFetchOptions } from "./ports/value-exchange.ts";
export type { ReconciliationReport, SynchronizationReport } from "./reconciliation/reconciliation.ts";
export type { PeerStatus } from "./sync/replica-queue.ts";
export type { DocumentSyncDeps, SharingOptions } from "./sync/document-sync.ts";
export type { OnDemandSyncDeps } from "./sync/on-demand-sync.ts";
export type { DocumentViewOptions, KeySnapshot, PrefixSnapshot } from "./views/document-views.ts";
