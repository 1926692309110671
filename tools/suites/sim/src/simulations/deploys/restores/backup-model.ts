import { limits, type KeyValueEntry, type KeyValueStateMachine } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { Deployment } from "../deployment.ts";
import {
  clientEntries,
  deletionsOf,
  digestOf,
  emptyState,
  isRestoredAs,
  pathOf,
  putsOf,
  type CommittedState,
} from "./committed-states.ts";
import { ModelCluster, type ModelBackup } from "./model-cluster.ts";
import { revisionsOfName, seriesOfName } from "./virtual-destination.ts";
import type { Unpacked } from "./virtual-restore.ts";

/** The revisions that the nodes keep in their histories. There are so few that an outage can open a gap. */
export const HISTORY_REVISIONS = 100;
/** A backup may begin this much early, because its upload follows the start of its period by a write to the log. */
const EARLY_MS_MAX = 3_000;
const REPLACED_KEY = `${SYSTEM_KEY_PREFIX}replaced`;

/** Knows what each cluster has committed and uploaded. It reads neither the ledger nor the records of the nodes. */
export class BackupModel {
  readonly everyMs: number;
  readonly keep: number;
  /** Whether backups must be a period apart. A jump of the clocks, or a second cluster, may bring one forward. */
  isRegular = true;
  /** The cluster that was founded or restored last. */
  latest = new ModelCluster(emptyState());
  /** The revision of the state that the last restore has brought back. */
  restoredRevision = 0;
  /** The clusters of other environments, which have other secrets. */
  readonly strangers = new Set<ModelCluster>();
  readonly #founded = this.latest;
  /** The clusters that came after the first one, by their ids. */
  readonly #later = new Map<string, ModelCluster>();
  /** The states of all clusters, with the oldest first. */
  readonly #states: CommittedState[] = [this.latest.state];
  /** The backups that are at the destination. */
  readonly #backups = new Map<string, ModelBackup>();
  /** For each file of changes or of documents, whether a restore of a backup needs it. */
  readonly #isNeededBy = new Map<string, (backup: ModelBackup) => boolean>();
  readonly #deployment: Deployment;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
    this.everyMs = deployment.random.pick([8_000, 12_000, 20_000]);
    this.keep = deployment.random.pick([1, 2, 2, 3]);
  }

  clusterOf(clusterId: string): ModelCluster {
    return this.#later.get(clusterId) ?? this.#founded;
  }

  addStranger(clusterId: string): ModelCluster {
    const cluster = new ModelCluster(emptyState());
    this.strangers.add(cluster);
    this.#later.set(clusterId, cluster);
    return cluster;
  }

  /** Notes that the cluster with this id goes on from copies of its volumes. */
  noteCopied(clusterId: string, copy: ModelCluster): void {
    this.#later.set(clusterId, (this.latest = copy));
  }

  /** Notes that an operator chooses a replaced cluster, which then replaces the latest one. */
  noteChosen(cluster: ModelCluster): void {
    this.latest.isReplaced = cluster.isResuming = true;
    this.latest = cluster;
    this.isRegular = false;
  }

  /** Call it after each entry that a node applies. @param held returns all entries of that node's table */
  noteApplied(cluster: ModelCluster, machine: KeyValueStateMachine, held: () => readonly KeyValueEntry[]): void {
    const { revision } = machine;
    if (revision <= cluster.revision) return;
    cluster.revision = revision;
    const isMarked = machine.get(REPLACED_KEY)?.modRevision === revision;
    if (isMarked && cluster.isResuming) {
      cluster.isResuming = cluster.isReplaced = false;
      cluster.replacedRevision = undefined;
    } else if (isMarked) {
      this.#deployment.expect("false-alarm", cluster.isReplaced, "a cluster that no restore has replaced says so");
      this.#deployment.count("replacements committed");
      cluster.replacedRevision ??= revision;
    }
    const entries = clientEntries(held());
    const digest = digestOf(entries);
    if (digest === cluster.state.digest) return;
    const leaseIds = entries.flatMap(({ leaseId }) => leaseId ?? []);
    const leases = new Map(leaseIds.map((leaseId) => [leaseId, machine.savedLease?.(leaseId)]));
    const atMs = this.#deployment.world.time.nowUs / 1_000;
    const state = (cluster.state = { previous: cluster.state, revision, atMs, entries, leases, digest });
    this.#states.push(state);
    if (cluster.replacedRevision === undefined) return;
    // Leases and times to live still end in a cluster that is read-only.
    const lasting = deletionsOf(state).filter(({ leaseId, expiry }) => leaseId === undefined && expiry === undefined);
    const [written] = [...putsOf(state), ...lasting];
    const problem = `${written?.key} is changed at revision ${revision}, after the replacement at ${cluster.replacedRevision}`;
    this.#deployment.expect("write-after-replacement", written === undefined, problem);
  }

  noteStored(backup: ModelBackup): void {
    this.#backups.set(backup.name, backup);
    if (backup.state !== "intact") return;
    const { cluster } = backup;
    const last = cluster.hasOwnBackup ? cluster.history[0] : undefined;
    const gapMs = backup.beganMs - (last?.beganMs ?? -Infinity);
    // A full backup also follows when the history has dropped changes that were not stored.
    const mayBridgeGap = backup.revision - (last?.revision ?? 0) >= HISTORY_REVISIONS / 2;
    const isDue = !this.isRegular || mayBridgeGap || gapMs > this.everyMs - EARLY_MS_MAX;
    this.#deployment.expect("backup-period", isDue, `${backup.name} began ${gapMs} ms after the backup before`);
    this.#deployment.count("backups");
    cluster.history.unshift(backup);
    cluster.promise(backup.progress);
  }

  /** Notes that a cluster begins to write a file of changes or of documents. */
  noteFollowing(cluster: ModelCluster, name: string): void {
    const earlier = new Set(this.#backups.values());
    const to = revisionsOfName(name)?.to;
    this.#isNeededBy.set(name, (backup) => {
      if (backup.cluster !== cluster || seriesOfName(backup.name) !== seriesOfName(name)) return false;
      return to === undefined ? earlier.has(backup) : to > backup.revision;
    });
    this.#deployment.count(to === undefined ? "files of documents" : "files of changes");
  }

  noteRemoved(remover: ModelCluster, name: string): void {
    const deployment = this.#deployment;
    const isNeededBy = this.#isNeededBy.get(name);
    if (isNeededBy !== undefined) {
      const kept = [...this.#backups.values()].find((backup) => backup.state === "intact" && isNeededBy(backup));
      deployment.expect("changes-kept", kept === undefined, `${name} is removed, although ${kept?.name} needs it`);
      deployment.count("old changes removed");
    }
    const backup = this.#backups.get(name);
    this.#backups.delete(name);
    if (backup?.state !== "intact") return;
    const isNeeded = [remover, this.latest].some(
      ({ origin, history }) => backup === origin || history.slice(0, this.keep).includes(backup),
    );
    deployment.expect("backups-kept", !isNeeded, `${name} is removed, although it is still needed`);
    deployment.expect("backups-kept", remover.history.includes(backup), `another cluster removes ${name}`);
    deployment.count("old backups removed");
  }

  /** Checks what a restore has made from the backup with this name, and begins the cluster that has it. */
  noteRestored(
    clusterId: string,
    backupName: string,
    unpacked: Pick<Unpacked, "entries" | "logTimeMs" | "leases" | "missing" | "isWhole">,
  ): void {
    const deployment = this.#deployment;
    const { latest } = this;
    const origin = this.#backups.get(backupName);
    const newest = latest.history.find(({ state }) => state === "intact");
    deployment.expect("restored-data", origin === newest, `${backupName} is restored, and not ${newest?.name}`);
    const state = this.#stateOf(clientEntries(unpacked.entries), unpacked.logTimeMs);
    if (origin === undefined || state === undefined) return;
    this.#checkLeases(state, unpacked);
    const [missing] = unpacked.missing;
    deployment.expect("restored-data", missing === undefined, `the large value of ${missing} is not restored`);
    deployment.count("restores");
    if (state.revision > origin.revision) deployment.count("restores with changes");
    const keys = new Set(state.entries.map(({ key }) => key));
    const writes = [
      ...latest.writes.filter(({ key }) => keys.has(key)),
      ...latest.documentWrites.slice(0, latest.promised.documentWriteCount),
    ];
    latest.isReplaced = true;
    this.restoredRevision = state.revision;
    const history = latest.history.slice(latest.history.indexOf(origin));
    this.latest = new ModelCluster(state, { origin, history, writes });
    this.latest.continuesOrigin = unpacked.isWhole;
    this.#later.set(clusterId, this.latest);
  }

  /** Finds the committed state that has these entries, and includes all that was promised. */
  #stateOf(entries: readonly KeyValueEntry[], logTimeMs: number): CommittedState | undefined {
    const { state: promised } = this.latest.promised;
    const equal = this.#states.filter((state) => isRestoredAs(state, entries, logTimeMs));
    const found = equal.find((state) => pathOf(state).includes(promised));
    this.#deployment.expect("restored-prefix", equal.length > 0, "the restored keys are no state that was committed");
    const reached = `revision ${equal.at(-1)?.revision} of ${equal.at(-1)?.atMs} ms`;
    const problem = `the restore ends at ${reached}, and lacks revision ${promised.revision} of ${promised.atMs} ms`;
    this.#deployment.expect("restored-loss", found !== undefined, problem);
    return found;
  }

  #checkLeases(state: CommittedState, { entries, leases: restored }: Pick<Unpacked, "entries" | "leases">): void {
    for (const leaseId of new Set(entries.flatMap((entry) => entry.leaseId ?? []))) {
      const committed = state.leases.get(leaseId);
      const lease = restored.find((each) => each.leaseId === leaseId);
      // A lease that had ended when its key was stored comes back with the shortest time to live.
      const hasEnded = this.#states.some(
        ({ previous, leases }) => previous?.leases.has(leaseId) && !leases.has(leaseId),
      );
      const isRight =
        (lease?.ttlMs === committed?.ttlMs && lease?.isOwnedByKey === committed?.isOwnedByKey) ||
        (hasEnded && lease?.ttlMs === limits.leaseTtlMsMin);
      const problem = `the lease ${JSON.stringify(committed)} is restored as ${JSON.stringify(lease)}`;
      this.#deployment.expect("restored-leases", isRight, problem);
      this.#deployment.count("leases restored");
    }
  }
}
