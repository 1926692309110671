import type { Membership, NodeRecord } from "@aspenjs/ports";
import { relayNodeOf } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";

const LOOPBACK = /^\/(ip4\/127\.|ip6\/::1\/)/;

/**
 * Refuses to remove a node that is the only relay to another member. A removed node serves no clients, so they could no
 * longer reach that member, not even to undo the removal.
 * @throws AspenError `conflict` if a member would lose its only way in
 */
export function assertRelaysStay(before: Membership, after: Membership): void {
  const leadsThrough = (address: string, { peerId }: NodeRecord) =>
    relayNodeOf(address)?.endsWith(`/${peerId}`) === true;
  for (const relay of before.nodes.filter(({ nodeId }) => !after.nodes.some((node) => node.nodeId === nodeId))) {
    for (const { nodeId, addresses } of after.nodes) {
      const lost = addresses.find((address) => leadsThrough(address, relay));
      if (lost === undefined) continue;
      const hasOtherWay = addresses
        .filter((address) => LOOPBACK.test(lost) || !LOOPBACK.test(address))
        .some(
          (address) => relayNodeOf(address) === undefined || after.nodes.some((node) => leadsThrough(address, node)),
        );
      if (hasOtherWay) continue;
      const remedy = `first restart node ${nodeId} with another address or with --iroh, or remove it, which loses what only it has`;
      throw new AspenError("conflict", `node ${relay.nodeId} is the only relay of node ${nodeId}; ${remedy}`, {
        retryable: false,
      });
    }
  }
}
