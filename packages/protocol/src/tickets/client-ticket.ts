/**
 * A client ticket says which keys its bearer may read and change, and is signed with the cluster's ticket key. A client
 * can read its own ticket but not verify it. Nodes verify it in `ticket-check.ts`.
 */
import { encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { hmacSha256, type KeyObject } from "@aspenjs/runtime/internal/crypto";
import { readClusterId } from "../fields/node-identity.ts";
import { protocolLimits } from "../limits.ts";
import { decodeHex, encodeHex } from "../text/hex.ts";
import {
  readTicket,
  readTicketAddresses,
  TICKET_VERSION,
  ticketBytes,
  ticketText,
  type TicketBytesOutcome,
  type TicketOutcome,
} from "./ticket-text.ts";

/** What a ticket allows. Each value includes the ones before it. */
export const TICKET_ACCESSES = ["read", "write", "admin"] as const;
/** What the bearer of a ticket may do. Each level includes those before it. */
export type TicketAccess = (typeof TICKET_ACCESSES)[number];

/** What a client ticket says: where the cluster is, and what its bearer may do. */
export interface ClientTicket {
  /** Identifies the ticket for revocation: 16 random bytes as lower-case hex. */
  readonly id: string;
  readonly clusterId: string;
  readonly addresses: readonly string[];
  readonly access: TicketAccess;
  /** The bearer may access only keys that start with one of these prefixes. An empty list allows every key. */
  readonly keyPrefixes: readonly string[];
  /** Milliseconds since 1970; `undefined` for a ticket that does not expire. */
  readonly expiresAtMs: number | undefined;
  /**
   * The founding id of the cluster that has issued the ticket: 16 bytes as lower-case hex. A cluster that starts empty
   * with the same secret has another one, and rejects the ticket. A ticket that was signed offline has none.
   */
  readonly foundingId?: string;
}

export interface SignedTicket {
  readonly ticket: ClientTicket;
  readonly signature: Uint8Array;
}

const KIND = "aspenclient";
const SIGNATURE_BYTES = 32;
/**
 * The founding id (PT6) is encoded as the last address, because the layout of a ticket cannot change (PE3). A reader that
 * does not know this form skips it as an address that cannot be dialed, and the signature still covers it.
 */
const FOUNDING_ADDRESS = /^\/founding\/([0-9a-f]{32})$/;

/** Signs a ticket with the key from `ClusterSecret.ticketKey`, and returns its text. */
export function encodeClientTicket(ticket: ClientTicket, ticketKey: KeyObject): string {
  assert(addressCells(ticket).length <= protocolLimits.ticketAddressesMax, "the addresses of a ticket fit their bound");
  assert(
    ticket.keyPrefixes.length <= protocolLimits.ticketKeyPrefixesMax,
    "the key prefixes of a ticket fit their bound",
  );
  for (const prefix of ticket.keyPrefixes) {
    assert(prefix.isWellFormed(), "a key prefix holds no unpaired surrogate");
    assert(utf8ByteLength(prefix) <= limits.keyBytesMax, "a key prefix is no longer than a key");
  }
  return ticketText(KIND, encodeRow([TICKET_VERSION, ...ticketCells(ticket), ticketSignature(ticket, ticketKey)]));
}

/** Converts the text of a client ticket into the binary form that a client sends in its `hello` request. */
export function clientTicketBytes(text: string): TicketBytesOutcome {
  return ticketBytes(KIND, text);
}

/** Reads a ticket for its bearer, without verifying it. */
export function decodeClientTicket(text: string): TicketOutcome<ClientTicket> {
  const outcome = ticketBytes(KIND, text);
  if (outcome.kind === "refused") return outcome;
  const signed = readSignedTicket(outcome.bytes);
  return signed.kind === "refused" ? signed : { kind: "accepted", ticket: signed.ticket.ticket };
}

/** Whether `granted` includes `needed`. */
export function allows(granted: TicketAccess, needed: TicketAccess): boolean {
  return TICKET_ACCESSES.indexOf(granted) >= TICKET_ACCESSES.indexOf(needed);
}

export function readSignedTicket(bytes: Uint8Array): TicketOutcome<SignedTicket> {
  return readTicket(bytes, (row) => {
    const read = readTicketCells(row);
    if (read.kind === "refused") return read;
    const signature = row.fixedBytes("signature", SIGNATURE_BYTES);
    return { kind: "accepted", ticket: { ticket: read.ticket, signature } };
  });
}

/** Reads what `ticketCells` writes. @throws DecodeError */
export function readTicketCells(row: RowReader): TicketOutcome<ClientTicket> {
  const id = encodeHex(row.fixedBytes("id", protocolLimits.ticketIdBytes));
  const clusterId = readClusterId(row);
  const addresses = readTicketAddresses(row);
  if (addresses.length > protocolLimits.ticketAddressesMax) return { kind: "refused", reason: "tooManyAddresses" };
  const access = row.word("access", TICKET_ACCESSES);
  const keyPrefixes = readKeyPrefixes(row);
  const expiresAtMs = row.optional((cells) => cells.integer("expiresAtMs"));
  const foundingId = FOUNDING_ADDRESS.exec(addresses.at(-1) ?? "")?.[1];
  const founding = foundingId !== undefined && { addresses: addresses.slice(0, -1), foundingId };
  return { kind: "accepted", ticket: { id, clusterId, addresses, access, keyPrefixes, expiresAtMs, ...founding } };
}

/** @throws DecodeError */
export function readKeyPrefixes(row: RowReader): string[] {
  return row.list("keyPrefixes", protocolLimits.ticketKeyPrefixesMax, (items) =>
    items.text("keyPrefix", limits.keyBytesMax),
  );
}

/** Returns the signature of a ticket, which covers every field, and the kind and version of the ticket (PT1). */
export function ticketSignature(ticket: ClientTicket, ticketKey: KeyObject): Uint8Array {
  const statement = encodeRow([KIND, TICKET_VERSION, ...ticketCells(ticket)]);
  return hmacSha256(ticketKey, statement);
}

export function ticketCells(ticket: ClientTicket): Row {
  const { id, clusterId, access, keyPrefixes, expiresAtMs } = ticket;
  return [ticketIdCell(id), clusterId, addressCells(ticket), access, keyPrefixes, expiresAtMs ?? null];
}

function addressCells({ addresses, foundingId }: ClientTicket): readonly string[] {
  if (foundingId === undefined) return addresses;
  const founding = `/founding/${foundingId}`;
  assert(FOUNDING_ADDRESS.test(founding), "a founding id is 16 bytes in hex");
  return [...addresses, founding];
}

/** @param ticketId 16 bytes as lower-case hex */
export function ticketIdCell(ticketId: string): Uint8Array {
  const id = decodeHex(ticketId);
  assert(id?.byteLength === protocolLimits.ticketIdBytes, "a ticket's id is 16 bytes in hex");
  return id;
}
