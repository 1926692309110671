import type { KeyRange } from "@aspenjs/kv";

/** The keys that a call reads or changes. */
export interface KeySet {
  readonly keys: readonly string[];
  readonly ranges?: readonly KeyRange[] | undefined;
  /** Further keys that the call locks with the access `add`, whatever its access to `keys` and `ranges` is. */
  readonly addedTo?: readonly string[] | undefined;
}

/**
 * Returns an artificial key, so that calls can be ordered on something that is not a key, such as a lease. The
 * artificial key begins with an unpaired surrogate, so it equals no real key and lies in no real range.
 */
export function standInKey(name: string): string {
  return `\udfff${name}`;
}

/**
 * Returns the key set of a range. A range of exactly one key, as for `has`, becomes that key, which is faster to look
 * up.
 */
export function keySetOfRange(range: KeyRange): KeySet {
  const isOneKey = range.kind === "range" && range.end === `${range.start}\u0000`;
  return isOneKey ? { keys: [range.start] } : { keys: [], ranges: [range] };
}

/** The keys from `start` up to but without `end`, in a form in which `<` gives the order of their UTF-8 bytes. */
export interface Span {
  readonly start: string;
  readonly end: string;
}

export function spanOf(target: string | KeyRange): Span {
  if (typeof target === "string") {
    const start = sortable(target);
    return { start, end: `${start}\u0000` };
  }
  if (target.kind === "range") return { start: sortable(target.start), end: sortable(target.end) };
  const start = sortable(target.prefix);
  // The end is above every key with the prefix. In the sortable form, U+FFFF stands for the second half of a surrogate
  // pair, and no character begins with that.
  return { start, end: `${start}\uffff` };
}

const HIGH_UNIT = /[\ud800-\uffff]/;
const HIGH_UNITS = new RegExp(HIGH_UNIT, "g");

/** Shifts surrogates above all other code units, because UTF-8 sorts the characters that they encode last. */
function sortable(key: string): string {
  return HIGH_UNIT.test(key) ? key.replaceAll(HIGH_UNITS, shifted) : key;
}

function shifted(unit: string): string {
  const code = unit.charCodeAt(0);
  return String.fromCharCode(code < 0xe000 ? code + 0x2000 : code - 0x800);
}
