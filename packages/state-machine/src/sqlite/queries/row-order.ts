/**
 * Finds the queries whose result does not depend on the order in which SQLite visits the keys.
 *
 * The views return keys in their order. To read more than the key, SQLite then looks up each row by itself, which takes
 * 20 times as long as reading the table from start to end. A query that only aggregates, or that sorts by other
 * columns, can have the faster plan.
 *
 * This reads the common forms of one SELECT from `kv`. Any other statement keeps the order of keys. It is only an
 * optimisation: `SqlStatementGate`, which decides what may run, does not rely on it.
 */
import { clausesOf, tokensOf, type Clauses, type Token } from "./select-clauses.ts";

const COLUMNS_BESIDE_KEY = new Set([
  "value",
  "value_text",
  "version",
  "create_revision",
  "mod_revision",
  "lease_id",
  "large_value",
  "deadline_ms",
  "remaining_ms",
]);
/**
 * The aggregates whose result does not depend on the order of rows. `FILTER (…)` is listed because it looks like a
 * call.
 */
const UNORDERED_AGGREGATES = new Set(["count", "sum", "total", "avg", "min", "max", "filter"]);
const CONNECTIVES = new Set(["asc", "desc", "nulls", "first", "last", "and", "not"]);
/** Functions whose result depends on one row only, and keywords that look like calls when a parenthesis follows. */
const SCALARS = new Set([
  "length",
  "lower",
  "upper",
  "substr",
  "coalesce",
  "ifnull",
  "json_extract",
  "cast",
  "in",
  "and",
]);

export interface UnorderedQuery {
  /** The statement to run. If it has an ORDER BY, the key is added as the last term, so that ties stay in key order. */
  readonly sql: string;
  readonly isOfKeysAlone: boolean;
}

/**
 * Returns the query in a form that may read the rows in any order, or `undefined` if its result may depend on that
 * order.
 */
export function unorderedQuery(sql: string): UnorderedQuery | undefined {
  const tokens = tokensOf(sql);
  const clauses = tokens === undefined ? undefined : clausesOf(tokens);
  if (tokens === undefined || clauses === undefined) return undefined;
  const isOfKeysAlone = !tokens.some(({ text }) => COLUMNS_BESIDE_KEY.has(text.replace(/^\./, "")));
  if (isSummary(clauses)) return { sql, isOfKeysAlone };
  const end = isSortedByOthers(tokens, clauses) ? clauses["order"]?.at(-1)?.end : undefined;
  return end === undefined ? undefined : { sql: `${sql.slice(0, end)}, kv.key${sql.slice(end)}`, isOfKeysAlone };
}

/**
 * Whether the query only aggregates: every row of its result stands for a group of keys, and shows nothing that differs
 * within the group.
 */
function isSummary({ select = [], group = [], having = [], order = [] }: Clauses): boolean {
  const groups = listOf(group.slice(1)).map((term) => term.join(" "));
  const aliases: string[] = [];
  const isEachSummary = listOf(select).every((item, position) => {
    const { term, alias } = itemOf(item);
    if (alias !== undefined) aliases.push(alias);
    const names = [term.join(" "), alias, String(position + 1)];
    return names.some((name) => name !== undefined && groups.includes(name)) || summarizes(term, groups);
  });
  if (!isEachSummary || aliases.some((alias) => alias === "key" || COLUMNS_BESIDE_KEY.has(alias))) return false;
  const known = [...groups, ...aliases];
  return [having, order.slice(1)].every((clause) => summarizes(textsOf(clause), known));
}

/**
 * Splits an item of a SELECT list into its expression and its alias. An alias follows `AS` or a closing parenthesis.
 */
function itemOf(item: readonly string[]): { readonly term: readonly string[]; readonly alias: string | undefined } {
  const [before = "", last = ""] = item.slice(-2);
  const hasAlias = item.length > 1 && /^[a-z_]/.test(last) && ["as", ")"].includes(before);
  if (!hasAlias) return { term: item, alias: undefined };
  return { term: item.slice(0, before === "as" ? -2 : -1), alias: last };
}

/** Whether every name in the expression is one of the `known` ones, or is inside an aggregate. */
function summarizes(term: readonly string[], known: readonly string[]): boolean {
  for (let position = 0; position < term.length; position += 1) {
    const text = term[position] ?? "";
    const isCall = term[position + 1] === "(";
    if (text === "*" && position === 0) return false;
    if (isCall && UNORDERED_AGGREGATES.has(text)) {
      const end = endOfCall(term, position + 1);
      // With several arguments, min and max are not aggregates.
      if (listOf(term.slice(position + 2, end).map((part) => ({ text: part }))).length > 1) return false;
      position = end;
    } else if (/^\.?[a-z_]/.test(text) && !isCall && !known.includes(text) && !CONNECTIVES.has(text)) return false;
  }
  return true;
}

function endOfCall(term: readonly string[], start: number): number {
  let depth = 0;
  for (let position = start; position < term.length; position += 1) {
    if (term[position] === "(") depth += 1;
    if (term[position] === ")") depth -= 1;
    if (depth === 0) return position;
  }
  return term.length;
}

/**
 * Whether the query sorts only by columns other than the key. To be safe, it is false for a number in ORDER BY, which
 * may stand for the key, and for an unknown function, which may be an aggregate that shows the order of rows.
 */
function isSortedByOthers(tokens: readonly Token[], { group, order = [] }: Clauses): boolean {
  const isCall = ({ text }: Token, position: number): boolean =>
    /^[a-z_]/.test(text) && tokens[position + 1]?.text === "(";
  if (group !== undefined || order.length < 2) return false;
  if (tokens.some((token, position) => isCall(token, position) && !SCALARS.has(token.text))) return false;
  return order
    .slice(1)
    .every(
      ({ text }) => [COLUMNS_BESIDE_KEY, CONNECTIVES, SCALARS].some((known) => known.has(text)) || /^[(),]$/.test(text),
    );
}

/** Splits tokens at the commas that are outside of parentheses, and returns the texts of each item. */
function listOf(tokens: readonly Pick<Token, "text">[]): readonly (readonly string[])[] {
  const items: string[][] = [[]];
  let depth = 0;
  for (const { text } of tokens) {
    if (text === "(") depth += 1;
    if (text === ")") depth -= 1;
    if (text === "," && depth === 0) items.push([]);
    else items.at(-1)?.push(text);
  }
  return items;
}

function textsOf(tokens: readonly Token[]): readonly string[] {
  return tokens.map(({ text }) => text);
}
