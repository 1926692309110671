import type { SharedDocument } from "@aspenjs/docs-crdt";
import { connectToIssuer, connectToPeer } from "@aspenjs/docs-crdt/internal";
import type { PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { isWebSocketAddress } from "@aspenjs/ports/internal";
import type { AspenError, Clock } from "@aspenjs/runtime";
import { limits } from "@aspenjs/transport";
import { Alarm } from "./alarm.ts";
import { asAspenError, noPeersError } from "./sync-errors.ts";

interface ConnectDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly document: SharedDocument;
  /**
   * The peers that the application has named in its option `peers`. If it is set, only their peer ids are accepted.
   * Otherwise a node with another id may answer at a known address, if it proves that it belongs to the cluster.
   */
  readonly peers?: readonly PeerAddress[] | undefined;
}

interface Found {
  /** The peer that was dialled. */
  readonly named: PeerId;
  /** That peer, or the peer that has replaced it. */
  readonly peerId: PeerId;
}

interface Failure {
  readonly address: string;
  readonly error: AspenError;
}

/**
 * Connects to the first peer that answers. Each address has a head start over the next one, so that a dead peer costs
 * that much and not a timeout. Dials that have begun continue, and may connect further peers.
 * @returns the peer, or why there is none: `unsupported` only if no address can be dialled from here
 */
export async function connectToAny(deps: ConnectDeps, peers: readonly PeerAddress[]): Promise<Found | AspenError> {
  const waiting = peers
    .flatMap(({ peerId, addresses }) => addresses.map((address, rank) => ({ peerId, address, rank })))
    .toSorted((left, right) => left.rank - right.rank);
  const addressCount = waiting.length;
  const failures: Failure[] = [];
  const connected: Found[] = [];
  const alarm = new Alarm(deps.clock);
  const dial = async (peerId: PeerId, address: string): Promise<void> => {
    try {
      connected.push({ named: peerId, peerId: await connect(deps, { peerId, addresses: [address] }) });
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

async function connect({ transport, document, peers }: ConnectDeps, peer: PeerAddress): Promise<PeerId> {
  const deadlineMs = limits.connectTimeoutMs;
  if (peers === undefined) return await connectToIssuer(transport, (use) => use(document.replica), peer, deadlineMs);
  await connectToPeer(transport, peer, deadlineMs);
  return peer.peerId;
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
