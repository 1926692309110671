import type { ReadConsistency, WatchFilter } from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { ignoreAspenErrors, type SimulatedClient } from "../cluster/simulated-client.ts";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { World } from "../cluster/world.ts";
import { DRIFT_PPM_MAX } from "../machine/machine-clock.ts";
import { fellBack, type RecordedCall } from "../observation/client-events.ts";
import { groupPrefix, type KeySpace } from "./key-space.ts";
import { BlobPeer } from "./blob-peer.ts";
import { DocumentPeer } from "./document-peer.ts";
import { LOCK_PREFIX, LockClient } from "./lock-client.ts";
import { LogFollower } from "./log-follower.ts";
import { StoreClient, type StoreClientOptions } from "./store-client.ts";
import { TurnWriter } from "./turn-writer.ts";
import { Watcher } from "./watcher.ts";

export interface WorkloadOptions {
  readonly clientCount: number;
  readonly lockHolderCount: number;
  readonly watcherCount: number;
  readonly keys: KeySpace;
  readonly thinkMsMax: number;
  readonly consistencies: readonly ReadConsistency[];
}

interface RunningStoreClient {
  readonly program: StoreClient;
  readonly die: () => void;
}

interface RunningLockClient {
  readonly client: SimulatedClient;
  readonly program: LockClient;
}

interface RunningWatcher {
  readonly client: SimulatedClient;
  readonly program: Watcher;
}

const LOCKS = [`${LOCK_PREFIX}a`, `${LOCK_PREFIX}b`];
/** The number of writes in a flood. Together they exceed what a node may queue for a peer that does not read. */
const FLOOD_WRITES = 20;
const FLOOD_VALUE_BYTES = 50_000;
/** A `TurnWriter` pauses this many times longer than other clients, because it makes many writes at once. */
const TURN_THINK_FACTOR = 2;
const BLOB_PEERS = 3;
const DOCUMENT_PEERS = 3;
const BURST_US = 1_800_000;
const BURST_THINK_MS_MAX = 60;
const BURST_GETS_THINK_MS_MAX = 150;
const BURST_DEADLINE_MS_MAX = 200;

/** Runs the clients of a simulation and records their calls. A client that dies is replaced. */
export class Workload {
  readonly calls: RecordedCall[] = [];
  readonly #world: World;
  readonly #options: WorkloadOptions;
  readonly #storeClients: RunningStoreClient[] = [];
  /** The clients of `burst`, `startSlowClient` and `#startSequentialReader`, which `replaceClient` never kills. */
  readonly #temporaryClients: RunningStoreClient[] = [];
  readonly #lockClients: RunningLockClient[] = [];
  readonly #watchers: RunningWatcher[] = [];
  readonly #turnWriters: TurnWriter[] = [];
  readonly #floods = new Set<string>();
  readonly blobPeers: BlobPeer[] = [];
  readonly documentPeers: DocumentPeer[] = [];
  #clientCount = 0;
  #lockClientCount = 0;
  #watcherCount = 0;
  #isStopping = false;
  #burstEndUs = 0;

  constructor(world: World, options: WorkloadOptions) {
    this.#world = world;
    this.#options = options;
  }

  start(): void {
    for (let index = 0; index < this.#options.clientCount; index += 1) this.#startStoreClient(index);
    if (this.#options.clientCount > 0) this.#startSequentialReader();
    if (this.#options.clientCount > 0) this.#startTurnWriters();
    for (let index = 0; index < this.#options.lockHolderCount; index += 1) this.#startLockClient(index);
    for (let index = 0; index < this.#options.watcherCount; index += 1) this.#startWatcher(index);
    if (this.#options.watcherCount > 0) this.#startLogFollowers();
    this.#startBlobPeers();
    this.#startDocumentPeers();
  }

  /** Starts no new calls. Open calls end with their deadlines. Watchers continue. */
  stop(): void {
    this.#isStopping = true;
  }

  /** Records the calls that are still open at the end of the run, with an unknown outcome. */
  abandonCalls(): void {
    for (const { program } of [...this.#storeClients, ...this.#temporaryClients]) {
      for (const call of program.abandonCalls()) this.#record(call);
    }
  }

  get watchers(): readonly Watcher[] {
    return this.#watchers.map(({ program }) => program);
  }

  /** Names of the clients with open calls. */
  get waiting(): readonly string[] {
    const clients = [...this.#storeClients, ...this.#temporaryClients].filter(
      ({ program }) => program.openCallCount > 0,
    );
    const lockClients = this.#lockClients.filter(({ program }) => !program.isIdle);
    return [
      ...clients.map(({ program }) => program.name),
      ...lockClients.map(({ client }) => client.name),
      ...this.#turnWriters.filter(({ isIdle }) => !isIdle).map(({ name }) => name),
      ...this.#floods,
      ...[...this.blobPeers, ...this.documentPeers].filter(({ isDone }) => !isDone).map(({ name }) => name),
    ];
  }

  /**
   * Kills a client and starts another one in its place. Its locks end with their leases.
   * @returns the name of the dead client
   */
  replaceClient(random: SeededRandom): string | undefined {
    const count = this.#storeClients.length + this.#lockClients.length + this.#watchers.length;
    if (count === 0) return undefined;
    const chosen = random.below(count);
    const storeClient = this.#storeClients[chosen];
    if (storeClient !== undefined) {
      storeClient.die();
      this.#startStoreClient(chosen);
      return storeClient.program.name;
    }
    const lockIndex = chosen - this.#storeClients.length;
    const lockClient = this.#lockClients[lockIndex];
    if (lockClient !== undefined) {
      lockClient.client.die();
      this.#startLockClient(lockIndex);
      return lockClient.client.name;
    }
    const watcherIndex = lockIndex - this.#lockClients.length;
    const watcher = this.#watchers[watcherIndex];
    watcher?.client.die();
    this.#startWatcher(watcherIndex);
    return watcher?.program.name;
  }

  /**
   * Starts a short burst of rapid calls: one client reads only from this leader, and each other node gets one client
   * that writes and one that makes gets. This reveals stale answers of a replaced leader, and of its remaining followers.
   */
  burst(leader: SimulatedNode): void {
    const endUs = this.#world.time.nowUs + BURST_US;
    this.#burstEndUs = endUs;
    const isOver = (): boolean => this.#isStopping || this.#world.time.nowUs >= endUs;
    const start = (callKinds: "reads" | "writes" | "gets", node: NodeRecord): void => {
      const thinkMsMax = callKinds === "gets" ? BURST_GETS_THINK_MS_MAX : BURST_THINK_MS_MAX;
      const options = { thinkMsMax, deadlineMsMax: BURST_DEADLINE_MS_MAX, callKinds, node };
      this.#temporaryClients.push(this.#createStoreClient(options, isOver));
    };
    start("reads", leader.record);
    for (const node of this.#world.nodes.values()) {
      if (node === leader) continue;
      start("writes", node.record);
      start("gets", node.record);
    }
  }

  /** Starts one client that continues until `untilUs`, also after `stop`. */
  startSlowClient(thinkMsMax: number, untilUs: number): void {
    this.#temporaryClients.push(this.#createStoreClient({ thinkMsMax }, () => this.#world.time.nowUs >= untilUs));
  }

  /** Makes many large writes at once. */
  flood(): void {
    this.#clientCount += 1;
    const client = this.#world.addClient(`f${this.#clientCount}`);
    this.#floods.add(client.name);
    client.run(async () => {
      await ignoreAspenErrors(async () => {
        const connected = await client.connect();
        const writes = Array.from({ length: FLOOD_WRITES }, () => {
          const value = new Uint8Array(FLOOD_VALUE_BYTES);
          return ignoreAspenErrors(() => connected.store.write({ kind: "set", key: "flood", value }));
        });
        await Promise.all(writes);
        await connected.close();
      });
      this.#floods.delete(client.name);
    });
  }

  #startStoreClient(index: number): void {
    const { thinkMsMax } = this.#options;
    const nearNodes = (): NodeRecord[] => [...this.#world.nodes.values()].map(({ record }) => record);
    this.#storeClients[index] = this.#createStoreClient({ thinkMsMax, nearNodes }, () => this.#isStopping);
  }

  /**
   * Starts a client that uses witness reads, in which other voters confirm the leader's answer. It reads often during a
   * `burst`, when the leader that it asks may have been replaced.
   */
  #startSequentialReader(): void {
    const sequentialGets = { isHurried: () => this.#world.time.nowUs < this.#burstEndUs };
    const options = { thinkMsMax: this.#options.thinkMsMax, sequentialGets };
    this.#temporaryClients.push(this.#createStoreClient(options, () => this.#isStopping));
  }

  /**
   * Starts two clients that write in batches. Their calls are not recorded in `calls`, because the model of the
   * linearizability checker lacks additions and TTLs.
   */
  #startTurnWriters(): void {
    const world = this.#world;
    for (const client of [world.addClient("t1"), world.addClient("t2")]) {
      const program = new TurnWriter({
        client,
        random: world.random.child(`turns ${client.name}`),
        thinkMsMax: TURN_THINK_FACTOR * this.#options.thinkMsMax,
        nowUs: () => world.time.nowUs,
        onCall: (call) => this.#report(call),
        isStopping: () => this.#isStopping,
      });
      this.#turnWriters.push(program);
      client.run(() => program.run());
    }
  }

  #createStoreClient(
    options: Pick<
      StoreClientOptions,
      "callKinds" | "deadlineMsMax" | "nearNodes" | "node" | "sequentialGets" | "thinkMsMax"
    >,
    isStopping: () => boolean,
  ): RunningStoreClient {
    this.#clientCount += 1;
    const client = this.#world.addClient(`c${this.#clientCount}`);
    const { keys, consistencies } = this.#options;
    const program = new StoreClient({
      client,
      keys,
      random: this.#world.random.child(`workload ${client.name}`),
      consistencies,
      nowUs: () => this.#world.time.nowUs,
      onCall: (call) => this.#record(call),
      isStopping,
      ...options,
    });
    client.run(() => program.run());
    const die = (): void => {
      client.die();
      for (const call of program.abandonCalls()) this.#record(call);
    };
    return { program, die };
  }

  #startLockClient(index: number): void {
    const world = this.#world;
    this.#lockClientCount += 1;
    const client = world.addClient(`l${this.#lockClientCount}`);
    const program = new LockClient({
      client,
      random: world.random.child(`locks ${client.name}`),
      locks: LOCKS,
      driftPpmMax: world.driftPpmMax ?? DRIFT_PPM_MAX,
      nowUs: () => world.time.nowUs,
      onHolding: world.observer.onLockHolding,
      onLeaseLost: world.observer.onLeaseLost,
      isStopping: () => this.#isStopping,
    });
    this.#lockClients[index] = { client, program };
    client.run(() => program.run());
  }

  #startWatcher(index: number): void {
    const world = this.#world;
    this.#watcherCount += 1;
    const client = world.addClient(`w${this.#watcherCount}`);
    const random = world.random.child(`watch ${client.name}`);
    const program = new Watcher({
      client,
      random,
      filter: drawFilter(this.#options.keys, random),
      nowUs: () => world.time.nowUs,
      onStarted: world.observer.onWatchStarted,
      onDelivery: (delivery) => {
        const { revision, changes } = delivery.batch;
        world.trace.note("watch", delivery.watcher, `revision ${revision}, ${changes.length} keys`);
        world.observer.onWatchDelivery(delivery);
      },
      onLagged: world.observer.onWatchLagged,
    });
    this.#watchers[index] = { client, program };
    client.run(() => program.run());
  }

  /** Starts peers that exchange blobs with each other, and do not use the cluster. */
  #startBlobPeers(): void {
    const world = this.#world;
    const clients = Array.from({ length: BLOB_PEERS }, (_, index) => world.addClient(`blobs-${index + 1}`));
    for (const client of clients) {
      const peer = new BlobPeer({
        client,
        random: world.random.child(client.name),
        addressOf: (peerId) => world.network.addressOf(peerId),
        onWrong: (message) => world.fail("blob-garbage", message),
        isStopping: () => this.#isStopping,
      });
      this.blobPeers.push(peer);
      client.run(() => peer.run(this.blobPeers.filter((other) => other !== peer)));
    }
  }

  /** Starts peers that edit one shared document, and do not use the cluster. */
  #startDocumentPeers(): void {
    const world = this.#world;
    for (let index = 1; index <= DOCUMENT_PEERS; index += 1) {
      const client = world.addClient(`documents-${index}`);
      const options = {
        client,
        random: world.random.child(client.name),
        addressOf: (peerId: string) => world.network.addressOf(peerId),
        nowMs: () => world.time.nowUs / 1_000,
        onWrong: (message: string) => world.fail("documents", message),
        isStopping: () => this.#isStopping,
      };
      this.documentPeers.push(new DocumentPeer(options, this.documentPeers[0]?.createTicket()));
      client.run(
        () =>
          this.documentPeers[index - 1]?.run(this.documentPeers.filter((_, other) => other !== index - 1)) ??
          Promise.resolve(),
      );
    }
  }

  /** Starts two subscribers of the log. */
  #startLogFollowers(): void {
    this.#startLogFollower(this.#world.addClient("e1"));
    this.#startLogFollower(this.#world.addClient("e2"));
  }

  #startLogFollower(client: SimulatedClient): void {
    const world = this.#world;
    const program = new LogFollower({
      client,
      random: world.random.child(`log ${client.name}`),
      onDelivery: (delivery) => {
        world.trace.note("watch", client.name, `entries up to ${delivery.throughIndex}`);
        world.observer.onLogDelivery(delivery);
      },
      onLagged: world.observer.onLogLagged,
    });
    client.run(() => program.run());
  }

  #record(call: RecordedCall): void {
    this.calls.push(call);
    this.#report(call);
  }

  #report(call: RecordedCall): void {
    this.#world.observer.onCall(call);
    this.#world.trace.note("call", call.client, callText(call));
  }
}

function drawFilter(keys: KeySpace, random: SeededRandom): WatchFilter {
  const prefix = groupPrefix(keys.pickGroup(random));
  switch (random.below(4)) {
    case 0:
      return { kind: "key", key: keys.pickKey(random) };
    case 1:
      return { kind: "prefix", prefix };
    case 2:
      // This range also includes the keys that floods and locks write.
      return { kind: "range", start: prefix, end: "\u{10FFFF}" };
    default:
      return { kind: "prefix", prefix: "" };
  }
}

function callText({ call, outcome, startedUs }: RecordedCall): string {
  const request = call.kind === "write" ? call.command.kind : `${call.kind} ${call.consistency}`;
  const result =
    outcome.kind === "answered" ? `revision ${outcome.answer.result.revision}` : `${outcome.kind} ${outcome.code}`;
  return `${request}, asked at ${startedUs}: ${result}${fellBack({ call, outcome }) ? ", fell back to stale" : ""}`;
}
