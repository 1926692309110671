import { AspenError } from "@aspenjs/runtime";
import type { PeerId } from "../membership/node-record.ts";
import { isIrohAddress, relayNodeOf } from "./relay-addresses.ts";

/** The peer that has answered a dial in place of the expected peer. Nothing is known of it but its id. */
export interface Responder {
  readonly peerId: PeerId;
  readonly address: string;
}

/**
 * Returns the peer that has answered at an address in place of the expected peer, as a node with a new disk does.
 * Returns `undefined` if the dial failed for another reason, or if the address leads through a relay, which finds a peer
 * by its id and not by its place.
 */
export function responderAt(address: string, dialError: unknown): Responder | undefined {
  const peerId = dialError instanceof AspenError ? dialError.details["answeredBy"] : undefined;
  if (typeof peerId !== "string" || !/^[\w-]+$/.test(peerId)) return undefined;
  if (isIrohAddress(address) || relayNodeOf(address) !== undefined) return undefined;
  return { peerId, address: address.replace(/\/p2p\/[^/]+$/, `/p2p/${peerId}`) };
}
