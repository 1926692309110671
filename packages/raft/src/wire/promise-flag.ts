import type { Message } from "../core/message.ts";

/**
 * The flag by which a leader asks for a lease promise on the wire: it is added to the number of the read round.
 * Only the answer to such a request may have the extra field with the promise.
 */
const PROMISE_WANTED = 2 ** 50;

/** A higher round would be read as one with the flag. */
export const ROUND_MAX = PROMISE_WANTED - 1;

/**
 * The highest value that the field `round` of an encoded message may have: `ROUND_MAX` plus the flag `PROMISE_WANTED`.
 * The decoder refuses higher values, because they would decode to a round above `ROUND_MAX`.
 */
export const ROUND_CELL_MAX = PROMISE_WANTED + ROUND_MAX;

/** Returns the number that stands for the round on the wire, with the flag if the message asks for a promise. */
export function roundCell({ round, isPromiseWanted }: Extract<Message, { readonly round: number }>): number {
  return isPromiseWanted === true ? PROMISE_WANTED + round : round;
}

/** Takes the flag `PROMISE_WANTED` out of a round that was read from the wire. */
export function withFlag<Read extends Extract<Message, { readonly round: number }>>(message: Read): Read {
  const { round } = message;
  return round < PROMISE_WANTED ? message : { ...message, round: round - PROMISE_WANTED, isPromiseWanted: true };
}
