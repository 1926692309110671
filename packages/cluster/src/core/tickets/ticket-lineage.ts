/**
 * Knows which tickets a client ticket descends from, so that it ends when one of them is revoked.
 *
 * The id of a ticket has a name in its bytes 6 to 11. A ticket that another one has issued has the name of that issuer
 * in its first six bytes, and a mark in its last four. The signature covers the id, and a node that does not know
 * this layout treats it as random bytes. Only when such a ticket issues tickets itself does the replicated state get an
 * entry: the names of all its issuers.
 *
 * Invariants
 * KTK1  A ticket gets no later expiry than its issuer, and is rejected once any ticket that it descends from is
 *       revoked.
 */
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";

const NAME_BYTES = 6;
const NAME_DIGITS = 2 * NAME_BYTES;
const ISSUED_MARK = "69737375";

/** The part of a ticket's id by which the tickets that it issues refer to it. */
export function nameOfTicket(ticketId: string): string {
  return ticketId.slice(NAME_DIGITS, 2 * NAME_DIGITS);
}

export function issuedTicketId(issuerId: string, random: Pick<Random, "bytes">): string {
  return nameOfTicket(issuerId) + Buffer.from(random.bytes(NAME_BYTES)).toString("hex") + ISSUED_MARK;
}

/**
 * Returns the short names (see `nameOfTicket`) of the ticket's issuer, of that one's issuer, and so on.
 * @throws AspenError if the state cannot be read
 */
export function issuersOf({ machine }: Pick<ConsensusGateway, "machine">, ticketId: string): readonly string[] {
  if (!ticketId.endsWith(ISSUED_MARK)) return [];
  const issuer = ticketId.slice(0, NAME_DIGITS);
  const earlier = machine.get(issuersKey(issuer))?.value;
  return earlier === undefined ? [issuer] : [issuer, ...Buffer.from(earlier).toString().split(" ")];
}

/**
 * Stores the chain of tickets that this ticket descends from. Call it before the ticket issues another.
 * @throws AspenError `resource_exhausted`; as `RaftNode.propose`
 */
export async function recordIssuers(state: ConsensusGateway, ticketId: string): Promise<void> {
  const key = issuersKey(nameOfTicket(ticketId));
  if (!ticketId.endsWith(ISSUED_MARK) || state.machine.get(key) !== undefined) return;
  await state.freshen("linearizable");
  const issuers = issuersOf(state, ticketId);
  const max = limits.ticketIssuersMax;
  if (issuers.length >= max) {
    const message = `a chain of tickets that issue each other has at most ${max} links; use a ticket from earlier in the chain`;
    throw new AspenError("resource_exhausted", message, { details: { max } });
  }
  await state.propose({ kind: "set", key, value: Buffer.from(issuers.join(" ")) });
}

/**
 * Checks that an access which a ticket creates, such as another ticket or a link to an outside peer, ends no later than
 * the ticket itself (KTK1).
 * @throws AspenError `forbidden` if it would last longer
 */
export function assertEndsInTime(
  { expiresAtMs }: { readonly expiresAtMs: number | undefined },
  endMs: number | undefined,
  message = "a ticket cannot issue one that outlives it; ask for a shorter time",
): void {
  if (expiresAtMs === undefined || (endMs !== undefined && endMs <= expiresAtMs)) return;
  throw new AspenError("forbidden", message, { details: { expiresAtMs } });
}

function issuersKey(name: string): string {
  return `${SYSTEM_KEY_PREFIX}ticket-issuers/${name}`;
}
