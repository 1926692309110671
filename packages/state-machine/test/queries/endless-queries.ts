const NUMBERS = "WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t)";

export const ENDLESS = `${NUMBERS} SELECT count(*) FROM t`;

/**
 * This deadline is long, so that a query reaches the memory limit first. That needs only about a second of CPU time,
 * but a query process has a low priority, and may wait most of a minute for it on a busy machine.
 */
export const LARGE_QUERY_DEADLINE_MS = 150_000;

/** Each needs more memory than a query may use, in another part of SQLite or of the driver. */
export const LARGE_QUERIES: readonly (readonly [name: string, sql: string])[] = [
  ["random bytes", "SELECT hex(randomblob(400000000))"],
  ["a sort", `${NUMBERS} SELECT randomblob(1000) AS r FROM t ORDER BY r`],
  ["a concatenation", `SELECT group_concat(hex(randomblob(100000))) FROM (${NUMBERS} SELECT n FROM t)`],
  [
    "a recursion without duplicates",
    "WITH RECURSIVE t(n, r) AS (SELECT 1, '' UNION SELECT n + 1, hex(randomblob(2000)) FROM t) SELECT count(*) FROM t",
  ],
  ["a JSON array", `${NUMBERS} SELECT json_group_array(hex(randomblob(1000))) FROM t`],
  ["a window", `${NUMBERS} SELECT max(r) OVER (PARTITION BY r) FROM (SELECT n, randomblob(100000) AS r FROM t)`],
  ["a blob", "SELECT hex(zeroblob(490000000)) || 'x'"],
  ["a replacement", "SELECT replace(hex(zeroblob(30000)), '0', hex(zeroblob(8000)))"],
  ["a format", "SELECT printf('%0900000000d', 1)"],
];
