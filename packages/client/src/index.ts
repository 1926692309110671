/**
 * A client for Aspen clusters: it converts a ticket into a key-value store and a cluster controller, over any transport.
 * @packageDocumentation
 */
export { limits } from "./limits.ts";
export { connectClient, createClient } from "./with-primitives.ts";
export { bytes, json, listNamespaces, namespacePrefix, scanPages, text, withCodec } from "@aspenjs/store-kit";

export type { Codec, JsonValue, Namespace, StandardSchema, TypedEntry, TypedStore } from "@aspenjs/store-kit";
export type { AspenClient } from "./aspen-client.ts";
export type { BackupOptions } from "./backup/remote-backup.ts";
export type {
  AddBlobOptions,
  BlobClient,
  BlobContent,
  BlobList,
  BlobListRequest,
  BlobRange,
  BlobTag,
  BlobTags,
} from "./blobs/blob-client.ts";
export type {
  ClusterDocument,
  CreateClusterDocumentOptions,
  DocumentClient,
  DocumentList,
  DocumentListRequest,
  ListDocumentsOptions,
  ShareOptions,
} from "./documents/document-client.ts";
export type { ConnectClientOptions } from "./connect-client.ts";
export type { IssueTicketOptions } from "./arguments/request-validation.ts";
export type { RotateSecretOptions } from "./arguments/request-validation.ts";
