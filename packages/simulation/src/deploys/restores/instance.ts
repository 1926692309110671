import type { BackupParts } from "@aspenjs/cluster/internal";
import type { ClusterSecret } from "@aspenjs/protocol";
import { assert, sleep } from "@aspenjs/runtime/internal";
import { ignoreAspenErrors } from "../../cluster/simulated-client.ts";
import type { SimulatedProcess } from "../../machine/simulated-process.ts";
import { Copy, type Running } from "../copy.ts";
import type { Deployment } from "../deployment.ts";
import type { BackupModel, ModelBackup, ModelCluster, Write } from "./backup-model.ts";
import type { DestinationFault, VirtualDestination } from "./virtual-destination.ts";
import { openIdentity, RestorableStorage, unpack } from "./virtual-restore.ts";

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
  readonly nowMs: number;
  checkRestore(restorer: Instance): void;
}

/** What an instance needs from its group. */
interface InstanceGroup {
  readonly instances: readonly Instance[];
  readonly secret: ClusterSecret;
  readonly restore: "latest" | "none" | undefined;
  readonly fault: DestinationFault | undefined;
  start(instances: readonly Instance[]): void;
}

export const DOCUMENT = "notes";
const THINK_MS_MAX = 6_000;
/** The time on each side of a commit, in which the node is stopped and only its claim holds other restorers back. */
const COMMIT_MS_MAX = 1_500;

/** An instance that has the option `backups`, and writes while it is ready. */
export class Instance extends Copy {
  readonly group: InstanceGroup;
  /** The moments that the instance has passed. A step may clear them. */
  readonly moments = new Set<Moment>();
  readonly #run: InstanceRun;
  #writeCount = 0;

  constructor(run: InstanceRun, group: InstanceGroup, host: number) {
    // The lowest node id restores, and should not always be that of the oldest instance.
    const machine = run.world.addNode(1_000 * run.random.between(1, 9) + run.instances.length);
    super(run.world, machine, host, {
      onWaiting: (_copy, reason) => run.world.trace.note("life", machine.name, `waits: ${reason}`),
      onReady: (running) => void this.#work(running),
    });
    this.group = group;
    this.#run = run;
    machine.storage = new RestorableStorage(machine.nodeId, machine.peerId, group.secret);
    machine.partsOf = (process) => ({
      identityStore: openIdentity(machine.storage, process, (change) => this.#pass(change)),
      backups: this.#backupsOf(process),
    });
  }

  get hasData(): boolean {
    return (this.machine.membership?.nodes.length ?? 0) > 0 || this.stateDisk.contents.state.lastApplied.index > 0;
  }

  get cluster(): ModelCluster {
    return this.#run.model.clusterOf(this.machine.storage.identity.clusterId);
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
    const { model, destination } = this.#run;
    const { clock, random } = process;
    return {
      everyMs: model.everyMs,
      keep: model.keep,
      restore: this.group.restore,
      destination: destination.connect({
        process,
        fault: () => this.group.fault,
        onUpload: (name) => this.#noteUpload(name),
        onRemove: (name) => model.noteRemoved(this.cluster, name),
      }),
      stage: async (restore) => {
        this.#pass("unpacking");
        const install = await unpack(this, process, this.group.secret, restore);
        await sleep(clock, random.below(random.pick([100, 3_000])));
        this.#pass("unpacked");
        const commit = async (): Promise<void> => {
          await sleep(clock, random.below(COMMIT_MS_MAX));
          this.#run.checkRestore(this);
          install();
          model.noteRestored(restore.clusterId);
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
      this.kill();
      this.group.start([this]);
    });
  }

  #noteUpload(name: string): () => void {
    const run = this.#run;
    const { cluster } = this;
    const state = run.damagesUploads ? "damagedOnUpload" : "intact";
    const backup: ModelBackup = { name, beganMs: run.nowMs, writes: [...cluster.writes], state };
    this.#pass("uploading");
    return () => {
      if (state !== "intact") run.destination.damage(name);
      run.model.noteStored(cluster, backup);
    };
  }

  async #work(running: Running): Promise<void> {
    const {
      client,
      process: { clock, random },
    } = running;
    while (!running.isClosing) {
      const key = `${this.machine.nodeId}/${(this.#writeCount += 1)}`;
      const place = random.below(5) === 0 ? "document" : "store";
      const write: Write = { place, key, value: key.padEnd(random.pick([10, 10, 10, 3_000]), ".") };
      await ignoreAspenErrors(async () => {
        if (place === "document") await client.documents.ensure(DOCUMENT);
        await (place === "store" ? client : client.documents.open(DOCUMENT)).put(key, write.value);
        this.cluster.writes.push(write);
      });
      await sleep(clock, random.below(THINK_MS_MAX));
    }
  }
}
