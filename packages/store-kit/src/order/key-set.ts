import type { KeyRange } from "@aspenjs/kv";

/** The keys that a call reads or changes. */
export interface KeySet {
  readonly keys: readonly string[];
  readonly ranges?: readonly KeyRange[] | undefined;
  /** Further keys, on which the call has the access `add`, whatever its access to the others is. */
  readonly addedTo?: readonly string[] | undefined;
}

/**
 * Returns a key under which something that is no key, such as a lease, takes part in the order. No real key or range meets
 * it, because it begins with an unpaired surrogate.
 */
export function standInKey(name: string): string {
  return `\udfff${name}`;
}

/** A range that holds exactly one key, as for `has`, counts as that key, because keys are faster to look up. */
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
  // In the sortable form, U+FFFF stands for the second half of a surrogate pair, with which no character begins.
  return { start, end: `${start}\uffff` };
}

const HIGH_UNIT = /[\ud800-\uffff]/;
const HIGH_UNITS = new RegExp(HIGH_UNIT, "g");

/** Moves surrogates behind all other code units, where UTF-8 has the characters that they encode. */
function sortable(key: string): string {
  return HIGH_UNIT.test(key) ? key.replaceAll(HIGH_UNITS, shifted) : key;
}

function shifted(unit: string): string {
  const code = unit.charCodeAt(0);
  return String.fromCharCode(code < 0xe000 ? code + 0x2000 : code - 0x800);
}
