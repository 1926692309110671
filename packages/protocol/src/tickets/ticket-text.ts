/**
 * The text of a ticket: its kind, then the lower-case base32 of a row whose first cell is the version. Every ticket has
 * exactly one text, and a damaged one is rejected with the reason.
 */
import { limits } from "@aspenjs/kv";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, type RowReader } from "@aspenjs/codec";
import { decodeBase32, encodeBase32 } from "@aspenjs/codec/internal";
import { protocolLimits } from "../limits.ts";

export const TICKET_KINDS = ["aspen", "aspenclient"] as const;
/** How the text of a ticket starts: `aspen` for a join ticket, `aspenclient` for a client ticket. */
export type TicketKind = (typeof TICKET_KINDS)[number];

/** Why a ticket was rejected. `ticketError` turns it into an error for users. */
export type TicketRefusal =
  | "unknownKind"
  | "tooLong"
  | "badAlphabet"
  | "malformed"
  | "unknownVersion"
  | "trailingBytes"
  | "tooManyAddresses"
  | "badSignature"
  | "otherCluster"
  | "expired"
  | "revoked";

/** The content of a ticket, or why it was rejected. */
export type TicketOutcome<Ticket> =
  | { readonly kind: "accepted"; readonly ticket: Ticket }
  | { readonly kind: "refused"; readonly reason: TicketRefusal };

/** The first cell of every ticket. */
export const TICKET_VERSION = 1;

/**
 * Matches the kind at the start of a ticket's text, which has no separator. The encoded row after the kind starts with
 * the bits 100, which are q, r or s in base32. So no kind has one of these letters after "aspen", and the kind ends
 * before the first of them.
 */
const KIND = /^aspen[a-pt-z]*/;

const REFUSALS: Readonly<Record<TicketRefusal, readonly [ErrorCode, string]>> = {
  unknownKind: ["invalid_request", "this is not a ticket, or a ticket of an unknown kind"],
  tooLong: ["invalid_request", "the ticket is too long"],
  badAlphabet: ["invalid_request", "the ticket contains invalid characters or lacks some; copy it again as a whole"],
  malformed: ["invalid_request", "the ticket is damaged; copy it again as a whole"],
  unknownVersion: ["unsupported", "the ticket has a version that this release does not know; upgrade to read it"],
  trailingBytes: ["invalid_request", "there are extra characters after the end of the ticket"],
  tooManyAddresses: ["invalid_request", `a ticket has at most ${protocolLimits.ticketAddressesMax} addresses`],
  badSignature: ["unauthorized", "the ticket was not signed by this cluster, or was changed afterwards"],
  otherCluster: ["unauthorized", "the ticket belongs to another cluster"],
  expired: ["unauthorized", "the ticket has expired"],
  revoked: ["unauthorized", "the ticket was revoked"],
};

/** The refusal as an error for callers, with the reason in `details.reason`. */
export function ticketError(reason: TicketRefusal): AspenError {
  const [code, message] = REFUSALS[reason];
  return new AspenError(code, message, { details: { reason } });
}

/**
 * Whether a node rejected a ticket because it belongs to another cluster. The ticket may still be valid for its own
 * cluster.
 */
export function isOfOtherCluster({ details }: AspenError): boolean {
  return details["reason"] === ("otherCluster" satisfies TicketRefusal);
}

/** The kind that the text starts with, whether or not the rest is valid. */
export function ticketKindOf(text: string): TicketKind | undefined {
  const name = KIND.exec(text)?.[0];
  return TICKET_KINDS.find((kind) => kind === name);
}

export function ticketText(kind: TicketKind, bytes: Uint8Array): string {
  assert(bytes.byteLength <= protocolLimits.ticketBytesMax, "an encoded ticket fits its bound");
  const text = kind + encodeBase32(bytes);
  assert(ticketKindOf(text) === kind, "the text of a ticket starts with its kind");
  return text;
}

/** The binary form of a ticket, or why its text was rejected. */
export type TicketBytesOutcome =
  | { readonly kind: "bytes"; readonly bytes: Uint8Array }
  | { readonly kind: "refused"; readonly reason: TicketRefusal };

/** Decodes the text of a ticket of the given kind into bytes, without checking their content. */
export function ticketBytes(kind: TicketKind, text: string): TicketBytesOutcome {
  if (ticketKindOf(text) !== kind) return { kind: "refused", reason: "unknownKind" };
  if (text.length > protocolLimits.ticketTextBytesMax) return { kind: "refused", reason: "tooLong" };
  const bytes = decodeBase32(text.slice(kind.length));
  return bytes === undefined ? { kind: "refused", reason: "badAlphabet" } : { kind: "bytes", bytes };
}

/** Checks the version and the end of the row; `read` reads the fields between them. */
export function readTicket<Ticket>(
  bytes: Uint8Array,
  read: (row: RowReader) => TicketOutcome<Ticket>,
): TicketOutcome<Ticket> {
  if (bytes.byteLength > protocolLimits.ticketBytesMax) return { kind: "refused", reason: "tooLong" };
  const extent = rowExtent(bytes);
  if (extent !== undefined && extent < bytes.byteLength) return { kind: "refused", reason: "trailingBytes" };
  try {
    const row = decodeRow(bytes, bytes.byteLength);
    if (row.integer("version") !== TICKET_VERSION) return { kind: "refused", reason: "unknownVersion" };
    const outcome = read(row);
    if (outcome.kind === "accepted" && row.remaining > 0) return { kind: "refused", reason: "trailingBytes" };
    return outcome;
  } catch (error) {
    if (error instanceof DecodeError) return { kind: "refused", reason: "malformed" };
    throw error;
  }
}

/** Reads more addresses than a ticket may have, so that the caller can reject them with a reason of their own. */
export function readTicketAddresses(row: RowReader): string[] {
  return row.list("addresses", protocolLimits.ticketBytesMax, (items) => items.text("address", limits.addressBytesMax));
}

/** The major types of CBOR that rows use; RFC 8949, section 3.1. */
const BYTES = 2;
const TEXT = 3;
const LIST = 4;
const SIMPLE = 7;
/**
 * CBOR stores a length or integer below 24 in the header byte. The values 24 to 27 mean that 1, 2, 4 or 8 bytes follow.
 */
const ONE_BYTE_FOLLOWS = 24;
const EIGHT_BYTES_FOLLOW = 27;

/**
 * The length of the row at the start of the bytes, found without decoding it. `undefined` when the row is incomplete or
 * contains something that rows do not have. With it, trailing bytes are reported as such and not as damage.
 */
function rowExtent(bytes: Uint8Array): number | undefined {
  let offset = 0;
  for (let pendingItems = 1; pendingItems > 0; pendingItems -= 1) {
    const head = bytes[offset];
    if (head === undefined) return undefined;
    const major = head >> 5;
    const additional = head & 31;
    if (additional > EIGHT_BYTES_FOLLOW || (major > LIST && major !== SIMPLE)) return undefined;
    const argumentBytes = additional < ONE_BYTE_FOLLOWS ? 0 : 2 ** (additional - ONE_BYTE_FOLLOWS);
    let argument = additional;
    if (argumentBytes > 0) {
      argument = 0;
      for (const byte of bytes.subarray(offset + 1, offset + 1 + argumentBytes)) argument = argument * 256 + byte;
    }
    offset += 1 + argumentBytes;
    if (major === BYTES || major === TEXT) offset += argument;
    if (major === LIST) pendingItems += argument;
    if (offset > bytes.byteLength || pendingItems > bytes.byteLength) return undefined;
  }
  return offset;
}
