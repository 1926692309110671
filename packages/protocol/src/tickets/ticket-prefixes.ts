/** The rules for the key prefixes of a new ticket. Tickets that were issued before keep their meaning. */
import { invalid } from "@aspenjs/kv/internal";

/** A combining mark counts as a letter, because many scripts end their words with one. */
const LETTER_OR_DIGIT = /[\p{L}\p{M}\p{N}]/u;

/**
 * Checks the option `keyPrefixes`, and returns the list for the ticket. That list is empty if the option is left out,
 * which is the only way to ask for all keys.
 * @throws AspenError `invalid_request`
 */
export function ticketPrefixesOf(keyPrefixes: readonly string[] | undefined): readonly string[] {
  if (keyPrefixes === undefined) return [];
  const remedy = "name at least one prefix, or leave out keyPrefixes to issue a ticket for all keys";
  if (keyPrefixes.length === 0) throw invalid(`the list of key prefixes is empty; ${remedy}`);
  for (const prefix of keyPrefixes) {
    if (prefix === "") throw invalid(`an empty prefix matches every key; ${remedy}`);
    assertEndsInSeparator(prefix);
  }
  return [...keyPrefixes];
}

/**
 * Rejects a prefix that ends in a letter or digit, because `users/1` also covers the keys of `users/17`.
 * @throws AspenError `invalid_request`
 */
export function assertEndsInSeparator(prefix: string): void {
  // The last character is tested alone, because a pattern that ends in `$` misses letters above U+FFFF in Node.js 26.
  if (!LETTER_OR_DIGIT.test(Array.from(prefix).at(-1) ?? "")) return;
  const [given, longer, closed] = ["", "7", "/"].map((end) => JSON.stringify(prefix + end));
  throw invalid(`the prefix ${given} would also cover ${longer}; end it with a separator, as in ${closed}`);
}
