/** Bugs to plant into the end of keys with a time to live. */
import type { Canary } from "@aspenjs/canary";

const FEATURES = "packages/cluster/src/features";

export const EXPIRY_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "follower-trusts-applied-time",
    why: "a follower reads a key that has fallen due since its last entry",
    file: `${FEATURES}/expiry/leader-time.ts`,
    find: "return appliedLogTimeMs > boundMs ? Infinity : boundMs;",
    replace: "return appliedLogTimeMs;",
  },
  {
    name: "batch-meets-overdue-keys",
    why: "a write that arrives with others sees an overdue key",
    file: `${FEATURES}/keys/accept-batch.ts`,
    find: "if (!overdue.admits(command)) return false;",
    replace: "",
  },
  {
    name: "write-admitted-before-time-is-set",
    why: "a new leader lets a write see the keys that have expired while there was no leader",
    file: `${FEATURES}/expiry/overdue-keys.ts`,
    find: "if (!gate.isServing()) return false;",
    replace: "",
  },
  {
    name: "count-includes-overdue-keys",
    why: "a count includes keys that have expired",
    file: `${FEATURES}/keys/read-handlers.ts`,
    find: "isCount && overdue.mayHaveOverdue(consistency) ? undefined : machine.scan(query)",
    replace: "machine.scan(query)",
  },
  {
    name: "keep-alive-revives-a-key",
    why: "a key that has expired gets its time to live again",
    file: `${FEATURES}/keys/write-handlers.ts`,
    find: "await overdue.prepareRenewal(leaseId);",
    replace: "",
  },
  {
    name: "expiry-ignores-a-renewal",
    why: "a key ends early if it is renewed while the entry that ends it is under way",
    file: "packages/kv-rules/src/leases/all-leases.ts",
    find: "return (this.status(leaseId)?.deadlineMs ?? Infinity) <= logTimeMs;",
    replace: "return this.status(leaseId) !== undefined;",
  },
  {
    name: "one-clock-measures-the-outage",
    why: "keys end early after an election in which one wall clock is ahead",
    file: `${FEATURES}/time/clock-offsets.ts`,
    find: "return { gapMs: ofMajority(known), gapMsMax: ofMajority(hoped) };",
    replace: "return { gapMs: Math.max(...known), gapMsMax: ofMajority(hoped) };",
  },
];
