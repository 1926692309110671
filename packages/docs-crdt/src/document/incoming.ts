/**
 * Decides whether to add, delay or refuse each entry that a peer sends. An entry needs valid signatures (DE2), waits if
 * it is dated too far ahead (DE6), and is refused if it is later than its author's revocation (DG2). The ids refer to
 * SPEC.md.
 */
import { tryDecode } from "@aspenjs/codec/internal";
import type { EntryRefusal } from "../entries/entry-check.ts";
import { decodeEntry, hashEntry, type Entry, type SignedEntry } from "../entries/entry.ts";
import { shortName } from "../entries/entry-head.ts";
import { entryId } from "../entries/entry-id.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import type { ChangedRows } from "../ports/store-sharing.ts";
import { compareBytes } from "../rows/byte-order.ts";
import type { EntrySet } from "./entry-set.ts";
import type { HybridClock } from "./hybrid-clock.ts";
import { WaitingEntries } from "./waiting-entries.ts";

const REMEMBERED_MAX = 10_000;

export interface IncomingDeps {
  readonly store: SortedStore;
  readonly set: EntrySet;
  readonly clock: HybridClock;
  readonly problemOf: (entry: Entry) => EntryRefusal | undefined;
  readonly onAdded: (signed: SignedEntry) => void;
}

export class Incoming {
  readonly refusals: Partial<Record<EntryRefusal, number>> = {};
  readonly #deps: IncomingDeps;
  readonly #waiting: WaitingEntries;
  /** Short hashes of refused entries, so that they are not fetched again and again. */
  readonly #refused = new Map<string, EntryRefusal>();

  constructor(deps: IncomingDeps) {
    this.#deps = deps;
    this.#waiting = new WaitingEntries(deps.store);
  }

  /** Updates the in-memory state after the store's rows were changed from outside, by another tab or by a rollback. */
  reload(changed: ChangedRows, hasNewRules: boolean): void {
    this.#waiting.reload(changed);
    if (hasNewRules) this.#refused.clear();
  }

  get waitingCount(): number {
    return this.#waiting.count;
  }

  get waitingBlobs(): WaitingEntries["blobs"] {
    return this.#waiting.blobs;
  }

  get waitingTimesUs(): readonly number[] {
    return this.#waiting.timesUs;
  }

  /** Returns the timestamp of the waiting (future-dated) entry whose shortened hash is `name`, if there is one. */
  waitingTimeOf(name: string): number | undefined {
    return this.#waiting.timeOf(name);
  }

  refusalOf(name: string): EntryRefusal | undefined {
    return this.#refused.get(name);
  }

  /** Whether the entry with this shortened hash is already waiting or was refused, so that fetching it is useless. */
  isUnwanted(name: string): boolean {
    return this.#waiting.has(name) || this.#refused.has(name);
  }

  /**
   * Validates an encoded entry from a peer, and adds, delays or refuses it. Call it within a transaction.
   * @returns whether the set of entries has changed
   */
  admit(bytes: Uint8Array): boolean {
    const signed = tryDecode(decodeEntry, bytes);
    if (signed === undefined) return this.#refuse("malformed", hashEntry(bytes));
    const { set, clock, problemOf } = this.#deps;
    const { entry, hash } = signed;
    const known = set.headOf(entryId(entry));
    if (known !== undefined && compareBytes(known.hash, hash) === 0) return false;
    const problem = set.isKept(entry) ? problemOf(entry) : "revoked";
    if (problem !== undefined) return this.#refuse(problem, hash);
    if (entry.timeUs > clock.acceptedUntilUs) {
      if (!this.#waiting.add(signed)) this.#count("tooFarAhead");
      return false;
    }
    const isNew = this.#add(signed);
    if (isNew) this.#waiting.dropConcerned(entry);
    return isNew;
  }

  /** Adds the future-dated entries whose time has now come. Call it within a transaction. */
  admitDue(): void {
    for (const signed of this.#waiting.takeUntil(this.#deps.clock.acceptedUntilUs)) {
      // The author may have been revoked in the meantime.
      if (this.#deps.set.isKept(signed.entry)) this.#add(signed);
    }
  }

  #add(signed: SignedEntry): boolean {
    this.#deps.clock.observe(signed.entry.timeUs);
    // A new revocation may have a later cutoff than the one it replaces, so refused entries get another chance.
    if (signed.entry.content.kind === "revoke") this.#refused.clear();
    const isNew = this.#deps.set.add(signed, false);
    if (isNew) this.#deps.onAdded(signed);
    return isNew;
  }

  #count(reason: EntryRefusal): void {
    this.refusals[reason] = (this.refusals[reason] ?? 0) + 1;
  }

  #refuse(reason: EntryRefusal, hash: Uint8Array): false {
    this.#count(reason);
    if (this.#refused.size >= REMEMBERED_MAX) this.#refused.clear();
    this.#refused.set(shortName(hash), reason);
    return false;
  }
}
