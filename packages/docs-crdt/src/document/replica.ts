import type { PeerAddress } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
import { bindToContext, equalBytes, textToBytes } from "@aspenjs/runtime/internal";
import { entryProblem } from "../entries/entry-check.ts";
import type { SignedEntry } from "../entries/entry.ts";
import { SignatureChecker } from "../keys/signature-checker.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { sharingOf, type ChangedRows } from "../ports/store-sharing.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";
import { decodeDocumentTicket } from "../tickets/document-ticket.ts";
import { fetchTicket, TicketRenewal, type RenewalClock, type TicketSource } from "../tickets/ticket-renewal.ts";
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
import { News } from "./news.ts";
import { OwnChanges } from "./own-changes.ts";
import { PeerPositions } from "./peer-positions.ts";
import { preloadFingerprints } from "./preloading.ts";
import { coveringPrefixes, isInScope } from "./scope.ts";

export interface ReplicaOptions {
  /**
   * Makes this a replica of the document that the ticket is for. Without a ticket, the stored document is opened, or a
   * new one is created.
   */
  readonly ticket?: string;
  /** @internal */
  readonly ticketSinceMs?: number;
  /** The `keys` of another replica. This replica then writes as the same author, with the same rights. */
  readonly keys?: Uint8Array;
  /**
   * Returns the current time in milliseconds since 1970. Without this function, entries are ordered by a counter alone,
   * which suits tests.
   */
  readonly wallMs?: () => number;
  /** The source of randomness for the keys of new documents and tickets. Simulations pass a predictable one. */
  readonly random?: Pick<Random, "bytes">;
}

const MEMBERSHIP = textToBytes("membership");
const CLOCK = textToBytes("clock");
const PEERS = textToBytes("peers");
const TICKET_SINCE = textToBytes("ticket since");
const LISTENER = textToBytes("listener");
const LISTENER_KEY = textToBytes("listener key");

/**
 * The address at which a replica outside of a cluster last listened for peers, and the private key of its transport.
 */
interface Listener {
  readonly address: PeerAddress;
  readonly privateKey: Uint8Array;
}

/**
 * Turns the `ticket` option into the options that a replica starts with. If the option is a function, it is called only
 * for an empty store, because an existing replica can start with its stored ticket.
 */
export async function firstTicket(
  store: SortedStore,
  ticket: string | TicketSource | undefined,
  clock: RenewalClock,
): Promise<ReplicaOptions> {
  if (typeof ticket !== "function") return ticket === undefined ? {} : { ticket };
  if (new Table(store, "m").get(MEMBERSHIP) !== undefined) return {};
  return { ticket: await fetchTicket(ticket, clock), ticketSinceMs: clock.wallMs() };
}

/**
 * The internal state of one replica of a document. `SharedDocument` wraps it for users, and the reconciliation reads
 * and changes it for peers.
 */
export class Replica {
  membership: Membership;
  /** Peers that have the document, as the latest ticket names them. */
  peers: readonly PeerAddress[];
  /** The key prefixes that this replica holds. */
  prefixes: readonly string[];
  /** When the user's ticket function returned the current ticket, in milliseconds since 1970, or 0 if unknown. */
  ticketSinceMs: number;
  renewal: TicketRenewal | undefined;
  readonly set: EntrySet;
  readonly clock: HybridClock;
  readonly incoming: Incoming;
  readonly peerPositions: PeerPositions;
  readonly own: OwnChanges;
  readonly news = new News();
  /** Signals that the content of an existing entry has arrived, or was found to be missing. */
  readonly arrivals = new News();
  readonly checker = new SignatureChecker();
  readonly #store: SortedStore;
  readonly #settings: Table;
  #durablePosition: number;
  #storedClockUs = 0;
  #undoCount = 0;
  #fault: AspenError | undefined;

  constructor(store: SortedStore, { ticket, ticketSinceMs, keys, wallMs, random }: ReplicaOptions) {
    this.#store = store;
    this.#settings = new Table(store, "m");
    const stored = this.#settings.get(MEMBERSHIP);
    const known = stored && decodeMembership(stored);
    const isStored = stored !== undefined && keys !== undefined && equalBytes(stored, keys);
    this.membership = (isStored ? known : membershipFor(known, ticket, keys)) ?? newMembership(random);
    const peers = this.#settings.get(PEERS) ?? encodePeers([]);
    this.peers = ticket === undefined ? (decodePeers(peers) ?? []) : decodeDocumentTicket(ticket).peers;
    this.prefixes = coveringPrefixes(this.membership.grants.map(({ prefix }) => prefix));
    this.clock = new HybridClock(wallMs, this.#readClock());
    this.own = new OwnChanges(this, store, keys !== undefined);
    this.set = new EntrySet(store, this.own);
    this.incoming = new Incoming({
      store,
      set: this.set,
      clock: this.clock,
      problemOf: (entry) =>
        isInScope(this.prefixes, entry) ? entryProblem(this.checker, this.membership.document, entry) : "outOfScope",
      onAdded: (signed) => this.own.noteReceived(signed),
    });
    this.peerPositions = new PeerPositions(store);
    const since = this.#settings.get(TICKET_SINCE);
    this.ticketSinceMs = ticketSinceMs ?? (since === undefined ? 0 : numberAt(since, 0));
    this.#storeTicket(known);
    // All entries count as durable, because the caller flushes the store after opening it. That includes the entries
    // that were just signed again for a new ticket.
    this.#durablePosition = this.set.lastPosition;
    sharingOf(store)?.follow({
      onChange: (rows) => this.#reload(rows, false),
      onUndo: (rows) => this.#reload(rows, true),
      onFailure: (error) => void this.#fail(error),
    });
  }

  /**
   * Whether several browser tabs share the store. Changes must then go through `inTurn` or `commit`, which wait for the
   * tabs' lock.
   */
  get isShared(): boolean {
    return sharingOf(this.#store) !== undefined;
  }

  /**
   * Whether reads currently see uncommitted changes, which may still be rolled back. `news` announces both the commit
   * and the rollback.
   */
  get isTentative(): boolean {
    return this.isShared && this.set.lastPosition > this.#durablePosition;
  }

  /**
   * How often a store that tabs share has rolled changes back. Reads may have seen those changes, and their positions
   * are given to other entries.
   */
  get undoCount(): number {
    return this.#undoCount;
  }

  /** The position up to which changes are durable. Only those changes are shown to subscribers. */
  get durablePosition(): number {
    return this.#durablePosition;
  }

  /** The first damage that the store has found since this replica was opened. */
  get damage(): AspenError | undefined {
    return this.#store.damage;
  }

  get listener(): Listener | undefined {
    const privateKey = this.#settings.get(LISTENER_KEY);
    const [address] = decodePeers(this.#settings.get(LISTENER) ?? encodePeers([])) ?? [];
    return privateKey && address && { address, privateKey };
  }

  /** Stores the address and the private key with which this replica listens. Resolves when they are durable. */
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

  renewWith(source: TicketSource, clock: RenewalClock): void {
    this.renewal = new TicketRenewal(this, bindToContext(source), clock);
  }

  /**
   * Switches the open replica to a new ticket, with the same effect as reopening it with that ticket.
   * @throws AspenError `conflict` for the ticket of another document
   */
  async replaceTicket(ticket: string, nowMs: number): Promise<void> {
    const former = this.membership;
    const membership = membershipFor(former, ticket, undefined) ?? former;
    try {
      await this.commit(() => {
        this.membership = membership;
        this.peers = decodeDocumentTicket(ticket).peers;
        this.prefixes = coveringPrefixes(membership.grants.map(({ prefix }) => prefix));
        this.ticketSinceMs = nowMs;
        this.own.reload("all");
        this.#storeTicket(former);
      });
    } catch (error) {
      // A full disk is not an error here: the ticket works without being stored, and may be the only way to get the
      // replica's changes to its peers.
      if (!AspenError.isCode(error, "disk_full") || this.membership !== membership) throw error;
    }
    this.news.announce();
  }

  #storeTicket(former: Membership | undefined): void {
    this.change(() => {
      this.#setSetting(MEMBERSHIP, encodeMembership(this.membership));
      this.#setSetting(PEERS, encodePeers(this.peers));
      if (this.ticketSinceMs > 0) this.#setSetting(TICKET_SINCE, numberBytes(Math.floor(this.ticketSinceMs)));
      if (former !== undefined && former.author.id !== this.membership.author.id) {
        this.own.noteReplaced(former.author.id);
      }
    });
  }

  /** Adds the entries that `sign` returns, all or none. Resolves when they are durable. */
  async write(sign: () => readonly SignedEntry[]): Promise<void> {
    const renewing = this.renewal?.whenUsable();
    if (renewing !== undefined) await renewing;
    try {
      await this.commit(() => {
        this.admitDue();
        const signed = sign();
        this.change(() => signed.forEach((entry) => this.set.add(entry)));
      });
    } catch (error) {
      throw this.renewal?.explained(error) ?? error;
    }
  }

  /** Runs the work as `inTurn` does, and resolves only when its changes are durable. */
  async commit<Result>(work: () => Result): Promise<Result> {
    if (this.isShared) return await this.inTurn(work, { needsFingerprints: true });
    const result = work();
    await this.flush();
    return result;
  }

  /**
   * Runs work that may change the replica. With a store that browser tabs share, the work waits for the store's lock, in
   * which it holds the lock and has read the changes of the others (DI1). It may then run more than once, if its
   * changes are rolled back. With any other store, it runs at once.
   */
  async inTurn<Result>(work: () => Result, { needsFingerprints = false } = {}): Promise<Result> {
    const sharing = sharingOf(this.#store);
    if (sharing === undefined) return work();
    this.assertUsable();
    const prepare = needsFingerprints && !this.set.hasReadFingerprints ? () => preloadFingerprints(sharing) : undefined;
    // The last position is returned on failure too, because the work may have added entries before it threw.
    const attempt = (): readonly [{ readonly result: Result } | { readonly error: unknown }, number] => {
      try {
        return [{ result: work() }, this.set.lastPosition];
      } catch (error) {
        return [{ error }, this.set.lastPosition];
      }
    };
    const [outcome, position] = await sharing.inTurn(attempt, prepare);
    if (position > this.#durablePosition) this.#noteDurable(position);
    if ("error" in outcome) throw outcome.error;
    return outcome.result;
  }

  /**
   * Adds those entries from a peer that are valid and new, and returns their number. They are durable after `flush`.
   */
  accept(entries: readonly Uint8Array[]): number {
    this.admitDue();
    if (entries.length === 0) return 0;
    return this.change(() => entries.filter((bytes) => this.incoming.admit(bytes)).length);
  }

  admitDue(): void {
    this.assertUsable();
    if (this.incoming.waitingCount > 0) this.#soon(() => this.change(() => this.incoming.admitDue()));
  }

  /** Records whether the blob store lacks the large value with this hash, which the entry at `position` refers to. */
  setMissing(position: number, hash: string, isMissing: boolean): void {
    this.#soon(() => {
      // The entry may have been replaced in the meantime, and after a rollback its position goes to another entry.
      const content = this.set.readAt(position)?.entry.content;
      if (content?.kind !== "blob" || content.hash !== hash) return;
      const wasMissing = this.set.blobs.isMissing(position);
      this.change(() => this.set.blobs.setMissing(position, isMissing));
      // Content that was already known to be missing is not announced, because its reader would retry in a loop.
      if (!isMissing || !wasMissing) this.arrivals.announce();
    });
  }

  async flush(): Promise<void> {
    this.assertUsable();
    const position = this.set.lastPosition;
    if (position <= this.#durablePosition) return;
    if (this.isShared) {
      await this.inTurn(() => {});
      return;
    }
    try {
      await this.#store.flush();
    } catch (error) {
      throw this.#fail(error);
    }
    this.#noteDurable(position);
  }

  async copyTo(path: string): Promise<void> {
    this.assertUsable();
    const copying = this.#store.copyTo?.(path);
    if (copying === undefined) throw new AspenError("unsupported", "the document has no file");
    await copying;
  }

  async close(): Promise<void> {
    const sharing = sharingOf(this.#store);
    if (sharing === undefined) this.#savePositions();
    // This call queues behind the pending changes, so they finish first. They report their own failures.
    else await sharing.inTurn(() => this.#savePositions()).catch(() => {});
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

  /** Runs a transaction. After a failure, memory and store may differ, so the replica has to be opened again. */
  change<Result>(run: () => Result): Result {
    this.assertUsable();
    try {
      return this.#store.transaction(() => {
        const result = run();
        this.own.settle();
        this.set.save();
        this.peerPositions.save();
        if (this.clock.latestUs !== this.#storedClockUs) this.#settings.put(CLOCK, numberBytes(this.clock.latestUs));
        this.#storedClockUs = this.clock.latestUs;
        return result;
      });
    } catch (error) {
      throw this.#fail(error);
    }
  }

  /**
   * Runs a change that may safely be lost, because it is repeated when it is still needed. If tabs share the store and
   * this tab does not hold the lock, the change is queued and its failure is ignored.
   */
  #soon(work: () => void): void {
    if (sharingOf(this.#store)?.holdsLock === false) this.inTurn(work).catch(() => {});
    else work();
  }

  /** Writes a setting only if its value differs, so that a replica can be opened even when its storage is full. */
  #setSetting(key: Uint8Array, value: Uint8Array): void {
    const stored = this.#settings.get(key);
    if (stored === undefined || !equalBytes(stored, value)) this.#settings.put(key, value);
  }

  #readClock(): number {
    const stored = this.#settings.get(CLOCK);
    return (this.#storedClockUs = stored === undefined ? 0 : numberAt(stored, 0));
  }

  #noteDurable(position: number): void {
    this.#durablePosition = Math.max(this.#durablePosition, position);
    this.news.announce();
  }

  /** Updates the in-memory state after another tab's commit or a rollback. All rows are durable at that moment. */
  #reload(changed: ChangedRows, isUndo: boolean): void {
    try {
      this.incoming.reload(changed, this.set.reload(changed));
      this.own.reload(changed);
      this.clock.observe(this.#readClock());
      if (this.set.blobs.reload(changed)) this.arrivals.announce();
      if (isUndo) {
        this.#undoCount += 1;
        this.#durablePosition = this.set.lastPosition;
        this.peerPositions.reload();
      }
      if (isUndo || this.set.lastPosition > this.#durablePosition) this.#noteDurable(this.set.lastPosition);
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): unknown {
    if (this.#fault !== undefined) return error;
    this.#fault =
      error instanceof AspenError
        ? error
        : new AspenError("internal", "the document failed, and has to be opened again", { cause: error });
    this.news.announce();
    this.arrivals.announce();
    return error;
  }
}

function membershipFor(
  known: Membership | undefined,
  ticket: string | undefined,
  keys: Uint8Array | undefined,
): Membership | undefined {
  const copied = keys === undefined ? undefined : decodeMembership(keys);
  const given = copied ?? (ticket === undefined ? undefined : membershipOfTicket(ticket));
  if (known === undefined) return given;
  if (given === undefined) return known;
  if (given.document !== known.document) {
    throw new AspenError("conflict", "this store holds a different document than the requested one");
  }
  return known.owner === undefined || copied !== undefined ? given : known;
}
