/**
 * Converts between the keys of a namespace and those of the store, which have a prefix.
 *
 * AN1  Every key and every range bound sent to the store starts with the prefix. So no call reaches keys outside of the
 *      namespace, and a ticket for the prefix is sufficient.
 * AN2  Two kinds of store keys start with the prefix but are not in the namespace: the prefix itself, and the prefix
 *      followed by U+0000. A namespace cannot write them, and its ranges exclude them.
 * AN3  The length limit of keys includes the prefix. A range bound may have the full length of any bound; with the
 *      prefix added it is truncated, which selects the same keys because the bound is longer than any key.
 */
import { compareKeys, limits, type KeyChange, type KeyRange, type KeyValueEntry, type WatchFilter } from "@aspenjs/kv";
import { assertKeyRange, assertUserKey, SYSTEM_KEY_PREFIX, type FieldMap } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";

/** The lowest key that does not start with U+0000. */
const FIRST = "\u0001";
const LAST_CODE_POINT = "\u{10FFFF}";
const LAST_CODE_POINT_BYTES = 4;

export class NamespaceKeys {
  readonly prefix: string;
  /** The range of all keys of the namespace in the store. */
  readonly everything: KeyRange;
  /** Adds the prefix to the keys and ranges of a command, and checks these. The store checks the rest. */
  readonly commandToStore: FieldMap = { key: (key) => this.toStore(key), range: (range) => this.rangeToStore(range) };
  readonly resultFromStore: FieldMap = {
    key: (key) => this.fromStore(key),
    entry: (entry) => this.entryFromStore(entry),
  };
  readonly #prefixBytes: number;

  constructor(prefix: string) {
    this.prefix = prefix;
    this.#prefixBytes = utf8ByteLength(prefix);
    const roomBytes = limits.keyBytesMax - this.#prefixBytes;
    const behindAll = LAST_CODE_POINT.repeat(Math.floor(roomBytes / LAST_CODE_POINT_BYTES) + 1);
    this.everything = { kind: "range", start: prefix + FIRST, end: prefix + behindAll };
  }

  /** @throws AspenError `invalid_request`, `key_too_large` */
  toStore(key: string): string {
    assertUserKey(key);
    const size = this.#prefixBytes + utf8ByteLength(key);
    const max = limits.keyBytesMax;
    if (size <= max) return this.prefix + key;
    const message = `key of ${size} bytes, including ${this.#prefixBytes} of its namespace, exceeds ${max}`;
    throw new AspenError("key_too_large", message, { details: { size, max } });
  }

  /** @throws AspenError `invalid_request` */
  rangeToStore(range: KeyRange): KeyRange {
    assertKeyRange(range);
    if (range.kind === "range") {
      return {
        kind: "range",
        start: this.#boundToStore(atLeastFirst(range.start)),
        end: this.#boundToStore(range.end),
      };
    }
    if (range.prefix === "") return this.everything;
    const start = this.#boundToStore(range.prefix);
    if (range.prefix.startsWith(SYSTEM_KEY_PREFIX)) return { kind: "range", start, end: start };
    return { kind: "prefix", prefix: start };
  }

  /** @throws AspenError `invalid_request`, `key_too_large` */
  filterToStore(filter: WatchFilter): WatchFilter {
    return filter.kind === "key" ? { kind: "key", key: this.toStore(filter.key) } : this.rangeToStore(filter);
  }

  fromStore(key: string): string {
    assert(key.startsWith(this.prefix), "the store returns only keys of the namespace");
    return key.slice(this.prefix.length);
  }

  entryFromStore(entry: KeyValueEntry): KeyValueEntry {
    return { ...entry, key: this.fromStore(entry.key) };
  }

  changeFromStore(change: KeyChange): KeyChange {
    const before = change.previous === undefined ? {} : { previous: this.entryFromStore(change.previous) };
    return change.kind === "put"
      ? { kind: "put", entry: this.entryFromStore(change.entry), ...before }
      : { ...change, key: this.fromStore(change.key), ...before };
  }

  /** Returns those of the store's keys that are in the namespace, without the prefix. */
  ownKeys(keys: readonly string[]): readonly string[] {
    const own = keys.filter((key) => key.startsWith(this.prefix)).map((key) => this.fromStore(key));
    return own.filter((key) => key !== "" && !key.startsWith(SYSTEM_KEY_PREFIX));
  }

  #boundToStore(bound: string): string {
    const whole = this.prefix + bound;
    let excess = utf8ByteLength(whole) - limits.rangeBoundBytesMax;
    let end = whole.length;
    while (excess > 0) {
      const last = whole.codePointAt(end - 2) ?? 0;
      const unitCount = last > 0xffff ? 2 : 1;
      excess -= utf8ByteLength(whole.slice(end - unitCount, end));
      end -= unitCount;
    }
    return whole.slice(0, end);
  }
}

function atLeastFirst(start: string): string {
  return compareKeys(start, FIRST) < 0 ? FIRST : start;
}
