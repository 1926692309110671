/** Whether a document exports keys of the cluster, or imports keys into it. */
import type { DocumentSettings } from "@aspenjs/kv";
import type { ClientTicket } from "@aspenjs/protocol";
import { allows, documentOperationOf, type DocumentRequest } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assertInScope } from "../../../core/tickets/key-scope.ts";

export function isTransferred({ exportedPrefixes, imported }: DocumentSettings): boolean {
  return exportedPrefixes.length > 0 || imported !== undefined;
}

/** @throws AspenError `forbidden` unless the ticket may set up, change and end exports and imports */
export function assertMayTransfer({ access, keyPrefixes }: ClientTicket): void {
  if (allows(access, "admin") && keyPrefixes.length === 0) return;
  throw new AspenError("forbidden", "to export or import keys, this needs a ticket with admin access to all keys");
}

/**
 * The key K of a document that is exported or imported is also the key K of the cluster, so the ticket has to cover
 * both.
 * @throws AspenError `forbidden`
 */
export function assertInTransferScope(ticket: ClientTicket, request: DocumentRequest, row: DocumentSettings): void {
  if (!isTransferred(row)) return;
  const chosen = row.imported?.prefixes ?? row.exportedPrefixes;
  const prefixes = chosen.length === 0 ? [""] : chosen;
  const copied = (prefix: string) =>
    prefixes.flatMap((other) => (prefix.startsWith(other) ? [prefix] : other.startsWith(prefix) ? [other] : []));
  const reason = "this document is exported or imported, and the ticket does not reach the same keys of the cluster";
  assertInScope(ticket.keyPrefixes, documentOperationOf(request.kind).transferScope(request, copied), reason);
}
