import { MemorySecretStore } from "@aspenjs/cluster/internal";
import type { NodeId } from "@aspenjs/ports";
import type { ClusterSecret } from "@aspenjs/protocol";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert, sleep } from "@aspenjs/runtime/internal";
import { ignoreAspenErrors, type CrashKind, type World } from "@aspenjs/simulation/internal";
import type { VirtualDiscovery } from "./virtual-discovery.ts";
import { Copy, type CopyEvents, type Running } from "./copy.ts";
import { ServiceLoad } from "./service-load.ts";

const POLL_MS = 50;
const PATIENCE_MS = 90_000;
const NAME_DELAY_MS_MAX = 600;

/** Thrown to skip the remaining steps of a run once a checker has found a violation. */
export class RunOver extends Error {}

/** A simulated orchestrator. It starts and stops instances of a service, and never changes the membership itself. */
export class Deployment implements CopyEvents {
  readonly world: World;
  readonly random: SeededRandom;
  readonly load: ServiceLoad;
  readonly counts: Record<string, number> = {};
  /** The discovery by which the instances find each other, if they get no list of members. */
  readonly discovery: VirtualDiscovery | undefined;
  /**
   * Whether all instances have the same settings: one DNS name, or discovery. Otherwise each gets a list of the
   * instances' names at its start.
   */
  readonly hasOneName: boolean;
  readonly voterCount: number;
  /** The instances of the service that should run. */
  copies: Copy[] = [];
  /** The instances with `voter: false` that should run. They are a deployment of their own, to which no name leads. */
  workers: Copy[] = [];
  /** Stopped instances whose data directories are kept, and may be started again. */
  readonly retired: Copy[] = [];
  /** Whether a majority of the voters runs and can be reached. No instance may be advised to recover then. */
  isHealthy = false;
  /** Whether the first start is over. */
  hasFormed = false;
  secret: ClusterSecret | undefined;
  #copyCount = 0;
  #hostCount = 0;

  constructor(world: World, discovery?: VirtualDiscovery) {
    this.world = world;
    this.discovery = discovery;
    this.random = world.random.child("deploys");
    this.hasOneName = discovery !== undefined || this.random.below(2) === 0;
    this.voterCount = this.random.pick([3, 3, 3, 3, 5]);
    this.load = new ServiceLoad(world, (event) => this.count(event));
  }

  get voters(): readonly NodeId[] {
    return this.world.leader?.membership?.voters ?? [];
  }

  count(event: string): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1;
  }

  expect(checker: string, holds: boolean, problem: string): void {
    if (!holds) this.world.fail(checker, problem);
  }

  onWaiting({ machine }: Copy, reason: string): void {
    this.expect("advice", !this.isHealthy || !reason.includes("recover"), `${machine.name} is told: ${reason}`);
  }

  onReady(running: Running): void {
    this.load.start(running);
  }

  newHost(): number {
    this.#hostCount += 1;
    return this.#hostCount;
  }

  /** Adds an instance, without starting it. Its data directory is empty, or a clone of that of `original`. */
  add(host = this.newHost(), original?: Copy): Copy {
    const { world } = this;
    this.#copyCount += 1;
    // Node ids are partly random, because the lowest id founds the cluster and should not always be the first node's.
    const machine =
      original === undefined
        ? world.addNode(100 * this.random.between(1, 9) + this.#copyCount + 1_000 * Math.floor(this.#copyCount / 100))
        : world.createNode(original.machine.nodeId, `clone ${this.#copyCount}`);
    if (this.secret !== undefined) machine.storage.secrets = new MemorySecretStore(this.secret);
    const copy = new Copy(world, machine, host, this);
    if (original !== undefined) copy.copyFrom(original);
    this.copies.push(copy);
    return copy;
  }

  /** Adds an instance with `voter: false`, without starting it. */
  addWorker(): Copy {
    const worker = this.add();
    this.copies.pop();
    this.workers.push(worker);
    return worker;
  }

  start(copy: Copy, { listed = this.copies, hasNumber = this.#mayHaveNumber() } = {}): void {
    const config = { ...(hasNumber && { voters: this.voterCount }), voter: !this.workers.includes(copy) };
    if (this.discovery !== undefined) return copy.openWithDiscovery(this.discovery, config);
    const names = this.hasOneName ? ["app"] : listed.map(({ host }) => `copy-${host}`);
    copy.open(
      names.map((name) => `/dns/${name}/tcp/7600`),
      config,
    );
    this.#updateNames();
  }

  async stop(copies: readonly Copy[], how: "close" | CrashKind): Promise<void> {
    for (const copy of copies) {
      if (how === "close") copy.close();
      else copy.kill(how);
    }
    await this.down(copies);
  }

  async remove(copies: readonly Copy[], how: "close" | CrashKind): Promise<void> {
    this.#unlist(copies);
    await this.stop(copies, how);
  }

  /** Removes the instances from the deployment and tells them to close, without waiting for that. */
  close(copies: readonly Copy[]): void {
    this.#unlist(copies);
    for (const copy of copies) copy.close();
  }

  down(copies: readonly Copy[]): Promise<void> {
    return this.until("liveness", () => (copies.every(({ isDown }) => isDown) ? undefined : "a copy does not close"));
  }

  /**
   * Waits until all instances are ready. Like an orchestrator with a readiness probe, a deploy waits for nothing else.
   */
  ready(): Promise<void> {
    return this.until("liveness", () => {
      const refused = this.copies.find(({ refusal }) => refusal !== undefined);
      this.expect("advice", refused === undefined, `${refused?.machine.name} is refused: ${refused?.refusal?.message}`);
      const waiting = this.copies.find(({ running }) => running === undefined);
      return waiting && `${waiting.machine.name} is not ready: ${waiting.waitsFor}`;
    });
  }

  /** Waits until the cluster has its number of voters, and all of them run. */
  async votersRun(): Promise<void> {
    await this.ready();
    await this.until("members", () => {
      const running = this.copies.filter(({ machine }) => this.voters.includes(machine.nodeId));
      const isChanging = this.world.leader?.membership?.outgoingVoters.length !== 0;
      if (!isChanging && running.length === this.voterCount && this.voters.length === this.voterCount) return undefined;
      return `${running.length} of the voters [${this.voters.join(", ")}] run, and ${this.voterCount} should vote`;
    });
  }

  /** Runs `work` in the program of an instance, and repeats it for as long as it fails with an `AspenError`. */
  async use<Value>(
    checker: string,
    work: (running: Running) => Promise<Value>,
    copy = this.random.pick(this.copies),
  ): Promise<Value> {
    const { running } = copy;
    assert(running !== undefined, "a copy is used while it is ready");
    const results: Value[] = [];
    let problem = "a call does not end";
    const repeat = async (): Promise<void> => {
      while (results.length === 0) {
        await ignoreAspenErrors(
          async () => results.push(await work(running)),
          ({ message }) => (problem = message),
        );
        await sleep(running.process.clock, 500);
      }
    };
    running.process.run(() => void repeat());
    await this.until(checker, () => (results.length > 0 ? undefined : `${running.name}: ${problem}`));
    return results[0] as Value;
  }

  async until(checker: string, problem: () => string | undefined): Promise<void> {
    for (let waitedMs = 0, last = problem(); last !== undefined; waitedMs += POLL_MS, last = problem()) {
      this.expect(checker, waitedMs < PATIENCE_MS, `after ${PATIENCE_MS / 1_000} s: ${last}`);
      await this.pass(POLL_MS);
    }
  }

  /** Lets virtual time pass. @throws RunOver if a checker has found a violation */
  async pass(durationMs: number): Promise<void> {
    if (this.world.violation !== undefined) throw new RunOver();
    await this.world.time.pass(durationMs * 1_000);
  }

  /**
   * Whether an instance that starts now gets the setting `voters`. With discovery, that many empty instances found a
   * second cluster if they reach no member. So they start without it when faults may cut them off.
   */
  #mayHaveNumber(): boolean {
    if (this.discovery === undefined) return this.hasOneName;
    const emptyCount = this.copies.filter(({ machine }) => machine.membership === undefined).length;
    if (!this.hasFormed || this.isHealthy || emptyCount < this.voterCount) return true;
    this.count("starts that may only join");
    return false;
  }

  #unlist(copies: readonly Copy[]): void {
    this.copies = this.copies.filter((copy) => !copies.includes(copy));
    this.#updateNames();
  }

  /** Updates the simulated DNS after a random delay. Like a real one, it lists the addresses of a name in any order. */
  #updateNames(): void {
    this.world.time.after(this.random.below(NAME_DELAY_MS_MAX * 1_000), () => {
      const { names } = this.world.network;
      const started = this.copies.filter(({ machine }) => machine.placement !== undefined);
      names.clear();
      for (const { host } of started) names.set(`copy-${host}`, [`10.0.0.${host}`]);
      names.set("app", this.random.shuffled([...names.values()].flat()));
    });
  }
}

/** A step of a simulated run: something that happens to a deployment whose instances are all ready. */
export type Step = (deployment: Deployment) => Promise<void>;
