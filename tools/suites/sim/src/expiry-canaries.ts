/** Bugs to plant into the end of keys with a time to live. */
import type { Canary } from "@aspenjs/canary";

const FEATURES = "packages/cluster/src/features";
const RULES = "packages/kv-rules/src";

export const EXPIRY_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "follower-trusts-applied-time",
    why: "a follower reads a key that has fallen due since its last entry",
    file: `${FEATURES}/expiry/leader-time.ts`,
    find: "return appliedLogTimeMs > boundMs ? Infinity : boundMs;",
    replace: "return appliedLogTimeMs;",
  },
  {
    name: "count-includes-due-keys",
    why: "a count does not wait for log time, and includes keys that are due",
    file: `${FEATURES}/keys/read-handlers.ts`,
    find: "dueKeys.mayBeIn(query.range, page.count)",
    replace: "false",
  },
  {
    name: "later-page-takes-a-later-time",
    why: "the pages of a scan skip keys by different log times",
    file: `${FEATURES}/keys/read-handlers.ts`,
    find: "logTimeMs: isPinned ? logTimeMs : undefined",
    replace: "logTimeMs: undefined",
  },
  {
    name: "stale-read-goes-back-in-time",
    why: "a client sees a key again at a node that has the same revision, but an earlier log time",
    file: "packages/client/src/sending/minimum-revision.ts",
    find: "const atStartMs = isStale ? this.#logTimeMs : 0;",
    replace: "const atStartMs = 0;",
  },
  {
    name: "touch-revives-a-key",
    why: "a key that has expired gets its time to live again",
    file: `${RULES}/commands/key-changes.ts`,
    find: "const previous = this.keys.get(key);\n    if (previous?.expiry?.ttlMs !== ttlMs",
    replace: "const previous = this.#context.table.get(key);\n    if (previous?.expiry?.ttlMs !== ttlMs",
  },
  {
    name: "write-hides-an-expiry",
    why: "a watch does not hear that a key had expired before it was written again",
    file: `${RULES}/commands/write-interpreter.ts`,
    find: "if (changes.overwritten.length === 0) {",
    replace: "if (true) {",
  },
  {
    name: "deletion-ignores-a-renewal",
    why: "a key ends early if it is written again while the entry that deletes it is under way",
    file: `${RULES}/expiry/expire-keys.ts`,
    find: "deadlineOf(stored) <= expiredByMs",
    replace: "deadlineOf(stored) < Infinity",
  },
  {
    name: "one-clock-measures-the-outage",
    why: "keys end early after an election in which one wall clock is ahead",
    file: `${FEATURES}/time/clock-offsets.ts`,
    find: "return { gapMs: ofMajority(known), gapMsMax: ofMajority(hoped) };",
    replace: "return { gapMs: Math.max(...known), gapMsMax: ofMajority(hoped) };",
  },
  {
    name: "restorer-trusts-its-clock",
    why: "keys end early if the instance that restores has a wall clock that is ahead",
    file: `${FEATURES}/time/time-keeper.ts`,
    find: "if (instanceCount === 1) return readings;",
    replace: "return readings;",
  },
  {
    name: "restore-drops-touches",
    why: "a restored key has the deadline from before its last touch",
    file: "packages/data-directory/src/backups/changes/replay.ts",
    find: "for (const { key, deadlineMs } of touches) this.#touched.set(key, deadlineMs);",
    replace: "",
  },
];
