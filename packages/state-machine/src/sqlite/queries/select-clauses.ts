/** Splits the common forms of one SELECT from `kv` into clauses. The statement gate does not rely on it. */

/** With OR, SQLite may evaluate a term of the query before that of the view. Windows show the order of rows. */
const EXCLUDED_WORDS = new Set(["select", "values", "or", "over", "window"]);
const CLAUSES = ["from", "where", "group", "having", "order", "limit"];
const TOKEN =
  /\s+|--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)|(?<token>'(?:[^']|'')*'|[a-z_][\w$]*|[\d.][\w.]*|[-+*/%(),;<>=!|&~?])|[\s\S]/giy;

export interface Token {
  /** In lower case. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

export type Clauses = Readonly<Record<string, readonly Token[]>>;

/** `undefined` when the text has anything else, such as a quoted name. */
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

/** The parts of `SELECT … FROM kv …`, by their first words and without these. */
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
