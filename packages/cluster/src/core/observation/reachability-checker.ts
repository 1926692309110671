import { DecodeError } from "@aspenjs/codec";
import type { OwnReach } from "@aspenjs/kv";
import type { NodeRecord, Transport } from "@aspenjs/ports";
import { isWebSocketAddress, selectAddresses } from "@aspenjs/ports/internal";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { decodeClusterMessageAnswer, encodeClusterMessage } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";

const LOOPBACK = /^\/ip(?:4\/127\.|6\/::1\/)/;

export interface ReachabilityCheckerDeps {
  readonly transport: Pick<Transport, "addresses" | "connectedPeers" | "request">;
  readonly clock: Pick<Clock, "nowMs">;
}

interface Check extends Omit<OwnReach, "ageMs"> {
  readonly atMs: number;
}

/** Asks the other members in turn to dial the addresses that this node announces. */
export class ReachabilityChecker {
  readonly #deps: ReachabilityCheckerDeps;
  #latest: Check | undefined;
  #dueAtMs = 0;
  #checkCount = 0;

  constructor(deps: ReachabilityCheckerDeps) {
    this.#deps = deps;
  }

  /** The latest check of the current addresses, if there is one. */
  describe(): OwnReach | undefined {
    if (this.#latest === undefined || !this.#isCurrent(this.#latest)) return undefined;
    const { atMs, ...check } = this.#latest;
    return { ...check, ageMs: this.#deps.clock.nowMs() - atMs };
  }

  /** Asks one of the members to dial this node's addresses, if a check is due. */
  async check(others: readonly NodeRecord[]): Promise<void> {
    const { transport, clock } = this.#deps;
    const addresses = addressesToCheck(transport.addresses);
    const connected = others.filter(({ peerId }) => transport.connectedPeers.includes(peerId));
    const asked = connected[this.#checkCount % Math.max(1, connected.length)];
    const isDue =
      clock.nowMs() >= this.#dueAtMs || (this.#latest !== undefined && !this.#isCurrent(this.#latest, addresses));
    if (asked === undefined || addresses.length === 0 || !isDue) return;
    this.#checkCount += 1;
    this.#dueAtMs = clock.nowMs() + limits.reachPeriodMs;
    try {
      const body = encodeClusterMessage({ kind: "tryAddresses", addresses });
      const deadlineMs = 2 * limits.observationStepMs;
      const response = await transport.request(asked.peerId, PROTOCOL_IDS.cluster, body, { deadlineMs });
      const contacts = decodeClusterMessageAnswer("tryAddresses", response);
      const checked = addresses.map((address, position) => ({ address, contact: contacts[position] ?? "unknown" }));
      this.#latest = { nodeId: asked.nodeId, addresses: checked, atMs: clock.nowMs() };
    } catch (error) {
      // No response, or one that cannot be read, says nothing about this node. The next check asks another member.
      if (!(error instanceof AspenError) && !(error instanceof DecodeError)) throw error;
    }
  }

  #isCurrent({ addresses }: Check, current = addressesToCheck(this.#deps.transport.addresses)): boolean {
    return addresses.map(({ address }) => address).join("\n") === current.join("\n");
  }
}

/**
 * Leaves out WebSocket addresses on the loopback interface, which are for pages and proxies. Dialling one would make
 * both nodes load megabytes of code.
 */
function addressesToCheck(addresses: readonly string[]): readonly string[] {
  const wanted = addresses.filter((address) => !(isWebSocketAddress(address) && LOOPBACK.test(address)));
  return selectAddresses(wanted.length > 0 ? wanted : addresses);
}
