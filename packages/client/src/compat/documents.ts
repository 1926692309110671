/** Replaces the requests about documents that a node of an earlier release does not know. */
import type { DocumentStatus } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";

/** Replaces `ensureDocument` by a call of `create`, whose `conflict` means that the document exists. */
export async function ensureByCreating(creation: Promise<unknown>): Promise<void> {
  try {
    await creation;
  } catch (error) {
    if (!AspenError.isCode(error, "conflict")) throw error;
  }
}

/** Replaces `pageDocuments` by filtering the response to `listDocuments`, which contains all documents. */
export function pageOfAllDocuments(
  all: readonly DocumentStatus[],
  { prefix, after, limit }: { readonly prefix: string; readonly after: string; readonly limit: number },
): DocumentStatus[] {
  return all.filter(({ name }) => name.startsWith(prefix) && name > after).slice(0, limit);
}

/** Nothing can replace `revokeDocumentTicket`, so the call fails with this error. */
export function noRevocationError(cause: unknown): AspenError {
  const message = "the leader has an earlier release, which cannot revoke the tickets of documents; upgrade it first";
  return new AspenError("unsupported", message, { cause });
}
