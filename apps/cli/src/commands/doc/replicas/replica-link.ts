/**
 * Connects a document's replica in a local file with its peers. The file is open only for single steps, and never while
 * this process waits for a peer.
 */
import { setTimeout as delay } from "node:timers/promises";
import { OnDemandSync } from "@aspenjs/docs-crdt";
import { connectToIssuer } from "@aspenjs/docs-crdt/internal";
import { limits as apiLimits } from "@aspenjs/kv";
import type { PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { createLibp2pTransport, generateIdentity } from "@aspenjs/transport/libp2p";
import { limits } from "../../../limits.ts";
import { withTicketRemedy } from "./replica-file.ts";
import { ReplicaLender } from "./replica-lender.ts";
import { lackingTexts, ValueTransfer, type Lacking } from "./value-transfer.ts";

const GATE = { mayConnect: () => true, mayUse: () => true };
const NOTHING_LACKING: Lacking = { here: [], there: [] };
const LOOPBACK = /^\/(ip4\/127\.|ip6\/::1\/)/;

export interface LinkOptions {
  /** The addresses to listen on, so that other replicas can connect to this one. */
  readonly listen?: readonly string[];
  /** Addresses to dial instead of those of the ticket. */
  readonly peers?: readonly string[];
}

/** The result of a synchronization with one peer. */
export interface SyncResult {
  /** The reasons why the two replicas still have different entries. */
  readonly heldBack: readonly string[];
  /** Messages that name the large values which one of the two replicas still lacks. */
  readonly lacking: readonly string[];
  readonly redatedEntries: number;
}

interface Parts {
  readonly path: string;
  readonly lender: ReplicaLender;
  readonly transport: Transport;
  readonly sync: OnDemandSync;
  readonly values: ValueTransfer;
  readonly peerAddresses: readonly string[];
}

export class ReplicaLink {
  readonly #parts: Parts;
  /**
   * Caches which large values were missing after the last round. `name` identifies the peer and the state of the
   * replica, so that the comparison is repeated only when one of them has changed.
   */
  #surveyed: { readonly name: string; readonly lacking: Lacking } | undefined;
  /**
   * For each peer that has connected to this replica: the replica's position in its own sequence of changes when the
   * two last synchronized, or "running" while they do.
   */
  readonly #inboundPeers = new Map<PeerId, number | "running">();
  readonly #dialled = new Set<PeerId>();

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  static async open(path: string, { listen = [], peers = [] }: LinkOptions): Promise<ReplicaLink> {
    const lender = new ReplicaLender(path);
    const known = await lender.borrow(({ replica }) => Promise.resolve(replica.listener));
    // A replica that listens reuses its stored key, because tickets name its peer ID, which must not change.
    const { privateKey } = (listen.length > 0 ? known : undefined) ?? (await generateIdentity());
    const transport = await createLibp2pTransport({ listen, gate: GATE, privateKey });
    const clock = createSystemClock();
    const sync = new OnDemandSync({ transport, clock, withDocument: (work) => lender.borrow(work) });
    const mayRead = (peerId: PeerId, hash: string): Promise<boolean> => sync.mayRead(peerId, hash);
    const values = await ValueTransfer.open({ path, lender, transport, clock, mayRead });
    const link = new ReplicaLink({ path, lender, transport, sync, values, peerAddresses: peers });
    try {
      await transport.start();
      const address = { peerId: transport.localPeerId, addresses: link.addresses };
      if (listen.length > 0) await lender.borrow(({ replica }) => replica.setListener({ address, privateKey }));
    } catch (error) {
      await link.close();
      throw error;
    }
    return link;
  }

  /**
   * The addresses on which this replica listens. Loopback addresses come last, because other machines cannot use them.
   */
  get addresses(): readonly string[] {
    const { addresses, localPeerId } = this.#parts.transport;
    return addresses
      .map((address) => address.replace(new RegExp(`(?<!p2p-circuit)/p2p/${localPeerId}$`), ""))
      .toSorted((left, right) => Number(LOOPBACK.test(left)) - Number(LOOPBACK.test(right)))
      .slice(0, apiLimits.nodeAddressesMax);
  }

  async close(): Promise<void> {
    const { transport, values, lender } = this.#parts;
    await transport.stop();
    await values.close();
    await lender.close();
  }

  /** Whether the error comes from the file, so that another peer or another attempt would not help. */
  isOwnFault(error: unknown): boolean {
    return this.#parts.lender.isOwnFault(error);
  }

  async hasPeers(): Promise<boolean> {
    return (await this.#peers()).length > 0;
  }

  /**
   * Synchronizes the replica with the first peer that answers and accepts its ticket.
   * @param idleTimeoutMs how long to wait for large values while none of them makes progress
   * @throws AspenError `unavailable` if no peer answers, or the error with which a peer refuses the ticket
   */
  async synchronize(dialMs: number, idleTimeoutMs: number): Promise<SyncResult> {
    let failure: AspenError | undefined;
    for (const peer of await this.#peers()) {
      try {
        return await this.#synchronizeWith(await this.#connect(peer, dialMs), idleTimeoutMs);
      } catch (error) {
        if (!(error instanceof AspenError) || this.isOwnFault(error)) throw error;
        // If all peers fail, a rejected ticket is reported rather than an unreachable peer, because that error is more
        // useful.
        if (failure === undefined || !error.retryable) failure = error;
      }
    }
    const remedy = 'let other copies connect to it with "--listen HOST:PORT", or name one with "--peer HOST:PORT"';
    throw failure ?? new AspenError("unavailable", `the ticket of this copy names no peer; ${remedy}`);
  }

  /** Removes all large values that no entry refers to, including those that earlier commands have left behind. */
  collectGarbage(): Promise<void> {
    return this.#parts.lender.borrow((_document, values) => values.collectGarbage());
  }

  /**
   * Runs one round for the peers that have connected to this replica: synchronizes with each that has not seen its
   * latest changes, and fetches from them the large values that it lacks.
   */
  async serveInboundPeers(onResult: (result: SyncResult) => void, onFailure: (error: unknown) => void): Promise<void> {
    const { sync, lender, values } = this.#parts;
    const inboundPeers = sync.readers.filter((peerId) => !this.#dialled.has(peerId));
    for (const peerId of this.#inboundPeers.keys()) {
      if (!inboundPeers.includes(peerId)) this.#inboundPeers.delete(peerId);
    }
    if (inboundPeers.length === 0) return;
    const { position, missing } = await lender.borrow(({ replica }) =>
      Promise.resolve({ position: replica.durablePosition, missing: Array.from(replica.set.missingValues()) }),
    );
    for (const peerId of inboundPeers) {
      if ([position, "running"].includes(this.#inboundPeers.get(peerId) ?? "")) continue;
      this.#inboundPeers.set(peerId, "running");
      // The synchronization is not awaited, so that a peer that does not answer cannot hold up the others.
      void sync
        .synchronize(peerId)
        .then(({ heldBack = [], redatedEntries = 0 }) => onResult({ heldBack, redatedEntries, lacking: [] }), onFailure)
        .finally(() => this.#inboundPeers.set(peerId, position));
    }
    if (missing.length > 0) await values.fetch(inboundPeers, missing);
  }

  /**
   * Returns the peers to try: the peers that the user has named, or else the peers in the ticket. Connected peers come
   * first.
   */
  async #peers(): Promise<readonly (PeerAddress | string)[]> {
    const { lender, transport, peerAddresses } = this.#parts;
    const { peers, ownId } = await lender.borrow((document) =>
      Promise.resolve({
        peers: document.peers,
        ownId: document.isOwner ? document.replica.listener?.address.peerId : undefined,
      }),
    );
    if (peerAddresses.length > 0) return peerAddresses;
    const rank = ({ peerId }: PeerAddress): number => (transport.connectedPeers.includes(peerId) ? 0 : 1);
    return peers.filter(({ peerId }) => peerId !== ownId).toSorted((left, right) => rank(left) - rank(right));
  }

  async #connect(peer: PeerAddress | string, deadlineMs: number): Promise<PeerId> {
    const { transport, lender } = this.#parts;
    const peerId = await (typeof peer === "string"
      ? transport.connect(peer, { deadlineMs })
      : connectToIssuer(
          transport,
          (use) => lender.borrow(({ replica }) => Promise.resolve(use(replica))),
          peer,
          deadlineMs,
        ));
    this.#dialled.add(peerId);
    return peerId;
  }

  async #synchronizeWith(peerId: PeerId, idleTimeoutMs: number): Promise<SyncResult> {
    const { lender, values } = this.#parts;
    const first = await this.#exchangeEntries(peerId);
    let { heldBack = [] } = first;
    const isWaiting = (): Promise<boolean> =>
      lender.borrow(({ replica }) => Promise.resolve(replica.incoming.waitingCount > 0));
    if (heldBack.length > 0 && (await isWaiting())) {
      // Some of the peer's entries are held back because they are dated in the future. The peer starts its own exchange
      // in a moment, and corrects their times if its clock is right again, so a second exchange may get them.
      await delay(limits.replicaAskedBackMs);
      heldBack = (await this.#exchangeEntries(peerId)).heldBack ?? [];
    }
    const name = await lender.borrow(({ replica }) =>
      Promise.resolve(`${peerId} ${replica.durablePosition} ${replica.set.blobs.missingCount}`),
    );
    const known = this.#surveyed?.name === name ? this.#surveyed.lacking : await values.survey(peerId);
    const lacking = known === NOTHING_LACKING ? known : await values.complete(peerId, known, idleTimeoutMs);
    this.#surveyed = { name, lacking: lacking.here.length + lacking.there.length === 0 ? NOTHING_LACKING : lacking };
    return { heldBack, lacking: lackingTexts(lacking), redatedEntries: first.redatedEntries ?? 0 };
  }

  async #exchangeEntries(peerId: PeerId): ReturnType<OnDemandSync["synchronize"]> {
    try {
      return await this.#parts.sync.synchronize(peerId);
    } catch (error) {
      const isRefusal = AspenError.isCode(error, "forbidden") || AspenError.isCode(error, "not_found");
      if (!isRefusal || this.isOwnFault(error)) throw error;
      throw withTicketRemedy(this.#parts.path, error, "the peer refuses this copy: ");
    }
  }
}
