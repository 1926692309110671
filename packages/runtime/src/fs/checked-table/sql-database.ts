/** The part of a better-sqlite3 connection that a checked table uses. This package does not load SQLite. */
export interface SqlDatabase {
  /** The path of the file. */
  readonly name: string;
  readonly inTransaction: boolean;
  exec(sql: string): unknown;
  prepare(sql: string): SqlStatement;
  transaction(run: (work: () => unknown) => unknown): (work: () => unknown) => unknown;
}

export interface SqlStatement {
  get(...parameters: unknown[]): unknown;
  all(...parameters: unknown[]): unknown[];
  run(...parameters: unknown[]): { readonly changes: number };
}
