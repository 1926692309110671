import type { PeerId } from "./node-record.ts";
import { isIrohAddress } from "./relay-addresses.ts";

/**
 * Dials one address for each step. Behind a router, addresses may lead nowhere, and each would take its timeout. So all
 * addresses of a peer with one of iroh are one step, in which the transport gives each a head start over the next.
 * @param peerId for addresses that do not end with their peer
 */
export function* dialInTurn(
  addresses: readonly string[],
  connect: (address: string) => Promise<PeerId>,
  peerId?: PeerId,
): Generator<Promise<PeerId>> {
  const peerOf = (address: string) => /\/p2p\/([^/]+)$/.exec(address)?.[1];
  for (const address of new Set(addresses)) {
    const peer = peerOf(address) ?? peerId;
    const rivals = addresses.filter((other) => (peerOf(other) ?? peerId) === peer);
    const iroh = rivals.findIndex(isIrohAddress);
    if (peer === undefined || iroh < 0) yield connect(address);
    else if (address === rivals[0]) {
      const dials = rivals.map((rival) => connect(peerOf(rival) === undefined ? `${rival}/p2p/${peer}` : rival));
      yield Promise.any(dials).catch(({ errors }: AggregateError) => Promise.reject(errors[iroh] as Error));
    }
  }
}
