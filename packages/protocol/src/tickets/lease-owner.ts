/**
 * Records the key prefixes of the ticket that created a lease, in one system entry for each lease whose creator had
 * prefixes. The entry is bound to the lease, so it ends with it. It is an ordinary entry, and needs no write level.
 */
import type { LeaseId } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { leaseIdCell } from "../fields/lease.ts";
import { protocolLimits } from "../limits.ts";
import { readKeyPrefixes } from "./client-ticket.ts";

const VERSION = 1;

export function leaseOwnerKey(leaseId: LeaseId): string {
  return `${SYSTEM_KEY_PREFIX}lease-owners/${leaseIdCell(leaseId)}`;
}

/** @param keyPrefixes the prefixes of the ticket that created the lease; there must be at least one */
export function encodeLeaseOwner(keyPrefixes: readonly string[]): Uint8Array {
  assert(keyPrefixes.length > 0, "a lease that was created without key prefixes has no owner");
  return encodeRow([VERSION, keyPrefixes]);
}

/** @throws DecodeError on anything that `encodeLeaseOwner` does not write */
export function decodeLeaseOwner(bytes: Uint8Array): readonly string[] {
  const row = decodeRow(bytes, protocolLimits.ticketBytesMax);
  row.integer("version", VERSION, VERSION);
  const keyPrefixes = readKeyPrefixes(row);
  row.end();
  if (keyPrefixes.length === 0) throw new DecodeError("the owner of a lease has key prefixes");
  return keyPrefixes;
}
