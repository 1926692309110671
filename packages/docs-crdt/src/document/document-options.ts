/** Checks the options with which a replica is opened. */
import {
  A_FUNCTION,
  anExactObject,
  invalidArgument,
  optional,
  someBytes,
  withMethods,
  type ArgumentCheck,
} from "@aspenjs/runtime/internal";
import { US_PER_MS } from "../entries/entry-check.ts";
import { decodeDocumentTicket } from "../tickets/document-ticket.ts";
import { decodeMembership } from "./membership.ts";
import type { ReplicaOptions } from "./replica.ts";

export const A_STORE = withMethods("a SortedStore", "get", "range", "put", "delete", "transaction", "flush", "close");

const SOME_BYTES = someBytes();

const FIELDS = {
  keys: optional(SOME_BYTES),
  wallMs: optional(A_FUNCTION),
  random: optional(withMethods("a Random", "bytes")),
  values: optional(withMethods("a blob store", "add", "read")),
  room: optional(withMethods("a DocumentRoom", "admitWrite", "admitEntries")),
};

const A_TICKET = optional((ticket) => void decodeDocumentTicket(ticket as string));

export const DOCUMENT_OPTIONS = anExactObject({ ...FIELDS, ticket: A_TICKET }, ["ticketSinceMs"]);

/**
 * Returns the check for the options of a function that opens a stored replica, which also takes the fields `own`. Run it
 * before a file or database is created, so that a wrong ticket or wrong keys leave none behind.
 */
export function openingOptions(own: Readonly<Record<string, ArgumentCheck>>): ArgumentCheck {
  return anExactObject({
    ...FIELDS,
    ticket: (ticket, name) => (typeof ticket === "function" ? undefined : A_TICKET(ticket, name)),
    keys: optional((keys, name) => {
      SOME_BYTES(keys, name);
      decodeMembership(keys as Uint8Array);
    }),
    ...own,
  });
}

/** Returns options that share no bytes with the caller, and whose clock cannot put a wrong time into an entry. */
export function ownOptions(options: ReplicaOptions): ReplicaOptions {
  const { keys, wallMs } = options;
  const checkedMs = (): number => {
    const timeMs: unknown = wallMs?.();
    if (typeof timeMs === "number" && Math.abs(timeMs) * US_PER_MS <= Number.MAX_SAFE_INTEGER) return timeMs;
    throw invalidArgument("the result of options.wallMs", "a number of milliseconds since 1970", timeMs);
  };
  return { ...options, ...(keys && { keys: new Uint8Array(keys) }), ...(wallMs && { wallMs: checkedMs }) };
}
