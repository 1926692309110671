/**
 * Whether the protocol is one of Aspen's own, whose names begin with `/aspen/`. Its code encodes each bulk message and
 * response into new bytes and never changes them, so a session queues them without a copy. For any other protocol it
 * makes a copy, because the user may fill the same buffer again while the fragments wait (TQ8 of SPEC.md).
 */
export function isOwnProtocol(protocol: string): boolean {
  return protocol.startsWith("/aspen/");
}
