/** Bugs in what a node stores of its state, on real files. */
import type { Canary } from "@aspenjs/canary";

const SQLITE = "packages/state-machine/src/sqlite";

export const STORED_STATE_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "purged-ahead-of-the-flush",
    why: "the log is purged up to entries that are only in memory",
    file: `${SQLITE}/sqlite-state-machine.ts`,
    find: "const durable = database.storedThrough;",
    replace: "const durable = this.#committed.lastApplied;",
  },
  {
    name: "flush-claims-more-than-it-wrote",
    why: "a flush stores its position in the log, and not all keys that were changed up to there",
    file: `${SQLITE}/database/state-database.ts`,
    find: "entries: table.pieces()",
    replace: "entries: table.pieces().slice(1)",
  },
  {
    name: "saved-changes-are-forgotten",
    why: "a node that starts after a crash has no entries that were saved and not merged",
    file: `${SQLITE}/saved-changes/load-state.ts`,
    find: "      for (const piece of rows) changes.adopt(piece);\n    }",
    replace: "    }",
  },
  {
    name: "only-the-first-change-is-saved",
    why: "a flush leaves out keys that an earlier one has saved, although they have changed since",
    file: `${SQLITE}/flushing/changed-rows.ts`,
    find: "if (memory.flushAt(position) === this.#nextFlush) return;",
    replace: "if (memory.flushAt(position) !== 0) return;",
  },
  {
    name: "older-changes-are-not-saved-again",
    why: "shorter files of changes replace the others, and lack the changes that only those had",
    file: `${SQLITE}/flushing/changed-rows.ts`,
    find: "again: pieces.slice(from, again.next)",
    replace: "again: []",
  },
  {
    name: "a-file-of-all-changes-has-the-newest-alone",
    why: "the file that one flush puts in the place of all others lacks the changes that only those had",
    file: `${SQLITE}/flushing/changed-rows.ts`,
    find: "for (const group of this.positionGroups()) for (const position of group) this.#noteUnsaved(position);",
    replace: "",
  },
  {
    name: "read-misses-the-memory",
    why: "a read sees only what a flush has stored",
    file: `${SQLITE}/database/state-database.ts`,
    find: "return this.#recent.get(key);",
    replace: "return this.#stored.get(key);",
  },
  {
    name: "cached-entry-outlives-a-flush",
    why: "a read returns an entry that the cache had before a flush has changed it in the file",
    file: `${SQLITE}/flushing/memtable.ts`,
    find: "if (entry !== undefined && !next.has(key)) this.#cache?.put(entry, rowId);",
    replace: "",
  },
  {
    name: "stored-keys-are-taken-for-new-ones",
    why: "a node that has started again does not look for keys in its state file",
    file: `${SQLITE}/database/state-database.ts`,
    find: "if (revision === 0) this.#cache.beginWhole();",
    replace: "this.#cache.beginWhole();",
  },
];
