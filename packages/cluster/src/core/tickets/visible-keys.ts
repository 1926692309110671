/**
 * Narrows a range of keys to the part that a client may see: from the first visible key in the range to the last. Each
 * bound of the result is a bound of a visible prefix, or a bound of the range that lies within one, so it reveals no
 * other key. A range that reaches several prefixes stays one range, with the keys between them.
 */
import { compareKeys, limits, type KeyRange } from "@aspenjs/kv";
import { prefixEnd, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";

/**
 * The keys from `start` (included) to `end` (excluded). Without `end`, the interval reaches to the last possible key.
 */
interface Interval {
  readonly start: string;
  readonly end: string | undefined;
}

const CODE_POINT_MAX = 0x10_ffff;
const FIRST_USER_KEY = "\u0001";
/** Greater than every possible key. */
const AFTER_ALL = String.fromCodePoint(CODE_POINT_MAX).repeat(limits.keyBytesMax / 4 + 1);

/** The keys that a client may see. System keys are never among them. */
export class VisibleKeys {
  /** The visible prefixes in key order. None of them begins with another one. */
  readonly #prefixes: readonly string[];

  /** @param keyPrefixes the visible prefixes; an empty list means all keys but system keys */
  constructor(keyPrefixes: readonly string[]) {
    const sorted = (keyPrefixes.length === 0 ? [""] : keyPrefixes).toSorted(compareKeys);
    const apart: string[] = [];
    for (const prefix of sorted) {
      const before = apart.at(-1);
      if (before === undefined || !prefix.startsWith(before)) apart.push(prefix);
    }
    this.#prefixes = apart;
  }

  has(key: string): boolean {
    return !key.startsWith(SYSTEM_KEY_PREFIX) && this.#prefixes.some((prefix) => key.startsWith(prefix));
  }

  /**
   * Narrows a range to its visible part.
   * @returns the range itself if all of it is visible; `undefined` if nothing is
   */
  narrow(range: KeyRange): KeyRange | undefined {
    const whole = intervalOf(range);
    const parts = this.#prefixes.flatMap((prefix) => intersection(whole, intervalOfPrefix(prefix)));
    const [first] = parts;
    const last = parts.at(-1);
    if (first === undefined || last === undefined) return undefined;
    const start = first.start.startsWith(SYSTEM_KEY_PREFIX) ? FIRST_USER_KEY : first.start;
    const { end } = last;
    if (!isBefore(start, end)) return undefined;
    if (start === whole.start && end === whole.end) return range;
    if (end === prefixEnd(start) && this.#prefixes.includes(start)) return { kind: "prefix", prefix: start };
    return { kind: "range", start, end: end ?? AFTER_ALL };
  }
}

function intervalOf(range: KeyRange): Interval {
  return range.kind === "prefix" ? intervalOfPrefix(range.prefix) : range;
}

function intervalOfPrefix(prefix: string): Interval {
  return { start: prefix, end: prefixEnd(prefix) };
}

function intersection(left: Interval, right: Interval): readonly Interval[] {
  const start = compareKeys(left.start, right.start) < 0 ? right.start : left.start;
  const end = left.end === undefined || isBefore(right.end ?? left.end, left.end) ? right.end : left.end;
  return isBefore(start, end) ? [{ start, end }] : [];
}

function isBefore(start: string, end: string | undefined): boolean {
  return end === undefined || compareKeys(start, end) < 0;
}
