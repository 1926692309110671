import type { FoundPeer, PeerDiscovery, PeerId } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";

/** The peer ids of the acceptance cases. Sources that check signatures need ids of real keys. */
export interface PeerTrio {
  readonly seeker: PeerId;
  readonly first: PeerId;
  readonly second: PeerId;
}

/** Makes up an id with the length and alphabet of a libp2p peer id. */
const sampleOf = (digit: string): PeerId => `12D3KooW${digit.repeat(44)}`;
/** Three made-up peers, for the harness of a discovery that needs no real keys. */
export const SAMPLE_PEERS: PeerTrio = { seeker: sampleOf("A"), first: sampleOf("B"), second: sampleOf("C") };

/** What an implementation provides to run the acceptance cases. */
export interface DiscoveryHarness {
  /** The clock of the cases and of the sources. */
  readonly clock: Clock;
  readonly peers: PeerTrio;
  /** Creates a discovery source for this peer, without starting it. The peer has no addresses yet. */
  create(peerId: PeerId): Promise<PeerDiscovery>;
  /**
   * Makes the peer discoverable at these addresses, instead of its earlier ones. If the discovery under test announces
   * its own node, as multicast DNS does, call `setOwnAddresses` on the peer's `PeerDiscovery`. If it reads a list or
   * DNS records, change those.
   */
  place(peerId: PeerId, addresses: readonly string[]): Promise<void>;
  /** Frees everything that `create` and `place` have made, except for the sources that the cases stop. */
  close(): Promise<void>;
}

const POLL_MS = 20;
/** How long `eventually` waits. It suffices on a busy machine, even with a clock ten times faster than real time. */
const TIMEOUT_MS = 900_000;

/** Polls until a condition is true, and throws if that takes too long. */
export async function eventually(clock: Clock, what: string, isTrue: () => boolean): Promise<void> {
  const untilMs = clock.nowMs() + TIMEOUT_MS;
  while (!isTrue()) {
    if (clock.nowMs() > untilMs) throw new Error(`${what}: not within ${TIMEOUT_MS} ms`);
    await sleep(clock, POLL_MS);
  }
}

/** Records everything that a source reports. */
export class FoundPeers {
  readonly all: FoundPeer[] = [];

  readonly listener = (peer: FoundPeer): void => void this.all.push(peer);

  last(peerId: PeerId): FoundPeer | undefined {
    return this.all.findLast((peer) => peer.peerId === peerId);
  }

  has(peerId: PeerId, address: string): boolean {
    return this.last(peerId)?.addresses.includes(address) === true;
  }
}
