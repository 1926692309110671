import { ClusterSecret } from "@aspenjs/protocol";
import type { CrashKind, World } from "@aspenjs/simulation/internal";
import { expectSoon } from "../acknowledged.ts";
import type { Copy, Running } from "../copy.ts";
import { Deployment } from "../deployment.ts";
import { BackupModel } from "./backup-model.ts";
import type { CommittedState } from "./committed-states.ts";
import { Group, type Peers } from "./group.ts";
import type { Instance, Moment } from "./instance.ts";
import type { ModelCluster } from "./model-cluster.ts";
import { DOCUMENT } from "./restore-load.ts";
import { revisionsOfName, VirtualDestination } from "./virtual-destination.ts";

/** How long a service may take to become ready after the last crash or fault. */
export const AFTER_CRASH_MS = 120_000;
/** How long a service may take to become ready after a clean stop. This covers discovery, the restore and the joins. */
export const AT_ONCE_MS = 30_000;
/** How late a backup may be complete. */
const BACKUP_DELAY_MS_MAX = 8_000;
/** How long a change may stay on the disks alone, besides the time that messages to the destination take. */
const CHANGES_LAG_MS = 5_000;
export const DOCUMENTS_LAG_MS = 60_000;
/** After this time without a leader, a node has begun to store its changes. It looks once a second. */
const LEADERLESS_MS = 11_000;
/** How long the members take to elect another leader, or to notice that they have none. */
export const ELECTION_MS = 4_000;
/** The messages to and from the destination that one file of changes may wait for, and the first full backup. */
const FILE_MESSAGES = 6;
const BACKUP_MESSAGES = 30;

/** A deployment that makes backups, and whose instances are in groups. */
export class RestoreRun extends Deployment {
  override secret = ClusterSecret.generate(this.random);
  readonly destination = new VirtualDestination(this.random.child("destination"));
  readonly model = new BackupModel(this);
  readonly peers: Peers;
  /** Every instance of the run, including those whose disks are lost. */
  readonly instances: Instance[] = [];
  /** The group that should serve. */
  service: Group;
  damagesUploads = false;
  everyMs = this.model.everyMs;
  isIdle = false;

  constructor(world: World, peers: Peers) {
    super(world);
    this.peers = peers;
    this.service = new Group(this);
  }

  get nowMs(): number {
    return Math.floor(this.world.time.nowUs / 1_000);
  }

  /** The time that the messages for one file of changes may take. */
  get latencyMs(): number {
    return FILE_MESSAGES * this.destination.delayMsMax;
  }

  get backupLatencyMs(): number {
    return BACKUP_MESSAGES * this.destination.delayMsMax;
  }

  /** Lets time pass, in which a group makes many writes. It goes on with them for `furtherMs`. */
  async rush(durationMs: number, furtherMs = 500, { instances } = this.service): Promise<void> {
    for (const instance of instances) instance.rush(durationMs + furtherMs);
    await this.pass(durationMs);
  }

  /** Stops instances, and notes what a restore must bring back if their disks are lost. */
  override async stop(copies: readonly Copy[], how: "close" | CrashKind): Promise<void> {
    const first = this.instances.find((instance) => copies.includes(instance));
    if (first === undefined) return;
    const { group, cluster } = first;
    const isWhole = group.steadySinceMs !== undefined && group.instances.every((each) => copies.includes(each));
    if (how === "close") group.steadySinceMs = undefined;
    else this.endSteadiness(first);
    await super.stop(
      copies.filter((copy) => how !== "close" || !copy.isClosing),
      how,
    );
    await this.down(copies);
    if (!isWhole || how !== "close" || cluster.isReplaced) return;
    cluster.promise(cluster.progress);
    this.count("clean stops");
  }

  /** Call it before a fault hits the group of this instance. */
  endSteadiness({ group, cluster }: Instance): void {
    this.promiseLagged(cluster, group.steadySinceMs ?? Infinity);
    group.steadySinceMs = undefined;
  }

  /** Notes that a cluster which has had a leader and its destination since that time has stored all but its latest changes. */
  promiseLagged(cluster: ModelCluster, sinceMs: number): void {
    const hasBase = cluster.hasOwnBackup || cluster.continuesOrigin;
    const dueMs = this.nowMs - CHANGES_LAG_MS - this.latencyMs - (hasBase ? 0 : this.backupLatencyMs);
    if (sinceMs <= dueMs) cluster.promise({ state: cluster.newestState(({ atMs }) => atMs <= dueMs) });
    const documentsDueMs = this.nowMs - DOCUMENTS_LAG_MS;
    const due = cluster.documentWrites.filter(({ acknowledgedMs }) => acknowledgedMs <= documentsDueMs);
    if (sinceMs <= documentsDueMs) cluster.promise({ documentWriteCount: due.length });
  }

  /** Waits until nodes that have just lost their leader have stored this state by themselves. */
  async storesWithoutLeader(cluster: ModelCluster, state: CommittedState): Promise<void> {
    cluster.promise({ state });
    const isStored = (name: string): boolean => (revisionsOfName(name)?.to ?? 0) >= state.revision;
    const isBackedUp = (): boolean => state.revision <= (cluster.history[0]?.revision ?? 0);
    await this.within(ELECTION_MS + LEADERLESS_MS + this.latencyMs, "leaderless-changes", () =>
      isBackedUp() || this.destination.namesOf("changes").some(isStored)
        ? undefined
        : `revision ${state.revision} is not stored`,
    );
    // A cluster that is making its first backup stores each file twice, and a restore may need the second.
    await this.pass(this.latencyMs);
  }

  /** Checks a restore just before it is committed. */
  checkRestore(restorer: Instance): void {
    const {
      machine: { name },
      group,
    } = restorer;
    this.expect("restore-over-data", !restorer.hasData, `${name} restores over its own data`);
    this.expect("restore-unasked", group.restore === "latest", `${name} restores without the setting`);
    this.expect("restore-secret", group.secret === this.secret, `${name} restores with another or a retired secret`);
    const ofService = this.instances.filter(({ cluster }) => !this.model.strangers.has(cluster));
    for (const other of ofService.filter(({ hasData }) => hasData)) {
      const problem = `${name} restores, although ${other.machine.name} has data`;
      this.expect("one-restore", !group.instances.includes(other), `${problem} and belongs to its group`);
      this.expect(
        "one-restore",
        other.isDown || other.group.fault !== undefined || other.cluster.replacedRevision !== undefined,
        `${problem} and can renew its heartbeat`,
      );
    }
  }

  /** Like `until`, but with a time limit of its own, and it returns right after the event that ends the problem. */
  async within(limitMs: number, checker: string, problem: () => string | undefined): Promise<void> {
    const { world } = this;
    const isOver = (): boolean => world.violation !== undefined || problem() === undefined;
    const outcome = await world.time.runUntil(isOver, world.time.nowUs + limitMs * 1_000);
    this.expect(checker, outcome === "reached", `after ${limitMs / 1_000} s: ${problem()}`);
    if (world.violation !== undefined) await this.pass(0);
  }

  /** Waits for the first of the instances that passes a moment or meets a condition, and returns it. */
  async first(wanted: Moment | ((instance: Instance) => boolean), among = this.service.instances): Promise<Instance> {
    const find = () => among.find(typeof wanted === "string" ? ({ moments }) => moments.has(wanted) : wanted);
    await this.within(AFTER_CRASH_MS, "liveness", () =>
      find() ? undefined : `no instance goes on: ${among[0]?.waitsFor}`,
    );
    return find() as Instance;
  }

  /** Waits until all instances of a group are ready, and checks that they are one cluster with all its writes. */
  async serves(limitMs: number, group = this.service): Promise<void> {
    const { instances } = group;
    await this.within(limitMs, "liveness", () => {
      const refused = instances.find(({ refusal }) => refusal !== undefined);
      if (refused) this.world.fail("advice", `${refused.machine.name} is refused: ${refused.refusal?.message}`);
      const waiting = instances.find(({ running }) => running === undefined);
      return waiting && `${waiting.machine.name} is not ready: ${waiting.waitsFor}`;
    });
    if (group.fault === undefined) group.steadySinceMs ??= this.nowMs;
    const reader = this.random.pick(instances);
    this.expect(
      "one-cluster",
      instances.every(({ cluster }) => cluster === reader.cluster),
      "a group has two clusters",
    );
    const writes = [...reader.cluster.writes];
    const read = ({ client }: Running) =>
      Promise.all(
        writes.map(async ({ place, key, value }) => {
          if (place === "store") {
            return this.expect("restored-data", (await client.get(key)) === value, `${key} is lost`);
          }
          const entry = await client.documents.open(DOCUMENT).get(key);
          expectSoon(new TextDecoder().decode(entry?.value) === value, `the document lacks ${key}`);
        }),
      );
    await this.use("restored-data", read, reader);
  }

  /** Makes a write, and waits until the cluster has a backup of its own, which its first change must bring about. */
  async hasOwnBackup(): Promise<void> {
    const instance = this.random.pick(this.service.instances);
    await this.use("liveness", (running) => instance.write(running, "newKey"), instance);
    await this.within(BACKUP_DELAY_MS_MAX, "backup-period", () =>
      instance.cluster.hasOwnBackup ? undefined : "no backup follows the first change",
    );
  }

  /** Waits until the cluster has stored further backups, one in each period. */
  async backsUp(count = 1, { history } = this.model.latest): Promise<void> {
    const wanted = history.length + count;
    await this.within(count * this.model.everyMs + BACKUP_DELAY_MS_MAX, "backup-period", () =>
      history.length >= wanted ? undefined : `${wanted - history.length} of ${count} backups are missing`,
    );
  }
}
