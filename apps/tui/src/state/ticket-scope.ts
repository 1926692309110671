/** What the dashboard's ticket allows, and the words for it. The nodes enforce it; the dashboard only explains it. */
import { compareKeys } from "@aspenjs/kv";
import type { ClientTicket, TicketAccess } from "@aspenjs/protocol";
import { allows } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

export type TicketScope = Pick<ClientTicket, "access" | "keyPrefixes">;

export const FULL_SCOPE: TicketScope = { access: "admin", keyPrefixes: [] };

export function hasPrefixes({ keyPrefixes }: TicketScope): boolean {
  return keyPrefixes.length > 0;
}

/**
 * Returns the parts of a folder that a ticket reaches, as prefixes in the order of keys, none of which contains
 * another. For example, a ticket for `shop/a` and `blog/` reaches `shop/a` of the folder `shop/`.
 */
export function reachIn(folder: string, keyPrefixes: readonly string[]): readonly string[] {
  if (keyPrefixes.length === 0 || keyPrefixes.some((prefix) => folder.startsWith(prefix))) return [folder];
  const inside = [...new Set(keyPrefixes)].filter((prefix) => prefix.startsWith(folder));
  return inside
    .filter((prefix) => !inside.some((other) => other !== prefix && prefix.startsWith(other)))
    .sort(compareKeys);
}

/**
 * Narrows a folder to the part that the ticket reaches, for a request that takes only one prefix. If the ticket reaches
 * no part or several, the folder stays as it is, and the node rejects the request.
 */
export function narrowed(folder: string, keyPrefixes: readonly string[]): string {
  const [only = folder, ...more] = reachIn(folder, keyPrefixes);
  return more.length === 0 ? only : folder;
}

/** Returns why the ticket cannot make a change that needs this access, or `undefined` if it can. */
export function missingAccessText({ access }: TicketScope, needed: TicketAccess): string | undefined {
  if (allows(access, needed)) return undefined;
  return `this needs ${needed} access, and the ticket has ${access} access; get one with "aspen cluster ticket --access ${needed}"`;
}

/** Returns the message of an error. If the limits of the ticket may have caused it, they are added with a remedy. */
export function problemText(error: Error, scope: TicketScope): string {
  const isLimited = scope.access !== "admin" || hasPrefixes(scope);
  if (!isLimited || !AspenError.isCode(error, "forbidden")) return error.message;
  const keys = hasPrefixes(scope) ? scope.keyPrefixes.join(" ") : "all keys";
  return `${error.message}; "aspen cluster ticket" issues another ticket; this one has ${scope.access} access to ${keys}`;
}
