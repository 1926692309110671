/**
 * Splits the common forms of one SELECT from `kv` into clauses. The check of which statements may run
 * (`SqlStatementGate`) does not rely on this parser.
 */

/**
 * A query with one of these words is not analysed. With OR, SQLite may evaluate a condition of the query before the
 * condition of the view. Window functions show the order of rows.
 */
const EXCLUDED_WORDS = new Set(["select", "values", "or", "over", "window"]);
const CLAUSES = ["from", "where", "group", "having", "order", "limit"];
const TOKEN =
  /\s+|--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)|(?<token>'(?:[^']|'')*'|[a-z_][\w$]*|[\d.][\w.]*|[-+*/%(),;<>=!|&~?])|[\s\S]/giy;

export interface Token {
  /** The token's text, in lower case. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

export type Clauses = Readonly<Record<string, readonly Token[]>>;

/** Splits SQL into tokens. Returns `undefined` if it has syntax that this simple lexer lacks, such as a quoted name. */
export function tokensOf(sql: string): readonly Token[] | undefined {
  const tokens: Token[] = [];
  for (const match of sql.matchAll(TOKEN)) {
    const text = match.groups?.["token"]?.toLowerCase();
    if (text !== undefined) tokens.push({ text, start: match.index, end: match.index + match[0].length });
    else if (!/^(?:\s|--|\/\*)/.test(match[0])) return undefined;
  }
  while (tokens.at(-1)?.text === ";") tokens.pop();
  const isExplained = tokens[0]?.text === "explain";
  return isExplained ? tokens.slice(3) : tokens;
}

/**
 * Groups the tokens of `SELECT … FROM kv …` by the keyword that begins each clause. Returns `undefined` for other
 * forms.
 */
export function clausesOf(tokens: readonly Token[]): Clauses | undefined {
  if (tokens[0]?.text !== "select") return undefined;
  const clauses: Record<string, Token[]> = { select: [] };
  let current = clauses["select"];
  let depth = 0;
  for (const token of tokens.slice(1)) {
    const { text } = token;
    if (EXCLUDED_WORDS.has(text) || (text === "distinct" && depth === 0)) return undefined;
    if (text === "(") depth += 1;
    if (text === ")") depth -= 1;
    if (depth === 0 && CLAUSES.includes(text)) clauses[text] = current = [];
    else current?.push(token);
  }
  const [table, ...others] = clauses["from"] ?? [];
  return table?.text === "kv" && others.length === 0 ? clauses : undefined;
}
