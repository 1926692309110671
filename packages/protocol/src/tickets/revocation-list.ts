/**
 * The list of revoked tickets: one value in the replicated state. Every node rejects the tickets in the list that it
 * has applied.
 */
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { isStrictlyAscending } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { encodeHex } from "../text/hex.ts";
import { ticketIdCell } from "./client-ticket.ts";

export interface Revocation {
  /** The id of the revoked ticket: 16 bytes as lower-case hex. */
  readonly ticketId: string;
  /** When the ticket expires, in milliseconds since 1970. The revocation can be forgotten then. */
  readonly expiresAtMs: number | undefined;
}

export const REVOCATIONS_KEY = `${SYSTEM_KEY_PREFIX}revoked-tickets`;
/** The entry with the name of a secret, followed by the list as it was while only that secret was valid. */
export const REVOCATION_CHECKPOINT_KEY = `${SYSTEM_KEY_PREFIX}revocation-checkpoint`;

const VERSION = 1;
const { ticketIdBytes, revocationsMax, revocationListBytesMax } = protocolLimits;

/** @param revocations in the order of their ids, each once */
export function encodeRevocations(revocations: readonly Revocation[]): Uint8Array {
  assert(revocations.length <= revocationsMax, "a list of revocations fits its bound");
  const ids = new Uint8Array(revocations.length * ticketIdBytes);
  revocations.forEach(({ ticketId }, position) => {
    ids.set(ticketIdCell(ticketId), position * ticketIdBytes);
  });
  assert(isInOrder(revocations), "revocations are in the order of their ids, each once");
  return encodeRow([VERSION, ids, revocations.map(({ expiresAtMs }) => expiresAtMs ?? null)]);
}

/** @throws DecodeError on anything that `encodeRevocations` does not write */
export function decodeRevocations(bytes: Uint8Array): readonly Revocation[] {
  const row = decodeRow(bytes, revocationListBytesMax);
  row.integer("version", VERSION, VERSION);
  const ids = encodeHex(row.bytes("ids", revocationsMax * ticketIdBytes));
  const expiries = row.list("expiries", revocationsMax, (items) =>
    items.optional((cells) => cells.integer("expiresAtMs")),
  );
  row.end();
  const idLength = 2 * ticketIdBytes;
  if (ids.length !== expiries.length * idLength) throw new DecodeError("there is one expiry for each id");
  const revocations = expiries.map((expiresAtMs, position) => {
    return { ticketId: ids.slice(position * idLength, (position + 1) * idLength), expiresAtMs };
  });
  if (!isInOrder(revocations)) throw new DecodeError("revocations are out of order");
  return revocations;
}

function isInOrder(revocations: readonly Revocation[]): boolean {
  return isStrictlyAscending(revocations.map(({ ticketId }) => ticketId));
}
