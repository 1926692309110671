/**
 * Whether a value of `peers` is a multiaddr with a peer id. Such an address is accepted as it is, because earlier
 * releases accepted kinds that `parseNodeAddress` does not know.
 */
export function isUncheckedMultiaddr(address: string): boolean {
  return /^\/.*\/p2p\/\w+$/.test(address);
}
