import { documentScopeKey } from "@aspenjs/kv/internal";
import { narrowed, type TicketScope } from "../state/ticket-scope.ts";

/** Returns the prefix with which the keys of a document are listed: `ada/` for a ticket for `documents/notes/ada/`. */
export function documentPrefixOf(name: string, { keyPrefixes }: TicketScope): string {
  const whole = documentScopeKey(name);
  return narrowed(whole, keyPrefixes).slice(whole.length);
}
