/** Bugs to plant into the SQLite state machine. Only runs that keep their state in real files can find them. */
import type { Canary } from "@aspenjs/canary";

const SQLITE = "packages/state-machine/src/sqlite";

export const STORED_STATE_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "purged-ahead-of-the-flush",
    why: "the log is purged up to entries that are only in memory",
    file: `${SQLITE}/sqlite-state-machine.ts`,
    find: "const durable = live.storedThrough;",
    replace: "const durable = this.#committed.lastApplied;",
  },
  {
    name: "flush-claims-more-than-it-wrote",
    why: "a flush stores its position in the log, and not all keys that were changed up to there",
    file: `${SQLITE}/flushing/flusher.ts`,
    find: "isLast ? table.pieces()",
    replace: "isLast ? table.pieces().slice(1)",
  },
  {
    name: "read-misses-the-memory",
    why: "a read sees only what a flush has stored",
    file: `${SQLITE}/flushing/live-state.ts`,
    find: "    return this.#active;",
    replace: "    return this.#newMemtable(cached(new EntryTable(this.#database), new EntryCache(0)));",
  },
  {
    name: "cached-entry-outlives-a-flush",
    why: "a read returns an entry that the cache had before a flush has changed it in the file",
    file: `${SQLITE}/memtable/memtable.ts`,
    find: "this.#cache?.put(entry);",
    replace: "",
  },
  {
    name: "stored-keys-are-taken-for-new-ones",
    why: "a node that has started again does not look for keys in its state file",
    file: `${SQLITE}/flushing/live-state.ts`,
    find: "if (saved.revision === 0 && saved.lastApplied.index === 0) this.cache.beginWhole();",
    replace: "this.cache.beginWhole();",
  },
];
