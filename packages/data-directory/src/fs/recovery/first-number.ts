/**
 * Where the revisions and log indexes of a new cluster begin. Leases and sessions are numbered by the log.
 *
 * Two restores of one backup know nothing of each other, so only the clock can order them. It counts a million numbers a
 * second, far more than a cluster uses, so every earlier cluster is below the number of the current moment.
 */
import { AspenError, type Random } from "@aspenjs/api";

const EPOCH_MS = Date.UTC(2025, 0, 1);
const NUMBERS_PER_MS = 1_000;
/** More writes than a cluster makes between a backup and the moment at which it is lost. */
const LEAP = 1_000_000_000;
/** The clock gets here in 2096. A later time is taken for a wrong one, which would use up the numbers. */
const CLOCK_NUMBER_MAX = 2 ** 51;
/** Log indexes must stay below 2^52, where hidden session numbers begin. This leaves 2^50 for the cluster. */
const FIRST_NUMBER_MAX = 2 ** 52 - 2 ** 50;
/** Clocks of two machines may differ by this much without being wrong. */
const CLOCK_SKEW_MS_MAX = 10_000;

export interface NumberSource {
  /** The highest revision or log index of the old state. */
  readonly highest: number;
  /** When the old cluster had that state, by its own clock, if that is known. */
  readonly wallMs: number | undefined;
}

export interface FirstNumber {
  readonly number: number;
  /** If not, the number is above the source, and a random one of 2^40: it may be below that of an earlier restore. */
  readonly isFromClock: boolean;
}

/** @throws AspenError `unsupported`: the numbers are used up */
export function firstNumber(source: NumberSource, nowMs: number, random: Pick<Random, "below">): FirstNumber {
  const { highest, wallMs = 0 } = source;
  const counted = Math.floor(nowMs - EPOCH_MS) * NUMBERS_PER_MS;
  const clock = counted <= CLOCK_NUMBER_MAX ? counted : 0;
  const isPlausible = clock > Math.max(highest, LEAP) && nowMs >= wallMs - CLOCK_SKEW_MS_MAX;
  if (isPlausible) return { number: clock, isFromClock: true };
  const number = Math.max(highest, clock) + LEAP + random.below(2 ** 20) * 2 ** 20 + random.below(2 ** 20);
  if (number <= FIRST_NUMBER_MAX) return { number, isFromClock: false };
  const remedy = 'move the keys to a new cluster with "aspen kv export" and "aspen kv import"';
  throw new AspenError("unsupported", `a new cluster cannot continue above revision ${highest}; ${remedy}`);
}
