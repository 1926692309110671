/** Visits the nodes that `peers` leads to, and the known members, and reports what each of them is. */
import type { NodeRecord, PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { waitAtMost } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { isSameCluster, type ClusterIdentity, type Sighting } from "./cluster-choice.ts";
import type { Introduction, Introductions } from "./introductions.ts";

/** How long a survey waits for further nodes once it has found the cluster, because an address may lead nowhere. */
const STRAGGLERS_MS = 250;
const DIAL = { deadlineMs: limits.dialTimeoutMs };
const NAMED_PEER = /\/p2p\/([^/]+)$/;
const PLAIN_TCP = /\/tcp\/\d+(\/p2p\/[^/]+)?$/;

export interface Visit extends Sighting, Introduction {
  readonly peerId: PeerId;
  /** The address at which the node has answered, with its peer id. */
  readonly address: string;
}

export interface Survey {
  readonly visits: Visit[];
  /** A failure has a `peerId` if the dial has succeeded. */
  readonly failures: { readonly address: string; readonly peerId: PeerId | undefined; readonly error: AspenError }[];
}

export interface SurveyorOptions {
  readonly transport: Transport;
  readonly introductions: Introductions;
  readonly clock: Clock;
  readonly peers: readonly string[];
  /** Returns an address for each node that a name stands for. @throws AspenError */
  readonly resolve: (address: string) => Promise<readonly string[]>;
}

export class Surveyor {
  readonly #options: SurveyorOptions;
  /** The connected peer at each address, which saves a handshake in each survey. */
  readonly #peerAt = new Map<string, PeerId>();

  constructor(options: SurveyorOptions) {
    this.#options = options;
  }

  async survey(own: ClusterIdentity | undefined, members: readonly NodeRecord[]): Promise<Survey> {
    const { transport, clock, peers, resolve } = this.#options;
    for (const [address, peerId] of this.#peerAt) {
      if (!transport.connectedPeers.includes(peerId)) this.#peerAt.delete(address);
    }
    const { visits, failures }: Survey = { visits: [], failures: [] };
    const visited = new Set<PeerId>();
    const found = Promise.withResolvers<void>();
    const failAt = (address: string, peerId?: PeerId) => (error: unknown) => {
      if (!(error instanceof AspenError)) throw error;
      failures.push({ address, peerId, error });
    };
    const visit = async (given: string): Promise<void> => {
      const address = await this.#withPeerId(given);
      const peerId = await transport.connect(address, DIAL);
      if (visited.has(peerId)) return;
      visited.add(peerId);
      const seen = await this.#examine(peerId, failAt(given, peerId)).catch(failAt(given, peerId));
      if (seen === undefined) return;
      visits.push({ ...seen, peerId, address });
      if (seen.isServing && (own === undefined || isSameCluster(own, seen))) found.resolve();
    };
    const visitAll = (addresses: readonly string[]) =>
      Promise.all(addresses.map((each) => visit(each).catch(failAt(each))));
    const all = Promise.all([
      ...peers.map((peer) => resolve(peer).then(visitAll, failAt(peer))),
      visitAll(members.flatMap(addressesOf)),
    ]);
    await Promise.race([all, found.promise]);
    await waitAtMost(clock, STRAGGLERS_MS, all);
    return { visits: [...visits], failures: [...failures] };
  }

  /** A dial without the peer id would open a second session to a connected node, which could displace the one in use. */
  async #withPeerId(address: string): Promise<string> {
    if (NAMED_PEER.test(address)) return address;
    const peerId = this.#peerAt.get(address) ?? (await this.#options.transport.probe(address, DIAL));
    this.#peerAt.set(address, peerId);
    return `${address}/p2p/${peerId}`;
  }

  async #examine(peerId: PeerId, onNotServing: (error: unknown) => void): Promise<Sighting & Introduction> {
    const { introductions } = this.#options;
    const seen = await introductions.meet(peerId);
    const isServing =
      seen.members.length > 0 && (await introductions.read(peerId).then(() => true, onNotServing)) === true;
    // A node that has just joined may have lacked the founding id and the members. After the read, it has caught up.
    return { ...(isServing && seen.foundingId === undefined ? await introductions.meet(peerId) : seen), isServing };
  }
}

/** Prefers plain TCP, because other addresses need libp2p, which is slow to load. */
function addressesOf({ peerId, addresses }: NodeRecord): string[] {
  const plain = addresses.filter((address) => PLAIN_TCP.test(address));
  return (plain.length > 0 ? plain : addresses).map((each) => (NAMED_PEER.test(each) ? each : `${each}/p2p/${peerId}`));
}
