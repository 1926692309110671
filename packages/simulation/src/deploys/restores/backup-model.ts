import type { Deployment } from "../deployment.ts";

export interface Write {
  readonly place: "store" | "document";
  readonly key: string;
  readonly value: string;
}

export interface ModelBackup {
  readonly name: string;
  readonly beganMs: number;
  /** What the cluster had acknowledged when the upload began. */
  readonly writes: readonly Write[];
  /** A backup that was damaged on its way must fail its verification. One that decays later has passed it. */
  state: "intact" | "damagedOnUpload" | "decayed";
}

export interface ModelCluster {
  /** The backup from which the cluster must have been restored. */
  readonly origin: ModelBackup | undefined;
  /** The writes that the cluster must have. */
  readonly writes: Write[];
  /** Its backups and those of its ancestors, with the newest first. Removed ones stay in the list. */
  readonly history: ModelBackup[];
}

/** A backup may begin this much early, because its upload follows the start of its period by a write to the log. */
const EARLY_MS_MAX = 3_000;

/** Knows what each cluster has acknowledged and uploaded. It reads neither the ledger nor the records of the nodes. */
export class BackupModel {
  readonly everyMs: number;
  readonly keep: number;
  /** Whether backups must be a period apart. A jump of the clocks, or a second cluster, may bring one forward. */
  isRegular = true;
  /** Clusters that serve side by side, so that neither may remove the newest backups of the other. */
  rivals: readonly ModelCluster[] = [];
  /** The cluster that was founded or restored last. */
  latest: ModelCluster = { origin: undefined, writes: [], history: [] };
  /** The clusters of other environments, which have other secrets. */
  readonly strangers = new Set<ModelCluster>();
  readonly #founded = this.latest;
  /** The clusters that came after the first one, by their ids. */
  readonly #later = new Map<string, ModelCluster>();
  readonly #deployment: Deployment;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
    this.everyMs = deployment.random.pick([8_000, 12_000]);
    this.keep = deployment.random.pick([1, 2, 2, 3]);
  }

  clusterOf(clusterId: string): ModelCluster {
    return this.#later.get(clusterId) ?? this.#founded;
  }

  addStranger(clusterId: string): ModelCluster {
    const cluster = { origin: undefined, writes: [], history: [] };
    this.strangers.add(cluster);
    this.#later.set(clusterId, cluster);
    return cluster;
  }

  noteStored({ history, origin }: ModelCluster, backup: ModelBackup): void {
    if (backup.state !== "intact") return;
    const [last] = history;
    const gapMs = last === undefined || last === origin ? Infinity : backup.beganMs - last.beganMs;
    const isDue = !this.isRegular || gapMs > this.everyMs - EARLY_MS_MAX;
    this.#deployment.expect("backup-period", isDue, `${backup.name} began ${gapMs} ms after the backup before`);
    this.#deployment.count("backups");
    history.unshift(backup);
  }

  noteRemoved(remover: ModelCluster, name: string): void {
    const all = [this.#founded, ...this.#later.values()].flatMap(({ history }) => history);
    const backup = all.find((each) => each.name === name);
    if (backup?.state !== "intact") return;
    const isNeeded = [remover, ...this.rivals].some(
      ({ origin, history }) => backup === origin || history.slice(0, this.keep).includes(backup),
    );
    this.#deployment.expect("backups-kept", !isNeeded, `${name} is removed, although it is still needed`);
    this.#deployment.expect("backups-kept", remover.history.includes(backup), `another cluster removes ${name}`);
    this.#deployment.count("old backups removed");
  }

  noteRestored(clusterId: string): void {
    const { history } = this.latest;
    const at = history.findIndex(({ state }) => state === "intact");
    const origin = history[at];
    this.#deployment.expect("restored-data", origin !== undefined, "a damaged backup is restored");
    this.#deployment.count("restores");
    this.latest = { origin, writes: [...(origin?.writes ?? [])], history: history.slice(at) };
    this.#later.set(clusterId, this.latest);
  }
}
