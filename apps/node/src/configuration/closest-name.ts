import { closestMatch } from "leven";

const WORDS = /[a-z]+|\d+/g;

/**
 * Finds the name that was probably meant. The names are in lower case with hyphens. A match differs by one or two letters,
 * or has only words that start a word of the input: `heartbeat-ms` matches `heartbeat_interval_ms`.
 */
export function closestName(input: string, names: readonly string[]): string | undefined {
  const inputWords = wordsOf(input);
  const spelling = inputWords.join("-");
  const closest = closestMatch(spelling, names, { maxDistance: Math.min(2, Math.floor(spelling.length / 3)) });
  return closest ?? names.find((name) => isContained(name.split("-"), inputWords));
}

/**
 * Whether each word of a name begins a word of the input. A name of one word never matches, because it would match too
 * often.
 */
function isContained(words: readonly string[], inputWords: readonly string[]): boolean {
  return words.length > 1 && words.every((word) => inputWords.some((inputWord) => inputWord.startsWith(word)));
}

function wordsOf(name: string): readonly string[] {
  const separated = name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "-").toLowerCase();
  return separated.match(WORDS) ?? [];
}
