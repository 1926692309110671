/**
 * A join ticket makes a new node a member. It contains the cluster secret, so anyone who reads it controls the cluster.
 * The check at its end detects a damaged ticket. It is made with a key derived from the secret in the ticket, so it
 * does not authenticate the ticket.
 */
import { assert } from "@aspenjs/runtime/internal";
import { encodeRow } from "@aspenjs/codec";
import { equalSecrets, hmacSha256 } from "@aspenjs/runtime/internal/crypto";
import { readClusterId } from "../fields/node-identity.ts";
import { protocolLimits } from "../limits.ts";
import { ClusterSecret } from "../secrets/cluster-secret.ts";
import {
  readTicket,
  readTicketAddresses,
  TICKET_VERSION,
  ticketBytes,
  ticketText,
  type TicketOutcome,
} from "./ticket-text.ts";

/** All that a new node needs to join a cluster, including its secret. */
export interface JoinTicket {
  readonly clusterId: string;
  /** Members that a joining node may dial. */
  readonly addresses: readonly string[];
  readonly secret: ClusterSecret;
}

const KIND = "aspen";
const CHECK_BYTES = 16;

/** Writes a join ticket as text. The text contains the cluster secret, so keep it as safe as that. */
export function encodeJoinTicket(ticket: JoinTicket): string {
  assert(ticket.addresses.length <= protocolLimits.ticketAddressesMax, "the addresses of a ticket fit their bound");
  const { clusterId, addresses, secret } = ticket;
  return ticketText(KIND, encodeRow([TICKET_VERSION, clusterId, addresses, secret.bytes(), checkOf(ticket)]));
}

/** Reads the text of a join ticket. Malformed text is rejected with a reason, not thrown. */
export function decodeJoinTicket(text: string): TicketOutcome<JoinTicket> {
  const outcome = ticketBytes(KIND, text);
  if (outcome.kind === "refused") return outcome;
  return readTicket(outcome.bytes, (row) => {
    const clusterId = readClusterId(row);
    const addresses = readTicketAddresses(row);
    if (addresses.length > protocolLimits.ticketAddressesMax) return { kind: "refused", reason: "tooManyAddresses" };
    const secret = row.bytes("secret", protocolLimits.secretBytesMax);
    const check = row.fixedBytes("check", CHECK_BYTES);
    if (secret.byteLength < protocolLimits.secretBytesMin) return { kind: "refused", reason: "malformed" };
    const ticket = { clusterId, addresses, secret: ClusterSecret.fromBytes(secret) };
    if (!equalSecrets(check, checkOf(ticket))) return { kind: "refused", reason: "badSignature" };
    return { kind: "accepted", ticket };
  });
}

function checkOf({ clusterId, addresses, secret }: JoinTicket): Uint8Array {
  const statement = encodeRow([KIND, TICKET_VERSION, clusterId, addresses]);
  const check = hmacSha256(secret.ticketKey(), statement);
  return check.slice(0, CHECK_BYTES);
}
