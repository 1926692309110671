/**
 * The time, revision and position that an `append` step encodes at the end of its key. Keys are stored, so the format
 * never changes.
 */
import type { Revision } from "../entries/key-value-entry.ts";

export interface Stamp {
  /** The log time at which the key is due. */
  readonly dueMs: number;
  readonly revision: Revision;
  /** The number of keys that the command has appended before this one. */
  readonly position: number;
}

const RADIX = 36;
const TIME_LENGTH = 9;
const REVISION_LENGTH = 11;
const POSITION_LENGTH = 2;
export const STAMP_LENGTH = TIME_LENGTH + REVISION_LENGTH + POSITION_LENGTH;
/** A character that sorts after every stamp, because stamps consist of digits and lower-case letters. */
export const BEHIND_STAMPS = "{";
const DIGITS = "0123456789abcdefghijklmnopqrstuvwxyz";
const ZERO = 0x30;
const NINE = 0x39;
const LETTER_A = 0x61;
const LETTER_Z = 0x7a;

/**
 * Caches the last formatted time and revision, because the keys that one command appends mostly differ only in
 * position.
 */
let last = { dueMs: -1, revision: -1, text: "" };

export function formatStamp({ dueMs, revision, position }: Stamp): string {
  if (dueMs !== last.dueMs || revision !== last.revision) {
    last = { dueMs, revision, text: digits(Math.ceil(dueMs), TIME_LENGTH) + digits(revision, REVISION_LENGTH) };
  }
  return last.text + DIGITS.charAt(Math.floor(position / RADIX)) + DIGITS.charAt(position % RADIX);
}

/** Parses the stamp at the end of a key. Returns `undefined` if the key does not end with one. */
export function stampOf(key: string): Stamp | undefined {
  const start = key.length - STAMP_LENGTH;
  const dueMs = numberAt(key, start, TIME_LENGTH);
  const revision = numberAt(key, start + TIME_LENGTH, REVISION_LENGTH);
  const position = numberAt(key, key.length - POSITION_LENGTH, POSITION_LENGTH);
  return Number.isNaN(dueMs + revision + position) ? undefined : { dueMs, revision, position };
}

/** Parses `length` base-36 digits at `start`. Returns `NaN` if any character is not such a digit. */
function numberAt(text: string, start: number, length: number): number {
  let number = 0;
  for (let at = start; at < start + length; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit >= ZERO && unit <= NINE) number = number * RADIX + (unit - ZERO);
    else if (unit >= LETTER_A && unit <= LETTER_Z) number = number * RADIX + (unit - LETTER_A + 10);
    else return Number.NaN;
  }
  return number;
}

function digits(number: number, length: number): string {
  return number.toString(RADIX).padStart(length, "0");
}
