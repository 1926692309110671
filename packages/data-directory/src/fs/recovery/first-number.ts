/**
 * Chooses the first revision and log index of a restored or recovered cluster. They must be above all numbers that
 * clients of earlier clusters have seen, including lease and session ids, which are log indexes.
 *
 * Continuing from the backup's own revision would fail, because the old cluster went on after the backup, and two
 * restores of one backup know nothing of each other. So the number comes from the wall clock, at a million per second.
 * That is far more than a cluster uses, so every earlier cluster is below the number of the current moment.
 */
import { AspenError, type Random } from "@aspenjs/runtime";

const EPOCH_MS = Date.UTC(2025, 0, 1);
const NUMBERS_PER_MS = 1_000;
/**
 * The least distance to the old numbers if the clock cannot be trusted. It exceeds the writes between a backup and the
 * cluster's loss.
 */
const LEAP = 1_000_000_000;
/**
 * The largest number taken from the clock, reached in 2096. A later time counts as wrong, because it would use up the
 * numbers.
 */
const CLOCK_NUMBER_MAX = 2 ** 51;
/**
 * The largest allowed first number. Log indexes must stay below 2^52, where the numbers of hidden sessions begin, so
 * this leaves 2^50 for the cluster.
 */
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
  /**
   * Whether the number came from the clock. If not, it is a random one above the old state's, and may be below that of
   * an earlier restore.
   */
  readonly isFromClock: boolean;
}

/**
 * Returns the number at which the new cluster's revisions and log indexes begin.
 * @throws AspenError `unsupported` if the numbers are used up
 */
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
