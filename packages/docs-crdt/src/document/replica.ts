import { AspenError, type PeerAddress, type Random } from "@aspenjs/api";
import { textToBytes } from "@aspenjs/runtime/internal";
import { entryProblem } from "../entries/entry-check.ts";
import type { SignedEntry } from "../entries/entry.ts";
import { SignatureChecker } from "../keys/signature-checker.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";
import { decodeDocumentTicket } from "../tickets/document-ticket.ts";
import { EntrySet } from "./entry-set.ts";
import { HybridClock } from "./hybrid-clock.ts";
import { Incoming } from "./incoming.ts";
import {
  decodeMembership,
  decodePeers,
  encodeMembership,
  encodePeers,
  membershipOfTicket,
  newMembership,
  type Membership,
} from "./membership.ts";
import { coveringPrefixes, isInScope } from "./scope.ts";
import { News } from "./news.ts";
import { PeerPositions } from "./peer-positions.ts";

export interface ReplicaOptions {
  /** Makes this a copy of the document of the ticket. Without it, a new document is created, or the stored one opened. */
  readonly ticket?: string;
  /** The `keys` of another copy. This one can then do all that the other can, as its equal. */
  readonly keys?: Uint8Array;
  /** Milliseconds since 1970. Without it, entries are ordered by counting alone, which suits tests. */
  readonly wallMs?: () => number;
  /** Makes the keys of new documents and tickets, which are then predictable. For simulations. */
  readonly random?: Pick<Random, "bytes">;
}

const MEMBERSHIP = textToBytes("membership");
const CLOCK = textToBytes("clock");
const PEERS = textToBytes("peers");
const LISTENER = textToBytes("listener");
const LISTENER_KEY = textToBytes("listener key");

/** Where a copy outside of a cluster has last listened for peers, and the private key of its transport. */
interface Listener {
  readonly address: PeerAddress;
  readonly privateKey: Uint8Array;
}

/** The state of one copy, which `SharedDocument` shows to users and the reconciliation to peers. */
export class Replica {
  readonly membership: Membership;
  /** Peers that have the document, as the latest ticket names them. */
  readonly peers: readonly PeerAddress[];
  /** The key prefixes that this copy holds. */
  readonly prefixes: readonly string[];
  readonly set: EntrySet;
  readonly clock: HybridClock;
  readonly incoming: Incoming;
  readonly peerPositions: PeerPositions;
  readonly news = new News();
  /** Signals that the content of an existing entry has arrived. */
  readonly arrivals = new News();
  readonly checker = new SignatureChecker();
  readonly #store: SortedStore;
  readonly #settings: Table;
  #durablePosition: number;
  #fault: AspenError | undefined;

  constructor(store: SortedStore, { ticket, keys, wallMs, random }: ReplicaOptions) {
    this.#store = store;
    this.#settings = new Table(store, "m");
    const stored = this.#settings.get(MEMBERSHIP);
    this.membership = membershipFor(stored, ticket, keys) ?? newMembership(random);
    const peers = this.#settings.get(PEERS) ?? encodePeers([]);
    this.peers = ticket === undefined ? (decodePeers(peers) ?? []) : decodeDocumentTicket(ticket).peers;
    this.prefixes = coveringPrefixes(this.membership.grants.map(({ prefix }) => prefix));
    const clock = this.#settings.get(CLOCK);
    this.clock = new HybridClock(wallMs, clock === undefined ? 0 : numberAt(clock, 0));
    this.set = new EntrySet(store);
    this.incoming = new Incoming({
      store,
      set: this.set,
      clock: this.clock,
      problemOf: (entry) =>
        isInScope(this.prefixes, entry) ? entryProblem(this.checker, this.membership.document, entry) : "outOfScope",
    });
    this.peerPositions = new PeerPositions(store);
    this.#durablePosition = this.set.lastPosition;
    this.change(() => {
      this.#settings.put(MEMBERSHIP, encodeMembership(this.membership));
      this.#settings.put(PEERS, encodePeers(this.peers));
    });
  }

  /** Changes up to here survive a crash, and are shown to subscribers. */
  get durablePosition(): number {
    return this.#durablePosition;
  }

  /** The first damage that the store has found since this copy was opened. */
  get damage(): AspenError | undefined {
    return this.#store.damage;
  }

  get listener(): Listener | undefined {
    const privateKey = this.#settings.get(LISTENER_KEY);
    const [address] = decodePeers(this.#settings.get(LISTENER) ?? encodePeers([])) ?? [];
    return privateKey && address && { address, privateKey };
  }

  /** Resolves when it is durable. */
  async setListener({ address, privateKey }: Listener): Promise<void> {
    this.change(() => {
      this.#settings.put(LISTENER, encodePeers([address]));
      this.#settings.put(LISTENER_KEY, privateKey);
    });
    await this.#store.flush();
  }

  assertUsable(): void {
    if (this.#fault !== undefined) throw this.#fault;
  }

  /** Adds own entries, all or none. Resolves when they are durable. */
  async write(sign: () => readonly SignedEntry[]): Promise<void> {
    this.admitDue();
    const signed = sign();
    this.change(() => signed.forEach((entry) => this.set.add(entry)));
    await this.flush();
  }

  /** Adds entries of others, as far as they are valid and new. They are durable after `flush`. */
  accept(entries: readonly Uint8Array[]): number {
    this.admitDue();
    if (entries.length === 0) return 0;
    return this.change(() => entries.filter((bytes) => this.incoming.admit(bytes)).length);
  }

  admitDue(): void {
    this.assertUsable();
    if (this.incoming.waitingCount > 0) this.change(() => this.incoming.admitDue());
  }

  /** Notes whether the content of the entry at this position is in the blob store. */
  setMissing(position: number, isMissing: boolean): void {
    // The entry may have been replaced in the meantime.
    if (this.set.readAt(position) === undefined) return;
    this.change(() => this.set.blobs.setMissing(position, isMissing));
    if (!isMissing) this.arrivals.announce();
  }

  async flush(): Promise<void> {
    this.assertUsable();
    const position = this.set.lastPosition;
    if (position <= this.#durablePosition) return;
    try {
      await this.#store.flush();
    } catch (error) {
      throw this.#fail(error);
    }
    this.#durablePosition = Math.max(this.#durablePosition, position);
    this.news.announce();
  }

  async copyTo(path: string): Promise<void> {
    this.assertUsable();
    const copying = this.#store.copyTo?.(path);
    if (copying === undefined) throw new AspenError("unsupported", "the document has no file");
    await copying;
  }

  async close(): Promise<void> {
    this.#savePositions();
    this.news.end();
    this.arrivals.end();
    this.#fault ??= new AspenError("shutting_down", "the document is closed");
    await this.#store.close();
  }

  #savePositions(): void {
    if (this.#fault !== undefined || !this.peerPositions.hasUnsaved) return;
    try {
      this.#store.transaction(() => this.peerPositions.save());
    } catch (error) {
      // Closing must succeed. The only cost of this failure is a longer comparison next time.
      this.#fail(error);
    }
  }

  /** Runs a transaction. After a failure, memory and store may differ, so the copy has to be opened again. */
  change<Result>(run: () => Result): Result {
    this.assertUsable();
    try {
      return this.#store.transaction(() => {
        const result = run();
        this.set.fingerprints.save();
        this.peerPositions.save();
        this.#settings.put(CLOCK, numberBytes(this.clock.latestUs));
        return result;
      });
    } catch (error) {
      throw this.#fail(error);
    }
  }

  #fail(error: unknown): unknown {
    this.#fault ??=
      error instanceof AspenError
        ? error
        : new AspenError("internal", "the document failed, and has to be opened again", { cause: error });
    return error;
  }
}

function membershipFor(
  stored: Uint8Array | undefined,
  ticket: string | undefined,
  keys: Uint8Array | undefined,
): Membership | undefined {
  const copied = keys === undefined ? undefined : decodeMembership(keys);
  const given = copied ?? (ticket === undefined ? undefined : membershipOfTicket(ticket));
  if (stored === undefined) return given;
  const known = decodeMembership(stored);
  if (given === undefined) return known;
  if (given.document !== known.document) {
    throw new AspenError("conflict", "this store holds a different document than the requested one");
  }
  return known.owner === undefined || copied !== undefined ? given : known;
}
