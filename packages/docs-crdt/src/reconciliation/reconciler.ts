/**
 * Range-based set reconciliation, which finds the entries that only one of two replicas has.
 *
 * Sending the hashes of all entries would cost as much for one difference as for a million. Instead, the two sides
 * compare the fingerprints of ranges of ids. A range with equal fingerprints is done, so equal replicas need one round
 * trip (DX3). Any other range is divided until it is short enough to list the hashes of its entries. Both sides respond
 * each message by the same rules, and need nothing from earlier messages. Replicas that were equal before first send
 * the entries that were added since, the "news" (DX6).
 *
 * Only the keys that both sides may have are compared (DX4), and a full message leaves the rest to the next one (DX5).
 * Entries that a snapshot or a deletion has removed count as present for a peer that still keeps them (DX8). The ids
 * refer to SPEC.md.
 */
import { AspenError } from "@aspenjs/runtime";
import { firstWhere, latin1ToBytes } from "@aspenjs/runtime/internal";
import { ObsoleteEntries } from "../migrations/obsolete-entries.ts";
import type { FoundHead } from "../document/entry-set.ts";
import type { Replica } from "../document/replica.ts";
import { scopeRanges } from "../document/scope.ts";
import { SHORT_HASH_BYTES, shortName } from "../entries/entry-head.ts";
import type { IdRange } from "../entries/entry-id.ts";
import { EMPTY_FINGERPRINT, type RangeSummary } from "../fingerprints/fingerprint-index.ts";
import { limits } from "../limits.ts";
import { compareBytes, nameOfBytes } from "../rows/byte-order.ts";
import type { Differences } from "./differences.ts";
import type { RangePart, SyncMessage } from "./message.ts";
import type { RemoteProgress } from "./remote-progress.ts";

const PARTS_OF_RANGE = 64;
/** A range with at most this many entries is not divided, because listing their hashes is about as cheap. */
const NAMED_ENTRIES_MAX = 64;
/** If the other side lists the hashes of a range, they are compared with at most this many local entries. */
const COMPARED_ENTRIES_MAX = 256;
const PART_BYTES = 8;
const EMPTY = EMPTY_FINGERPRINT.subarray(0, SHORT_HASH_BYTES);

export interface ReconcilerStep {
  /** How many of the received entries were new to this replica. */
  readonly accepted: number;
  /** The message to send back. It is empty if the reconciliation is finished. */
  readonly reply: SyncMessage;
  /** Whether the other side has sent the fingerprints of all shared keys, and they match the local ones. */
  readonly isEqual: boolean;
}

export class Reconciler {
  readonly #replica: Replica;
  readonly #prefixes: readonly string[];
  readonly #other: RemoteProgress;
  readonly #scope: readonly IdRange[];
  readonly #differences: Differences | undefined;
  readonly #isSendOnly: boolean;

  /**
   * @param prefixes the key prefixes that both replicas may have
   * @param differences is told of every entry that only one side has
   * @param isSendOnly whether the local storage is full. The replica then sends what the other side lacks, but neither
   * asks for entries nor accepts any
   */
  constructor(
    replica: Replica,
    prefixes: readonly string[],
    other: RemoteProgress,
    differences?: Differences,
    isSendOnly = false,
  ) {
    this.#isSendOnly = isSendOnly;
    this.#differences = differences;
    this.#replica = replica;
    this.#prefixes = prefixes;
    this.#other = other;
    this.#scope = scopeRanges(prefixes);
  }

  /** The parts of the first message: the fingerprints of all ranges that both replicas may have. */
  get opening(): readonly RangePart[] {
    if (!this.#isSendOnly) return this.#scope.map((range) => this.#fingerprintOf(range));
    // The ranges start at the first local entry, because the other side would respond to fingerprints of the whole scope
    // with its new entries, for which there is no room.
    return this.#scope.flatMap((range) => {
      const [first] = this.#replica.set.headsIn(range);
      return first === undefined ? [] : [this.#fingerprintOf({ from: first.id, before: range.before })];
    });
  }

  /**
   * Stores the entries of a message, and computes the reply.
   * @param isFirst whether the message is the response to this side's `opening`
   * @throws AspenError `forbidden` for a range outside of the shared prefixes
   */
  respond({ entries, parts }: SyncMessage, isFirst = false): ReconcilerStep {
    for (const { range } of parts) this.#assertInScope(range);
    if (this.#isSendOnly) return { accepted: 0, isEqual: false, reply: this.#compare(parts) };
    this.#replica.admitDue();
    const { set } = this.#replica;
    const { lastPosition } = set;
    const { accepted, deletions } = this.#other.accept(entries);
    // Only the first `accepted` new positions came from the peer. Any later ones are local entries that were signed
    // again after a revocation (DG4), and still have to be sent.
    this.#other.noteReceived(lastPosition, lastPosition + accepted);
    for (const bytes of entries) this.#differences?.noteReceived(this.#replica, bytes);
    const isOpening = this.isOpening(parts);
    if (isOpening || (isFirst && parts.length > 0)) {
      const { opening } = this;
      if (
        isOpening &&
        deletions.length === 0 &&
        parts.every(({ hashes }, index) => isSame(hashes, opening[index]?.hashes))
      ) {
        this.#other.noteEqual(set.lastPosition);
        return { accepted, isEqual: true, reply: { entries: [], parts: [] } };
      }
      const hasNothing = parts.every(({ hashes }) => isSame(hashes, EMPTY));
      const news = hasNothing ? [] : this.#other.takeNews(this.#prefixes, lastPosition);
      // If the other side has just sent new entries, it may have more, so respond with all fingerprints again.
      const isTelling = news.length > 0 || (isOpening && accepted > 0);
      if (isTelling) return { accepted, isEqual: false, reply: { entries: [...deletions, ...news], parts: opening } };
    }
    return { accepted, isEqual: false, reply: this.#compare(parts, deletions) };
  }

  /** Whether these parts open a reconciliation: they are the fingerprints of all ranges that both sides share. */
  isOpening(parts: readonly RangePart[]): boolean {
    return (
      parts.length === this.#scope.length &&
      parts.every(({ kind, range }, index) => {
        const scope = this.#scope[index];
        return kind === "fingerprint" && scope !== undefined && isWithin(scope, range);
      })
    );
  }

  #compare(parts: readonly RangePart[], deletions: readonly Uint8Array[] = []): SyncMessage {
    const reply = new Reply(new ObsoleteEntries(this.#replica));
    for (const bytes of deletions) reply.addEntry(bytes);
    for (const [index, part] of parts.entries()) {
      if (reply.isFull) {
        for (const range of this.#coveringRanges(parts.slice(index))) reply.addPart(this.#fingerprintOf(range));
        break;
      }
      this.#respondToPart(part, reply);
    }
    if (!this.#isSendOnly) reply.obsolete.remove();
    return reply;
  }

  #respondToPart({ kind, range, hashes }: RangePart, reply: Reply): void {
    if (kind === "fingerprint") {
      const { count, fingerprint } = this.#summaryOf(range);
      if (isSame(hashes, fingerprint.subarray(0, SHORT_HASH_BYTES))) return undefined;
      return isSame(hashes, EMPTY) ? this.#send(range, reply) : this.#describe(range, count, reply);
    }
    if (hashes.byteLength === 0) return this.#send(range, reply);
    const own = this.#fewHeadsIn(range);
    // The range has too many local entries to compare one by one, so it is divided again.
    if (own === undefined) return this.#describe(range, COMPARED_ENTRIES_MAX, reply);
    const names = namesIn(hashes);
    if (kind === "wanted") {
      const wanted = new Set(names);
      this.#other.leftovers?.keep(range, (name) => !wanted.has(name));
      return this.#sendAll(range, own, ({ head }) => wanted.has(shortName(head.hash)), reply);
    }
    const known = new Set(names);
    const ownNames = this.#namesOf(range, own, (name) => known.has(name));
    const lacked = names.filter((name) => !ownNames.has(name));
    for (const name of lacked) this.#differences?.noteNamed(this.#replica, name);
    const missing = lacked.filter((name) => !this.#replica.incoming.isUnwanted(name));
    if (missing.length > 0 && !this.#isSendOnly) {
      reply.addPart({ kind: "wanted", range, hashes: latin1ToBytes(missing.join("")) });
    }
    return this.#sendAll(range, own, ({ head }) => !known.has(shortName(head.hash)), reply);
  }

  #fewHeadsIn(range: IdRange): readonly FoundHead[] | undefined {
    const heads: FoundHead[] = [];
    for (const found of this.#replica.set.headsIn(range)) {
      if (heads.length === COMPARED_ENTRIES_MAX) return undefined;
      heads.push(found);
    }
    return heads;
  }

  /** Adds the fingerprints of subranges to the reply, or the hashes of the range's entries if these are few. */
  #describe(range: IdRange, count: number, reply: Reply): void {
    if (count === 0 && this.#isSendOnly) return;
    const ranges = count <= NAMED_ENTRIES_MAX ? [range] : this.#divide(range, count);
    // A side that receives hashes does not say which of those entries it holds back. So when differences are being
    // collected, only fingerprints are sent, which makes the other side list its own hashes.
    if (ranges.length > 1 || this.#differences !== undefined || this.#isSendOnly) {
      for (const part of ranges) reply.addPart(this.#fingerprintOf(part));
      return;
    }
    const names = this.#namesOf(range, this.#replica.set.headsIn(range), () => true);
    reply.addPart({ kind: "hashes", range, hashes: latin1ToBytes([...names].join("")) });
  }

  /**
   * Returns the shortened hashes of the entries `own`, and of the entries in the range that were removed
   * here but that the other side may still have.
   */
  #namesOf(range: IdRange, own: Iterable<FoundHead>, mayHave: (name: string) => boolean): ReadonlySet<string> {
    const names = new Set(Array.from(own, ({ head }) => shortName(head.hash)));
    const leftovers = this.#other.leftovers?.keep(range, (name) => mayHave(name) && !names.has(name));
    for (const name of leftovers ?? []) names.add(name);
    return names;
  }

  #summaryOf(range: IdRange): RangeSummary {
    return this.#replica.set.fingerprints.summary(range, this.#other.leftovers?.fingerprints);
  }

  #divide(range: IdRange, count: number): readonly IdRange[] {
    const own = this.#replica.set.fingerprints;
    const leftovers = this.#other.leftovers?.fingerprints;
    const larger = leftovers !== undefined && 2 * leftovers.summary(range).count > count ? leftovers : own;
    return larger.divide(range, PARTS_OF_RANGE);
  }

  #send(range: IdRange, reply: Reply): void {
    this.#other.leftovers?.keep(range, () => false);
    this.#sendAll(range, this.#replica.set.headsIn(range), () => true, reply);
  }

  /** Adds the selected entries to the reply until it is full. The rest of the range is then sent as a fingerprint. */
  #sendAll(range: IdRange, heads: Iterable<FoundHead>, isSent: (found: FoundHead) => boolean, reply: Reply): void {
    for (const found of heads) {
      if (!isSent(found) || this.#differences?.noteLacked(found.head) === true) continue;
      if (reply.isFull) return reply.addRest(this.#fingerprintOf({ from: found.id, before: range.before }));
      const signed = this.#replica.set.read(found.head);
      if (!reply.obsolete.collect(signed)) reply.addEntry(signed.bytes);
    }
    return undefined;
  }

  #fingerprintOf(range: IdRange): RangePart {
    const { fingerprint } = this.#summaryOf(range);
    return { kind: "fingerprint", range, hashes: fingerprint.subarray(0, SHORT_HASH_BYTES) };
  }

  /** Merges the parts into one range for each range of the shared scope that they lie in. */
  #coveringRanges(parts: readonly RangePart[]): readonly IdRange[] {
    return this.#scope.flatMap((scope) => {
      const inside = parts.filter(({ range }) => isWithin(range, scope));
      const first = inside[0]?.range;
      const last = inside.at(-1)?.range;
      return first === undefined || last === undefined ? [] : [{ from: first.from, before: last.before }];
    });
  }

  #assertInScope(range: IdRange): void {
    const next = firstWhere(this.#scope, ({ from }) => compareBytes(from, range.from) > 0);
    const scope = this.#scope[next - 1];
    if (scope !== undefined && isWithin(range, scope)) return;
    throw new AspenError("forbidden", "the peer asks for keys that it may not read");
  }
}

class Reply implements SyncMessage {
  readonly entries: Uint8Array[] = [];
  readonly parts: RangePart[] = [];
  /** The entries that were not sent, because a snapshot or a deletion replaces them. */
  readonly obsolete: ObsoleteEntries;
  #byteLength = 0;

  constructor(obsolete: ObsoleteEntries) {
    this.obsolete = obsolete;
  }

  get isFull(): boolean {
    return this.#byteLength >= limits.messageBytesTarget;
  }

  addEntry(bytes: Uint8Array): void {
    this.entries.push(bytes);
    this.#byteLength += bytes.byteLength + PART_BYTES;
  }

  addPart(part: RangePart): void {
    this.parts.push(part);
    this.#byteLength += part.range.before.byteLength + part.hashes.byteLength + PART_BYTES;
  }

  /**
   * Adds the fingerprint of the unsent rest of a range. A previous part that overlaps it is shortened or dropped,
   * because the ranges of a message must not overlap.
   */
  addRest(part: RangePart): void {
    const previous = this.parts.at(-1);
    if (previous !== undefined && compareBytes(previous.range.before, part.range.from) > 0) {
      this.parts.pop();
      const range = { from: previous.range.from, before: part.range.from };
      if (compareBytes(range.from, range.before) < 0) this.addPart({ ...previous, range });
    }
    this.addPart(part);
  }
}

function isWithin(range: IdRange, outer: IdRange): boolean {
  return compareBytes(range.from, outer.from) >= 0 && compareBytes(range.before, outer.before) <= 0;
}

function isSame(left: Uint8Array, right: Uint8Array | undefined): boolean {
  return right !== undefined && compareBytes(left, right) === 0;
}

function namesIn(hashes: Uint8Array): readonly string[] {
  return Array.from({ length: hashes.byteLength / SHORT_HASH_BYTES }, (_, index) =>
    nameOfBytes(hashes.subarray(index * SHORT_HASH_BYTES, (index + 1) * SHORT_HASH_BYTES)),
  );
}
