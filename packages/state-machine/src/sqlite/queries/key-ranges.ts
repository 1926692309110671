/** Finds the ranges of keys to which the WHERE clause of a query limits it. */
import { compareKeys, type SqlParameter } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";
import { clausesOf, tokensOf, type Token } from "./select-clauses.ts";

const EVERY_KEY: readonly KeyBounds[] = [{ lower: "", upper: undefined }];

export interface NamedRanges {
  readonly ranges: readonly KeyBounds[];
  /** Whether the query has no other bounds of `key`, which SQLite might prefer for its search of the index. */
  readonly areOnlyBounds: boolean;
}

/**
 * Returns the key ranges to which a query is limited. It recognises the terms that compare `key` with text by `=`, `<`,
 * `<=`, `>`, `>=`, BETWEEN or IN and are joined by AND. Other terms limit nothing, so the ranges may have more keys
 * than the query returns, never fewer.
 *
 * Returns `undefined` for anything but one plain SELECT from `kv`.
 */
export function namedRanges(sql: string, parameters: readonly SqlParameter[]): NamedRanges | undefined {
  const tokens = tokensOf(sql);
  const clauses = tokens === undefined ? undefined : clausesOf(tokens);
  if (tokens === undefined || clauses === undefined) return undefined;
  const marks = tokens.filter(({ text }) => text === "?");
  const bound = new Map(marks.map((mark, position) => [mark, parameters[position]]));
  const textOf = (token: Token): string | undefined => {
    const isLiteral = token.text.startsWith("'");
    const value = isLiteral ? sql.slice(token.start + 1, token.end - 1).replaceAll("''", "'") : bound.get(token);
    return typeof value === "string" && value.isWellFormed() ? value : undefined;
  };
  let ranges = EVERY_KEY;
  let lowerCount = 0;
  let upperCount = 0;
  let knownCount = 0;
  for (const term of termsOf(clauses["where"] ?? [])) {
    const shape = term.map((token) => (textOf(token) === undefined ? token.text : "$")).join(" ");
    const texts = term.flatMap((token) => textOf(token) ?? []);
    const limits = rangesOf(shape, texts);
    if (limits === undefined) continue;
    ranges = intersection(ranges, limits);
    knownCount += 1;
    if (!shape.startsWith("key <")) lowerCount += 1;
    if (!shape.startsWith("key >")) upperCount += 1;
  }
  // SQLite also takes bounds from HAVING, and through aliases.
  const conditions = [...(clauses["where"] ?? []), ...(clauses["having"] ?? [])];
  const keyNames = new Set(["key", ".key", ...aliasesIn(clauses["select"] ?? [])]);
  const useCount = conditions.filter(({ text }) => keyNames.has(text)).length;
  return { ranges, areOnlyBounds: useCount === knownCount && lowerCount <= 1 && upperCount <= 1 };
}

export function intersection(left: readonly KeyBounds[], right: readonly KeyBounds[]): readonly KeyBounds[] {
  return left.flatMap((one) =>
    right.flatMap((other) => {
      const lower = compareKeys(one.lower, other.lower) < 0 ? other.lower : one.lower;
      const [upper] = [one.upper, other.upper].filter((bound) => bound !== undefined).sort(compareKeys);
      return upper !== undefined && compareKeys(lower, upper) >= 0 ? [] : [{ lower, upper }];
    }),
  );
}

/** Returns the aliases that a SELECT list gives to the column `key`, with or without `AS`. */
function aliasesIn(select: readonly Token[]): readonly string[] {
  const words = select.map(({ text }) => text).filter((text) => text !== "as" && text !== ")");
  return words.filter((text, position) => text !== "," && /^\.?key$/.test(words[position - 1] ?? ""));
}

/** Splits at each AND that does not belong to parentheses, CASE or BETWEEN. */
function termsOf(where: readonly Token[]): readonly (readonly Token[])[] {
  // Give up on a clause with CASE. END is also a valid name, so it is not certain where the CASE ends.
  if (where.some(({ text }) => text === "case")) return [];
  const terms: Token[][] = [[]];
  let depth = 0;
  let openBetweens = 0;
  for (const token of where) {
    if (token.text === "(") depth += 1;
    if (token.text === ")") depth -= 1;
    const word = depth === 0 ? token.text : undefined;
    if (word === "and" && openBetweens === 0) terms.push([]);
    else {
      if (word === "between") openBetweens += 1;
      if (word === "and") openBetweens -= 1;
      terms.at(-1)?.push(token);
    }
  }
  return terms;
}

/**
 * Returns the key ranges that one condition allows, or `undefined` if its form is not recognised.
 * @param shape the condition's tokens, with `$` in place of each string in `texts`
 */
function rangesOf(shape: string, texts: readonly string[]): readonly KeyBounds[] | undefined {
  const [first = "", second = ""] = texts;
  if (/^key (?:= \$|= = \$|in \( \$(?: , \$)* \))$/.test(shape)) {
    return Array.from(new Set(texts), (key) => ({ lower: key, upper: after(key) }));
  }
  if (shape === "key > $") return [{ lower: after(first), upper: undefined }];
  if (shape === "key > = $") return [{ lower: first, upper: undefined }];
  if (shape === "key < $") return [{ lower: "", upper: first }];
  if (shape === "key < = $") return [{ lower: "", upper: after(first) }];
  if (shape === "key between $ and $") return [{ lower: first, upper: after(second) }];
  return undefined;
}

/** The smallest key above this one. */
function after(key: string): string {
  return `${key}\u0000`;
}
