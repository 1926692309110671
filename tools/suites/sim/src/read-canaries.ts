const CORE = "packages/raft/src/core";
const SHELL = "packages/raft/src/node";

/** Planted bugs by which a read returns older data than its consistency allows. */
export const READ_CANARIES = [
  {
    name: "read-before-first-commit",
    why: "a new leader answers reads before it knows the commit index",
    file: `${CORE}/reads/leader-reads.ts`,
    find: "  if (raft.committed < leader.termStart) return;\n",
    replace: "",
  },
  {
    name: "read-without-round",
    why: "a deposed leader answers reads",
    file: `${CORE}/reads/leader-reads.ts`,
    find: 'if (mode === "lease" && isReadable && holdsLease(raft, leader)) {',
    replace: "if (isReadable) {",
  },
  {
    name: "any-asker-confirms",
    why: "a deposed leader answers the read of a follower with which it is no quorum",
    file: `${CORE}/reads/leader-reads.ts`,
    find: " && isQuorumWith(raft.membership, raft.nodeId, [asker]);",
    replace: ";",
  },
  {
    name: "asker-reads-only-what-it-has",
    why: "a leader answers a follower's read with the last entry that this follower has confirmed",
    file: `${CORE}/reads/leader-reads.ts`,
    find: "leader.termStart) answerRead(raft, origin, raft.committed);",
    replace:
      "leader.termStart) answerRead(raft, origin, Math.min(raft.committed, leader.progress.get(origin.from).matchIndex));",
  },
  {
    name: "witness-ignored",
    why: "a client accepts the read of a deposed leader, although a witness knows a later term",
    file: "packages/client/src/reads/witnessed-reads.ts",
    find: "if (!isConfirmed) throw",
    replace: "if (!isConfirmed && term === undefined) throw",
  },
  {
    name: "read-not-awaited",
    why: "a read does not wait until its index is applied",
    file: `${SHELL}/pending/read-table.ts`,
    find: "const due = this.#ready.filter((ready) => ready.readIndex <= applied);",
    replace: "const due = this.#ready.filter((ready) => ready.readIndex >= 0);",
  },
  {
    name: "stale-read-below-the-floor",
    why: "a client accepts a stale read from a node that is behind what the client has seen",
    file: "packages/client/src/sending/minimum-revision.ts",
    find: "const atStart = isStale ? this.#revision : 0;",
    replace: "const atStart = 0;",
  },
];
