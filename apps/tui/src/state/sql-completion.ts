/** Completes the names and keywords of SQL queries. */
import { insertText, type TextField } from "./text-field.ts";

const WORDS = [
  ...["kv", "key", "value", "value_text", "version", "create_revision", "mod_revision", "lease_id", "large_value"],
  ...["leases", "ttl_ms", "deadline_ms", "remaining_ms", "key_count"],
  ...[
    "SELECT",
    "FROM",
    "WHERE",
    "GROUP BY",
    "ORDER BY",
    "HAVING",
    "LIMIT",
    "LIKE",
    "DISTINCT",
    "DESC",
    "AND",
    "OR",
    "NOT",
  ],
  ...["count(*)", "max(", "min(", "sum(", "length(", "json_extract(value_text, '$.", "json_valid(value_text)"],
  ...["EXPLAIN QUERY PLAN", "WITH", "VALUES", "AS", "JOIN", "BETWEEN", "NULL"],
];

export interface Completion {
  readonly field: TextField;
  /** The words that could complete what the user has typed. */
  readonly candidates: readonly string[];
}

export function completeSql(field: TextField): Completion {
  const before = Array.from(field.text).slice(0, field.cursor).join("");
  const started = /[\w*]+$/.exec(before)?.[0] ?? "";
  const candidates = WORDS.filter((word) => word.toLowerCase().startsWith(started.toLowerCase()));
  const [first] = candidates;
  if (first === undefined || started === "") return { field, candidates: started === "" ? WORDS.slice(0, 12) : [] };
  const common = candidates.reduce((shared, word) => commonStart(shared, word), first);
  const rest = common.slice(started.length);
  return { field: insertText(field, candidates.length === 1 && /\w$/.test(common) ? `${rest} ` : rest), candidates };
}

function commonStart(left: string, right: string): string {
  let length = 0;
  while (length < left.length && left[length]?.toLowerCase() === right[length]?.toLowerCase()) length += 1;
  return left.slice(0, length);
}
