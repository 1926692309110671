/**
 * Explains to users why this node's replica of a document lacks entries or content that a peer has, or the other way
 * round.
 */
import type { DocumentSync, SharedDocument } from "@aspenjs/docs-crdt";

/** Why the entries of this replica differ from those of its connected peers, or of peers that have left. */
export function heldBackEntries(sync: Pick<DocumentSync, "statusOf">, document: SharedDocument): readonly string[] {
  const waiting = document.replica.incoming.waitingCount > 0 ? document.heldBack.slice(0, 1) : [];
  return [...new Set([...waiting, ...sync.statusOf(document).flatMap(({ heldBack = [] }) => heldBack)])];
}

/**
 * Returns the reasons why this replica lacks entries or content.
 * @param mayNameKeys whether the client's ticket covers every key, so that the reasons may mention keys
 */
export function heldBackOf(
  sync: Pick<DocumentSync, "statusOf">,
  document: SharedDocument,
  mayNameKeys: boolean,
): readonly string[] {
  const entries = heldBackEntries(sync, document);
  if (mayNameKeys) return [...new Set([...document.heldBack, ...entries])];
  return document.missingContentCount === 0 ? entries : ["this copy lacks the content of large values", ...entries];
}
