import type { IdentityStore } from "@aspenjs/cluster";
import type { BackupParts } from "@aspenjs/cluster/internal";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { ClusterSecret } from "@aspenjs/protocol";
import { assert, sleep } from "@aspenjs/runtime/internal";
import { ignoreAspenErrors, type SimulatedProcess } from "@aspenjs/simulation/internal";
import { Copy, type Running } from "../copy.ts";
import type { Deployment } from "../deployment.ts";
import type { BackupModel } from "./backup-model.ts";
import { pathOf, putsOf, type CommittedState } from "./committed-states.ts";
import type { ModelBackup, ModelCluster } from "./model-cluster.ts";
import { WRITE_KINDS, type WriteKindName } from "./restore-load.ts";
import type { DestinationFault, VirtualDestination } from "./virtual-destination.ts";
import { lacksContent, openIdentity, RestorableStorage, unpack } from "./virtual-restore.ts";

/** The moments in the life of an instance for which a step can wait. */
export type Moment = "agreed" | "uploading" | "unpacking" | "unpacked" | "decided" | "committed" | "learned";

/** What an instance needs from its run. */
export interface InstanceRun extends Deployment {
  /** The secret with which the service's backups may be restored. */
  readonly secret: ClusterSecret;
  readonly destination: VirtualDestination;
  readonly model: BackupModel;
  readonly instances: Instance[];
  readonly damagesUploads: boolean;
  /** The period of full backups for the processes that start now. */
  readonly everyMs: number;
  /** Whether the instances make no writes by themselves. */
  readonly isIdle: boolean;
  readonly nowMs: number;
  checkRestore(restorer: Instance): void;
}

/** What an instance needs from its group. */
interface InstanceGroup {
  readonly instances: readonly Instance[];
  readonly secret: ClusterSecret;
  readonly restore: "latest" | "none" | undefined;
  readonly fault: DestinationFault | undefined;
  steadySinceMs: number | undefined;
  start(instances: readonly Instance[]): void;
}

const THINK_MS_MAX = 6_000;
const KINDS = Object.keys(WRITE_KINDS) as WriteKindName[];
/** The time on each side of a commit, in which the node is stopped and only its claim holds other restorers back. */
const COMMIT_MS_MAX = 1_500;

/** An instance that has the option `backups`, and writes while it is ready. */
export class Instance extends Copy {
  readonly group: InstanceGroup;
  /** The moments that the instance has passed. A step may clear them. */
  readonly moments = new Set<Moment>();
  /** What is wrong with the way from this instance alone to the destination. */
  fault: DestinationFault | undefined;
  /** Starts a further program whenever the instance becomes ready. */
  onReady: ((running: Running) => void) | undefined;
  readonly #run: InstanceRun;
  /** The identity in the latest process, which may not be on the disk yet. */
  #identityStore: IdentityStore | undefined;
  #earlierWarnings: readonly string[] = [];
  #writeCount = 0;

  constructor(run: InstanceRun, group: InstanceGroup, host: number) {
    // The lowest node id restores, and should not always be that of the oldest instance.
    const machine = run.world.addNode(1_000 * run.random.between(1, 9) + run.instances.length);
    super(run.world, machine, host, {
      onWaiting: (_copy, reason) => run.world.trace.note("life", machine.name, `waits: ${reason}`),
      onReady: (running) => {
        void this.#work(running, THINK_MS_MAX, Infinity);
        this.onReady?.(running);
      },
    });
    this.group = group;
    this.#run = run;
    machine.storage = new RestorableStorage(machine.nodeId, machine.peerId, group.secret);
    machine.partsOf = (process) => ({
      identityStore: (this.#identityStore = openIdentity(machine.storage, process, (change) => this.#pass(change))),
      backups: this.#backupsOf(process),
      // Only then does a cluster keep the registry of nodes, by whose absence a leader knows that it was just restored.
      software: { release: "simulated", dataVersion: 1 },
    });
  }

  get hasData(): boolean {
    return (this.machine.membership?.nodes.length ?? 0) > 0 || this.stateDisk.contents.state.lastApplied.index > 0;
  }

  get cluster(): ModelCluster {
    return this.#run.model.clusterOf(this.machine.storage.identity.clusterId);
  }

  /** Whether the instance has said that its restore has left out changes. It restarts after a restore that it makes. */
  get hasWarnedOfLoss(): boolean {
    return [...this.#earlierWarnings, ...this.warnings].some((text) => text.includes("cannot be restored"));
  }

  /** The newest state that this node can store without the others: it has applied it, and has its large values. */
  get storableState(): CommittedState {
    const { cluster, machine } = this;
    const { revision } = this.stateDisk.contents.state;
    let storable = cluster.promised.state;
    for (const state of pathOf(cluster.state).toReversed()) {
      if (state.revision <= storable.revision) continue;
      if (state.revision > revision || putsOf(state).some((entry) => lacksContent(machine.storage, entry))) break;
      storable = state;
    }
    return storable;
  }

  noteApplied(machine: KeyValueStateMachine): void {
    const { model } = this.#run;
    const cluster = model.clusterOf(this.#identityStore?.identity.clusterId ?? "");
    model.noteApplied(cluster, machine, () => this.stateDisk.contents.table.heldEntries());
  }

  /** Makes writes with short pauses for a while, besides the usual ones. */
  rush(durationMs: number): void {
    const { running } = this;
    running?.process.run(() => void this.#work(running, 400, this.#run.nowMs + durationMs));
  }

  /** Makes one write, and records it if it is acknowledged. @throws AspenError */
  async write({ client, process: { random } }: Running, kind = random.pick(KINDS)): Promise<void> {
    const run = this.#run;
    const { cluster } = this;
    const { replacedRevision = Infinity } = cluster;
    const beganReadOnly = this.stateDisk.contents.state.revision >= replacedRevision;
    const write = await WRITE_KINDS[kind]({ client, random, id: `${this.machine.nodeId}-${(this.#writeCount += 1)}` });
    cluster.acknowledgedCount += 1;
    if (write === undefined) return;
    // A write that was still in flight when `resumeWrites` was called may be applied after it.
    const isReadOnly = beganReadOnly && !cluster.isResuming && cluster.replacedRevision === replacedRevision;
    run.expect("write-after-replacement", !isReadOnly, `${this.machine.name} accepts ${write.key} (${write.place})`);
    cluster.writes.push({ ...write, acknowledgedMs: run.nowMs });
  }

  #pass(moment: Moment): void {
    const run = this.#run;
    const { name } = this.machine;
    run.world.trace.note("life", name, moment);
    this.moments.add(moment);
    const isWrong = moment === "agreed" && this.group.restore !== "none" && run.model.latest.history.length > 0;
    run.expect("empty-cluster", !isWrong, `${name} agrees to found a cluster, although there are backups`);
  }

  #backupsOf(process: SimulatedProcess): BackupParts {
    const { model, destination, everyMs } = this.#run;
    const { clock, random } = process;
    let backupName = "";
    return {
      everyMs,
      keep: model.keep,
      restore: this.group.restore,
      destination: destination.connect({
        process,
        fault: () => this.fault ?? this.group.fault,
        onWrite: (name) => this.#noteWrite(name),
        onOverwrite: (name) => this.#run.expect("write-once", false, `${name} is written twice`),
        onRead: (name) => void (name.endsWith(".backup") && (backupName = name)),
        onRemove: (name) => model.noteRemoved(this.cluster, name),
      }),
      stage: async (restore) => {
        this.#pass("unpacking");
        const unpacked = await unpack(this, process, this.group.secret, restore);
        await sleep(clock, random.below(random.pick([100, 3_000])));
        this.#pass("unpacked");
        const commit = async (): Promise<void> => {
          await sleep(clock, random.below(COMMIT_MS_MAX));
          this.#run.checkRestore(this);
          unpacked.install();
          model.noteRestored(restore.clusterId, backupName, unpacked);
          this.#pass("committed");
          await sleep(clock, random.below(COMMIT_MS_MAX));
        };
        return { commit, discard: async () => this.#run.count("restores abandoned") };
      },
      onRestartNeeded: () => clock.defer(() => void this.#restart(process)),
    };
  }

  async #restart(process: SimulatedProcess): Promise<void> {
    const { node } = this.machine;
    assert(node !== undefined, "a node that restores is up");
    this.#pass("decided");
    await node.stop();
    // An instance that was told to close meanwhile ends before this callback.
    process.clock.defer(() => {
      this.#earlierWarnings = this.warnings;
      this.kill();
      this.group.start([this]);
    });
  }

  #noteWrite(name: string): (() => void) | undefined {
    const run = this.#run;
    const { cluster } = this;
    if (name.endsWith(".changes") || name.endsWith(".documents")) run.model.noteFollowing(cluster, name);
    if (!name.endsWith(".backup")) return undefined;
    const state = run.damagesUploads ? "damagedOnUpload" : "intact";
    const { revision, progress } = cluster;
    const backup: ModelBackup = { name, cluster, beganMs: run.nowMs, revision, progress, state };
    this.#pass("uploading");
    return () => {
      if (state !== "intact") run.destination.damage(name);
      run.model.noteStored(backup);
    };
  }

  async #work(running: Running, thinkMsMax: number, endMs: number): Promise<void> {
    const run = this.#run;
    const { clock, random } = running.process;
    while (!running.isClosing && run.nowMs < endMs) {
      if (!run.isIdle) await ignoreAspenErrors(() => this.write(running));
      await sleep(clock, random.below(thinkMsMax));
    }
  }
}
