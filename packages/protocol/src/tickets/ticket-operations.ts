/** Operations with which an administrator hands out tickets and takes them back. */
import { protocolLimits } from "../limits.ts";
import { cell, integer, message, NUMBER, optional, plain, text, word } from "../operations/field.ts";
import { operation, ROUTING, scopeOfPrefixes } from "../operations/operation.ts";
import { readSecretRotationStatus, ROTATE_SECRET, secretRotationStatusCells } from "../secrets/secret-rotation.ts";
import { encodeHex } from "../text/hex.ts";
import { readKeyPrefixes, TICKET_ACCESSES, ticketIdCell } from "./client-ticket.ts";

/** The field for the id of a ticket, which is 16 bytes, written as lower-case hex outside of messages. */
export const TICKET_ID = cell(ticketIdCell, (row, name) =>
  encodeHex(row.fixedBytes(name, protocolLimits.ticketIdBytes)),
);
/** The field for a ticket's time to live. It is `undefined` for a ticket that does not expire. */
export const TICKET_TTL = optional(plain((row, name) => row.integer(name, 1, protocolLimits.ticketTtlMsMax)));
const TICKET_TEXT = text(protocolLimits.ticketTextBytesMax);

const ADMINISTRATION = { access: "admin", routing: ROUTING.anyNode, retry: "repeatable" } as const;

export const TICKET_OPERATIONS = [
  operation({
    request: message("issueTicket", {
      access: word(TICKET_ACCESSES),
      /** An empty list allows every key. */
      keyPrefixes: plain<readonly string[]>(readKeyPrefixes),
      ttlMs: TICKET_TTL,
    }),
    answer: TICKET_TEXT,
    tag: 16,
    ...ADMINISTRATION,
    // A client can only grant access to keys that it can reach itself.
    scope: ({ keyPrefixes }) => (keyPrefixes.length === 0 ? "allKeys" : scopeOfPrefixes(keyPrefixes)),
  }),
  // This needs a ticket for all keys, because a join ticket contains the cluster secret.
  operation({
    request: message("joinTicket"),
    answer: TICKET_TEXT,
    tag: 17,
    ...ADMINISTRATION,
    scope: () => "allKeys",
  }),
  // The response is the number of revoked tickets that have not expired.
  operation({
    request: message("revokeTicket", {
      ticketId: TICKET_ID,
      /** When the ticket expires. `undefined` if it does not, or if the time is not known. */
      expiresAtMs: optional(NUMBER),
    }),
    answer: integer(1, protocolLimits.revocationsMax),
    tag: 23,
    ...ADMINISTRATION,
    // This needs a ticket for all keys, because the id of the revoked ticket does not show which keys it covers.
    scope: () => "allKeys",
  }),
  operation({
    request: ROTATE_SECRET,
    answer: { cells: secretRotationStatusCells, read: readSecretRotationStatus },
    tag: 25,
    ...ADMINISTRATION,
    scope: () => "allKeys",
  }),
];
