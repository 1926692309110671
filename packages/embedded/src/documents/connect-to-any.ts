import { connectToPeer } from "@aspenjs/docs-crdt";
import type { PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { isWebSocketAddress } from "@aspenjs/ports/internal";
import type { AspenError, Clock } from "@aspenjs/runtime";
import { limits } from "@aspenjs/transport";
import { Alarm } from "./alarm.ts";
import { asAspenError, noPeersError } from "./sync-errors.ts";

interface Failure {
  readonly address: string;
  readonly error: AspenError;
}

/**
 * Connects to the first peer that answers. Each address has a head start over the next one, so that a dead peer costs
 * that much and not a timeout. Dials that have begun continue, and may connect further peers.
 * @returns the peer, or why there is none: `unsupported` only if no address can be dialled from here
 */
export async function connectToAny(
  { transport, clock }: { readonly transport: Transport; readonly clock: Clock },
  peers: readonly PeerAddress[],
): Promise<PeerId | AspenError> {
  const waiting = peers
    .flatMap(({ peerId, addresses }) => addresses.map((address, rank) => ({ peerId, address, rank })))
    .toSorted((left, right) => left.rank - right.rank);
  const addressCount = waiting.length;
  const failures: Failure[] = [];
  const connected: PeerId[] = [];
  const alarm = new Alarm(clock);
  const dial = async (peerId: PeerId, address: string): Promise<void> => {
    try {
      await connectToPeer(transport, { peerId, addresses: [address] }, limits.connectTimeoutMs);
      connected.push(peerId);
    } catch (error) {
      failures.push({ address, error: asAspenError(error) });
    }
    alarm.ring();
  };
  while (connected.length === 0 && failures.length < addressCount) {
    const next = waiting.shift();
    if (next !== undefined) void dial(next.peerId, next.address);
    await alarm.pause(waiting.length > 0 ? limits.addressHeadStartMs : limits.connectTimeoutMs);
  }
  return connected[0] ?? mostInformative(failures) ?? noPeersError();
}

/**
 * Picks the most informative failure. Every ticket has TCP addresses that a browser cannot dial, so `unsupported`
 * errors come last.
 */
function mostInformative(failures: readonly Failure[]): AspenError | undefined {
  const failure =
    failures.find(({ error }) => "answeredBy" in error.details) ??
    failures.find(({ error }) => error.code !== "unsupported") ??
    failures.find(({ address }) => isWebSocketAddress(address)) ??
    failures[0];
  return failure?.error;
}
