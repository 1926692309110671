/**
 * Changes of documents by gossipsub, for groups of many peers that run libp2p.
 * @packageDocumentation
 */
export { DocumentGossip, documentGossipsub } from "./document-gossip.ts";
export { PrivateDocumentGossip } from "./private-gossip.ts";
