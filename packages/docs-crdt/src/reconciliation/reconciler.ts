/**
 * Range-based set reconciliation. Both sides answer each message in the same way, and need nothing from the messages
 * before: ranges with equal fingerprints are done, others are divided until they are short enough to name their entries.
 * Copies that were equal before first send what has come since. Keeps the invariants DX3 to DX6 and DX8 of SPEC.md.
 */
import { AspenError } from "@aspenjs/api";
import { firstWhere, latin1ToBytes } from "@aspenjs/runtime/internal";
import type { FoundHead } from "../document/entry-set.ts";
import type { Replica } from "../document/replica.ts";
import { scopeRanges } from "../document/scope.ts";
import { SHORT_HASH_BYTES, shortName } from "../entries/entry-head.ts";
import type { IdRange } from "../entries/entry-id.ts";
import { EMPTY_FINGERPRINT, type RangeSummary } from "../fingerprints/fingerprint-index.ts";
import { limits } from "../limits.ts";
import { compareBytes, nameOfBytes } from "../rows/byte-order.ts";
import { placeOf } from "../snapshots/spans.ts";
import type { Differences } from "./differences.ts";
import type { RangePart, SyncMessage } from "./message.ts";
import type { OtherCopy } from "./other-copy.ts";

const PARTS_OF_RANGE = 64;
/** Shorter ranges are not divided: the hashes of their entries take about as much as the fingerprints would. */
const NAMED_ENTRIES_MAX = 64;
/** If the other side has named its entries, they are compared with up to this many. */
const COMPARED_ENTRIES_MAX = 256;
const PART_BYTES = 8;
const EMPTY = EMPTY_FINGERPRINT.subarray(0, SHORT_HASH_BYTES);

export interface Answer {
  /** How many entries have changed this copy. */
  readonly accepted: number;
  /** Empty if nothing is left to say. */
  readonly reply: SyncMessage;
  /** The other side has asked about everything, and both have the same. */
  readonly isEqual: boolean;
}

export class Reconciler {
  readonly #replica: Replica;
  readonly #prefixes: readonly string[];
  readonly #other: OtherCopy;
  readonly #scope: readonly IdRange[];
  readonly #differences: Differences | undefined;
  readonly #isSendOnly: boolean;

  /**
   * @param prefixes the keys that both copies may have
   * @param differences learns of every entry that only one side has
   * @param isSendOnly this copy has no room. It sends what the other side lacks, and neither asks for entries nor takes any
   */
  constructor(
    replica: Replica,
    prefixes: readonly string[],
    other: OtherCopy,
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

  /** What this copy has: the first message. */
  get opening(): readonly RangePart[] {
    if (!this.#isSendOnly) return this.#scope.map((range) => this.#fingerprintOf(range));
    // The other side would answer a question about everything with its news.
    return this.#scope.flatMap((range) => {
      const [first] = this.#replica.set.headsIn(range);
      return first === undefined ? [] : [this.#fingerprintOf({ from: first.id, before: range.before })];
    });
  }

  /**
   * @param isFirst the other side answers what this one has asked about everything
   * @throws AspenError `forbidden` for a range outside of the scope
   */
  answer({ entries, parts }: SyncMessage, isFirst = false): Answer {
    for (const { range } of parts) this.#assertInScope(range);
    if (this.#isSendOnly) return { accepted: 0, isEqual: false, reply: this.#compare(parts) };
    this.#replica.admitDue();
    const { set } = this.#replica;
    const { lastPosition } = set;
    const accepted = this.#other.accept(entries);
    // Own entries that were signed again follow those that came (DG4).
    this.#other.noteReceived(lastPosition, lastPosition + accepted);
    for (const bytes of entries) this.#differences?.noteReceived(this.#replica, bytes);
    const isOpening = this.isOpening(parts);
    if (isOpening || (isFirst && parts.length > 0)) {
      const { opening } = this;
      if (isOpening && parts.every(({ hashes }, index) => isSame(hashes, opening[index]?.hashes))) {
        this.#other.noteEqual(set.lastPosition);
        return { accepted, isEqual: true, reply: { entries: [], parts: [] } };
      }
      const hasNothing = parts.every(({ hashes }) => isSame(hashes, EMPTY));
      const news = hasNothing ? [] : this.#other.takeNews(this.#prefixes, lastPosition);
      // After some news of the other side, there may be more.
      const isTelling = news.length > 0 || (isOpening && accepted > 0);
      if (isTelling) return { accepted, isEqual: false, reply: { entries: news, parts: opening } };
    }
    return { accepted, isEqual: false, reply: this.#compare(parts) };
  }

  /** Whether these parts ask about everything. */
  isOpening(parts: readonly RangePart[]): boolean {
    return (
      parts.length === this.#scope.length &&
      parts.every(({ kind, range }, index) => {
        const scope = this.#scope[index];
        return kind === "fingerprint" && scope !== undefined && isWithin(scope, range);
      })
    );
  }

  #compare(parts: readonly RangePart[]): SyncMessage {
    const reply = new Reply();
    for (const [index, part] of parts.entries()) {
      if (reply.isFull) {
        for (const range of this.#coveringRanges(parts.slice(index))) reply.addPart(this.#fingerprintOf(range));
        break;
      }
      this.#answerPart(part, reply);
    }
    for (const key of reply.replacedKeys.values()) this.#replica.change(() => this.#replica.set.removeReplaced(key));
    return reply;
  }

  #answerPart({ kind, range, hashes }: RangePart, reply: Reply): void {
    if (kind === "fingerprint") {
      const { count, fingerprint } = this.#summaryOf(range);
      if (isSame(hashes, fingerprint.subarray(0, SHORT_HASH_BYTES))) return undefined;
      return isSame(hashes, EMPTY) ? this.#send(range, reply) : this.#describe(range, count, reply);
    }
    if (hashes.byteLength === 0) return this.#send(range, reply);
    const own = this.#fewHeadsIn(range);
    // Many have come since.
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

  /** Fingerprints of parts of the range, or the hashes of its entries if these are few. */
  #describe(range: IdRange, count: number, reply: Reply): void {
    if (count === 0 && this.#isSendOnly) return;
    const ranges = count <= NAMED_ENTRIES_MAX ? [range] : this.#divide(range, count);
    // A side that is told the names keeps silent about those that it holds back, so the other side has to name its own.
    if (ranges.length > 1 || this.#differences !== undefined || this.#isSendOnly) {
      for (const part of ranges) reply.addPart(this.#fingerprintOf(part));
      return;
    }
    const names = this.#namesOf(range, this.#replica.set.headsIn(range), () => true);
    reply.addPart({ kind: "hashes", range, hashes: latin1ToBytes([...names].join("")) });
  }

  /** With the leftovers that the other side may still have. */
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
    const [own, leftovers] = [this.#replica.set.fingerprints, this.#other.leftovers?.fingerprints];
    const larger = leftovers !== undefined && 2 * leftovers.summary(range).count > count ? leftovers : own;
    return larger.divide(range, PARTS_OF_RANGE);
  }

  #send(range: IdRange, reply: Reply): void {
    this.#other.leftovers?.keep(range, () => false);
    this.#sendAll(range, this.#replica.set.headsIn(range), () => true, reply);
  }

  /** Sends entries until the message is full. The rest of the range is compared again. */
  #sendAll(range: IdRange, heads: Iterable<FoundHead>, isSent: (found: FoundHead) => boolean, reply: Reply): void {
    for (const found of heads) {
      if (!isSent(found) || this.#differences?.noteLacked(found.head) === true) continue;
      if (reply.isFull) return reply.addRest(this.#fingerprintOf({ from: found.id, before: range.before }));
      const signed = this.#replica.set.read(found.head);
      const { key } = signed.entry;
      if (!this.#replica.set.snapshots.replaces(signed)) reply.addEntry(signed.bytes);
      else if (!this.#isSendOnly) reply.replacedKeys.set(placeOf(key)?.prefix, key);
    }
    return undefined;
  }

  #fingerprintOf(range: IdRange): RangePart {
    const { fingerprint } = this.#summaryOf(range);
    return { kind: "fingerprint", range, hashes: fingerprint.subarray(0, SHORT_HASH_BYTES) };
  }

  /** One range for all parts that lie in the same range of the scope. */
  #coveringRanges(parts: readonly RangePart[]): readonly IdRange[] {
    return this.#scope.flatMap((scope) => {
      const inside = parts.filter(({ range }) => isWithin(range, scope));
      const [first, last] = [inside[0]?.range, inside.at(-1)?.range];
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
  /** For each Yjs document, an entry that was left out because only an earlier release has kept it in this store. */
  readonly replacedKeys = new Map<string | undefined, string>();
  #byteLength = 0;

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

  /** What is asked for in the same range is part of the rest. */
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
