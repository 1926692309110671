/** What a node's copy of a document holds back, or its peers hold back of it, in sentences for users. */
import type { DocumentSync, SharedDocument } from "@aspenjs/docs-crdt";

/** Why the entries of this copy differ from those of its connected peers, or of peers that have left. */
export function heldBackEntries(sync: Pick<DocumentSync, "statusOf">, document: SharedDocument): readonly string[] {
  const waiting = document.replica.incoming.waitingCount > 0 ? document.heldBack.slice(0, 1) : [];
  return [...new Set([...waiting, ...sync.statusOf(document).flatMap(({ heldBack = [] }) => heldBack)])];
}

/** @param mayNameKeys whether the ticket of the client reaches every key */
export function heldBackOf(
  sync: Pick<DocumentSync, "statusOf">,
  document: SharedDocument,
  mayNameKeys: boolean,
): readonly string[] {
  const entries = heldBackEntries(sync, document);
  if (mayNameKeys) return [...new Set([...document.heldBack, ...entries])];
  return document.missingContentCount === 0 ? entries : ["this copy lacks the content of large values", ...entries];
}
