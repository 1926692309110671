import type { PeerId } from "../membership/node-record.ts";
import { isIrohAddress } from "./relay-addresses.ts";

/**
 * Dials the addresses one after the other, and yields a promise for each attempt. A peer that has an iroh address is
 * probably behind a router, where other addresses may lead nowhere and each would cost a timeout. So all addresses of
 * such a peer are dialled in one attempt, in which the transport gives each a head start over the next.
 * @param peerId the peer of the addresses that do not end with a peer id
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
