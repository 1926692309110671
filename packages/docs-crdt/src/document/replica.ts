import { AspenError, type PeerAddress, type Random } from "@aspenjs/api";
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
  /** Makes this a copy of the document of the ticket. Without it, a new document is created, or the stored one opened. */
  readonly ticket?: string;
  /** @internal */
  readonly ticketSinceMs?: number;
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
const TICKET_SINCE = textToBytes("ticket since");
const LISTENER = textToBytes("listener");
const LISTENER_KEY = textToBytes("listener key");

/** Where a copy outside of a cluster has last listened for peers, and the private key of its transport. */
interface Listener {
  readonly address: PeerAddress;
  readonly privateKey: Uint8Array;
}

/** The options that a copy in this store starts with. Only a new copy waits for a function's ticket. */
export async function firstTicket(
  store: SortedStore,
  ticket: string | TicketSource | undefined,
  clock: RenewalClock,
): Promise<ReplicaOptions> {
  if (typeof ticket !== "function") return ticket === undefined ? {} : { ticket };
  if (new Table(store, "m").get(MEMBERSHIP) !== undefined) return {};
  return { ticket: await fetchTicket(ticket, clock), ticketSinceMs: clock.wallMs() };
}

/** The state of one copy, which `SharedDocument` shows to users and the reconciliation to peers. */
export class Replica {
  membership: Membership;
  /** Peers that have the document, as the latest ticket names them. */
  peers: readonly PeerAddress[];
  /** The key prefixes that this copy holds. */
  prefixes: readonly string[];
  /** When a function gave the ticket. 0 if that is not known. */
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
    // The caller flushes the store after opening it, including the entries that a new ticket has signed again.
    this.#durablePosition = this.set.lastPosition;
    sharingOf(store)?.follow({
      onChange: (rows) => this.#reload(rows, false),
      onUndo: (rows) => this.#reload(rows, true),
      onFailure: (error) => void this.#fail(error),
    });
  }

  /** Whether the store has other users. Changes then need a turn: `inTurn` or `commit`. */
  get isShared(): boolean {
    return sharingOf(this.#store) !== undefined;
  }

  /** Whether reads see changes that may still be undone. `news` follows either way. */
  get isTentative(): boolean {
    return this.isShared && this.set.lastPosition > this.#durablePosition;
  }

  /** How often a shared store has undone changes. Reads may have seen them, and their positions are used again. */
  get undoCount(): number {
    return this.#undoCount;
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

  renewWith(source: TicketSource, clock: RenewalClock): void {
    this.renewal = new TicketRenewal(this, bindToContext(source), clock);
  }

  /** As opening the copy with this ticket. @throws AspenError `conflict` for the ticket of another document */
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
      // The ticket works without being stored, and may be the only way to synchronize what a full storage holds.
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

  /** Adds own entries, all or none. Resolves when they are durable. */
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

  /** As `inTurn`, and resolves when the changes are durable. */
  async commit<Result>(work: () => Result): Promise<Result> {
    if (this.isShared) return await this.inTurn(work, { needsFingerprints: true });
    const result = work();
    await this.flush();
    return result;
  }

  /**
   * Runs work that may change the copy: at once, or with a shared store when it is this user's turn (DI1). The work may then
   * run again, after its changes were undone.
   */
  async inTurn<Result>(work: () => Result, { needsFingerprints = false } = {}): Promise<Result> {
    const sharing = sharingOf(this.#store);
    if (sharing === undefined) return work();
    this.assertUsable();
    const prepare = needsFingerprints && !this.set.hasReadFingerprints ? () => preloadFingerprints(sharing) : undefined;
    // Work that throws may have added entries before that.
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

  /** Adds entries of others, as far as they are valid and new. They are durable after `flush`. */
  accept(entries: readonly Uint8Array[]): number {
    this.admitDue();
    if (entries.length === 0) return 0;
    return this.change(() => entries.filter((bytes) => this.incoming.admit(bytes)).length);
  }

  admitDue(): void {
    this.assertUsable();
    if (this.incoming.waitingCount > 0) this.#soon(() => this.change(() => this.incoming.admitDue()));
  }

  /** Notes whether the content with this hash, which the entry at this position names, is in the blob store. */
  setMissing(position: number, hash: string, isMissing: boolean): void {
    this.#soon(() => {
      // The entry may have been replaced in the meantime. After an undo, its position goes to another entry.
      const content = this.set.readAt(position)?.entry.content;
      if (content?.kind !== "blob" || content.hash !== hash) return;
      const wasMissing = this.set.blobs.isMissing(position);
      this.change(() => this.set.blobs.setMissing(position, isMissing));
      // A reader that finds the content missing again must not be woken to read it once more.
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
    // The changes that wait for their turn come first. They report their own failures.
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

  /** Runs a transaction. After a failure, memory and store may differ, so the copy has to be opened again. */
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

  /** For changes that are made again when they are still needed. With a shared store, they may follow a moment later. */
  #soon(work: () => void): void {
    if (sharingOf(this.#store)?.isInTurn === false) this.inTurn(work).catch(() => {});
    else work();
  }

  /** A copy must open also when its storage is full. */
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

  /** After rows of a shared store have changed, and all of them are durable. */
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
