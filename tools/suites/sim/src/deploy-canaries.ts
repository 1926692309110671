/** Bugs to plant into the features of a node. The simulation of deploys must find them. */
import type { Canary } from "@aspenjs/canary";

const CLUSTER = "packages/cluster/src";

export const DEPLOY_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "leases-have-no-leader",
    why: "a leader ends no key whose time to live has passed",
    file: `${CLUSTER}/features/leases/leases-feature.ts`,
    find: "(term) => leases.beginTerm(term)",
    replace: "() => {}",
  },
  {
    name: "voter-lacks-large-values",
    why: "a copy votes before it has the large values, which are lost when all are replaced",
    file: `${CLUSTER}/membership/changes/member-content.ts`,
    find: "await largeValues?.fetchAll({ voters, signal, isOnline, onLeft });",
    replace: "",
  },
  {
    name: "document-content-is-garbage",
    why: "the garbage collection removes the large values of documents",
    file: `${CLUSTER}/content/documents/sync/document-values.ts`,
    find: "for (const reference of document.references())",
    replace: "for (const reference of [])",
  },
  {
    name: "document-entry-on-one-member",
    why: "an acknowledged entry is lost with the disk of the member that took it",
    file: `${CLUSTER}/content/documents/sync/member-replicas.ts`,
    find: "if (others.length === 0) return;",
    replace: "return;",
  },
  {
    name: "wrong-state-is-kept",
    why: "a member keeps a state that differs from that of the majority",
    file: `${CLUSTER}/features/comparison/state-comparison.ts`,
    find: "return this.#replace(verdict.sources, index);",
    replace: "return;",
  },
  {
    name: "full-member-is-ignored",
    why: "the leader takes data for which another member has no room",
    file: `${CLUSTER}/core/space/space-guard.ts`,
    find: "this.#refusalOf(cost, cost) === undefined",
    replace: "this.#refusalOf(cost, undefined) === undefined",
  },
  {
    name: "founders-are-guessed",
    why: "each copy that finds itself at a shared name founds a cluster",
    file: `${CLUSTER}/membership/formation/formation-plan.ts`,
    find: "isCountUnknown(reports) && nodes.length + 1 < voters",
    replace: "false",
  },
  {
    name: "clone-is-taken-for-this-node",
    why: "clones of one directory run side by side",
    file: "packages/tls/src/transport-error.ts",
    find: "details: { isOwnAddress }",
    replace: "details: { isOwnAddress: true }",
  },
  {
    name: "voters-leave-with-their-votes",
    why: "scaling down takes the majority away",
    file: `${CLUSTER}/membership/departure/departure.ts`,
    find: "if (isOutside) return;",
    replace: "return;",
  },
  {
    name: "needed-voter-is-let-go",
    why: "a drain of most voters ends the majority",
    file: `${CLUSTER}/membership/formation/voter-plan.ts`,
    find: "2 * serving.length > voters.length",
    replace: "true",
  },
  {
    name: "foundings-look-alike",
    why: "two clusters with one secret do not notice each other",
    file: `${CLUSTER}/membership/bootstrap/founding-id.ts`,
    find: "this.#random.bytes(ID_BYTES)",
    replace: "new Uint8Array(ID_BYTES)",
  },
  {
    name: "joining-copy-counts-as-removed",
    why: "a copy that gets the registry before the membership is told that it was removed",
    file: `${CLUSTER}/membership/registry/registry-keeper.ts`,
    find: "&& isJoining()",
    replace: "&& false",
  },
  {
    name: "damaged-snapshot-is-sent-again",
    why: "a new copy never gets a whole snapshot",
    file: "packages/raft/src/node/snapshots/snapshot-sender.ts",
    find: "this.#isInDoubt = true;",
    replace: ";",
  },
  {
    name: "backup-lacks-document-content",
    why: "a backup leaves out the large values of documents",
    file: `${CLUSTER}/content/backup/backup-source.ts`,
    find: "if (blob !== undefined) all.set(hash, blob);",
    replace: "",
  },
  {
    name: "next-secret-is-not-sent",
    why: "the cluster retires its secret although only the leader has the next one",
    file: `${CLUSTER}/features/rotation/secrets-feature.ts`,
    find: "node.peers.sendSecrets(member, secrets)",
    replace: "Promise.resolve(true)",
  },
  {
    name: "downtime-does-not-count",
    why: "keys outlive their time while the cluster is off",
    file: `${CLUSTER}/features/time/time-keeper.ts`,
    find: "logClock.advance(gapMs);",
    replace: "",
  },
  {
    name: "fastest-clock-decides",
    why: "one clock that has jumped ends keys early",
    file: `${CLUSTER}/features/time/clock-offsets.ts`,
    find: "gapMs: ofMajority(known)",
    replace: "gapMs: Math.max(...known)",
  },
];

/** Bugs that show only if the instances have no list of members. */
export const DISCOVERY_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "search-does-not-settle",
    why: "copies found a cluster with the first few that they find, and the rest found another one",
    file: `${CLUSTER}/membership/formation/member-search.ts`,
    find: ">= timing.searchSettleMs",
    replace: ">= 0",
  },
  {
    name: "silent-member-is-not-awaited",
    why: "new copies found a cluster although they have heard of members that do not answer yet",
    file: `${CLUSTER}/membership/formation/timing.ts`,
    find: "searchTimeoutMs: 10_000",
    replace: "searchTimeoutMs: 0",
  },
];

const BACKUPS = `${CLUSTER}/content/backup/automatic`;
const CHANGES = `${CLUSTER}/content/backup/changes`;
const REPLACEMENT = `${CLUSTER}/content/backup/replacement`;
const REPLAY = "packages/data-directory/src/backups/changes";

/** Bugs in automatic backups and restores. */
export const RESTORE_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "marker-never-changes",
    why: "empty instances restore a cluster that still runs",
    file: `${BACKUPS}/heartbeat-writer.ts`,
    find: "last?.state === state && isFresh",
    replace: "last?.state === state",
  },
  {
    name: "claims-are-ignored",
    why: "two groups of empty instances both restore",
    file: `${BACKUPS}/restore-plan.ts`,
    find: "heartbeatsAround(all, series)",
    replace: 'heartbeatsAround(all, series).filter(({ state }) => state !== "restoring")',
  },
  {
    name: "oldest-backup-is-restored",
    why: "a restore loses writes that a newer backup has",
    file: `${BACKUPS}/restore-plan.ts`,
    find: "history.find(",
    replace: "history.findLast(",
  },
  {
    name: "any-secret-restores",
    why: "another environment, or a retired secret, restores the service's backups",
    file: `${BACKUPS}/restorer.ts`,
    find: "secrets: keyring.names",
    replace:
      "secrets: { ...keyring.names, retired: all.flatMap(({ secrets }) => secrets.map((file) => file.secretName)) }",
  },
  {
    name: "upload-is-not-verified",
    why: "damaged uploads push the good backups out",
    file: `${BACKUPS}/backup-maker.ts`,
    find: "await findDamage(destination, backup.name, signal)",
    replace: "undefined",
  },
  {
    name: "first-learned-id-stays",
    why: "an empty instance that has met a lost cluster refuses the restored one",
    file: `${BACKUPS}/restorer.ts`,
    find: "founding === FOUNDING_LEARNED || hasLapsed",
    replace: "false",
  },
  {
    name: "transaction-is-torn",
    why: "a file of changes lacks the deletions of a revision that also sets keys",
    file: `${CHANGES}/change-tail.ts`,
    find: "{ revision, puts, deletedKeys, touches }",
    replace: "{ revision, puts, deletedKeys: puts.length > 0 ? [] : deletedKeys, touches }",
  },
  {
    name: "stop-stores-nothing",
    why: "a clean stop loses the changes since the last file",
    file: `${CHANGES}/change-shipper.ts`,
    find: "tail.pending.length === 0 || tail.storedRevision >= revision",
    replace: "true",
  },
  {
    name: "leaderless-node-stores-nothing",
    why: "the last changes of a cluster without a majority are lost with its disks",
    file: `${CHANGES}/change-schedule.ts`,
    find: "clock.nowMs() - ledMs >= timing.leaderlessMs",
    replace: "false",
  },
  {
    name: "needed-changes-are-pruned",
    why: "the older backups that are kept lose their changes",
    file: `${CHANGES}/prune-changes.ts`,
    find: "kept.at(-1)?.number",
    replace: "kept.at(0)?.number",
  },
  {
    name: "fork-is-not-noticed",
    why: "a restore chooses one of two copies of a volume by itself",
    file: `${REPLAY}/fork-check.ts`,
    find: "other.to.hash !== hash",
    replace: "false",
  },
  {
    name: "replacement-binds-one-leader",
    why: "a replaced cluster accepts writes again after it has committed the mark",
    file: `${REPLACEMENT}/replacement.ts`,
    find: 'this.#ownMark?.kind === "replaced" || this.#seenSeriesId !== undefined',
    replace: "this.#seenSeriesId !== undefined",
  },
  {
    name: "writes-precede-the-first-look",
    why: "a replaced cluster that returns accepts writes until it has read the destination",
    file: `${REPLACEMENT}/first-poll.ts`,
    find: "const POLL_MS_MAX = 2_000;",
    replace: "const POLL_MS_MAX = 0;",
  },
];
