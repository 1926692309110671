import type { Membership, NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import type { SimulatedClient } from "../cluster/simulated-client.ts";
import type { World } from "../cluster/world.ts";
import { MembershipTasks, type OperationName, type TaskStep } from "./operator-tasks.ts";

const CALL_DEADLINE_MS = 8_000;
/** An operator's call with an unknown outcome has certainly either taken effect or failed after this time. */
const SETTLING_US = 30_000_000;

/** Administers the cluster with a client of its own, one task at a time. Its calls may fail. */
export class Operator {
  readonly #world: World;
  readonly #client: SimulatedClient;
  readonly #membershipTasks: MembershipTasks;
  #connected: AspenClient | undefined;
  #isBusy = false;
  #isStopping = false;
  #unsettledUntilUs = 0;
  /** Successful calls, by name. */
  readonly counts: Partial<Record<OperationName, number>> = {};

  constructor(world: World, nodeCount: number) {
    this.#world = world;
    this.#client = world.addClient("operator");
    this.#membershipTasks = new MembershipTasks(world, nodeCount);
  }

  /** Whether no call of this operator can still change the membership. */
  get isSettled(): boolean {
    return !this.#isBusy && this.#world.time.nowUs >= this.#unsettledUntilUs;
  }

  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** Starts no new tasks. */
  stop(): void {
    this.#isStopping = true;
  }

  resume(): void {
    this.#isStopping = false;
  }

  /** Initializes the cluster, however often it has to try. */
  initialize(nodeIds: readonly NodeId[]): void {
    const records = nodeIds.map((nodeId) => this.#world.node(nodeId).record);
    this.#client.run(async () => {
      for (;;) {
        try {
          this.#connected = await this.#client.connect();
          await this.#connected.cluster.init(records);
          this.#count("init");
          return;
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          await this.#disconnect();
          if (error.code === "already_initialized") {
            this.#count("init");
            return;
          }
          await this.#client.sleep(500);
        }
      }
    });
  }

  /** Starts a leadership transfer. Returns `false` if the operator is busy or stopped. */
  transferLeadership(random: SeededRandom): boolean {
    const nodeId = random.below(2) === 0 ? undefined : this.#pickVoter(random);
    const step: TaskStep = {
      name: "transferLeadership",
      call: (cluster) => cluster.transferLeadership(nodeId, { deadlineMs: CALL_DEADLINE_MS }),
    };
    return this.#start([step]);
  }

  /** Triggers a snapshot on a random node, which need not be the leader. Returns `false` if no node is initialized. */
  takeSnapshot(random: SeededRandom): boolean {
    const running = [...this.#world.nodes.values()].filter(({ node }) => node?.isInitialized === true);
    if (running.length === 0) return false;
    const node = random.pick(running);
    const controller = node.node?.controller;
    const process = node.process;
    if (controller === undefined || process === undefined) return false;
    process.run(() => {
      controller.triggerSnapshot({ deadlineMs: CALL_DEADLINE_MS }).then(
        () => this.#count("takeSnapshot"),
        (error: unknown) => {
          if (!(error instanceof AspenError)) throw error;
        },
      );
    });
    return true;
  }

  /** Starts a random change of the membership. Returns its description, or `undefined` if none was started. */
  changeMembership(random: SeededRandom): string | undefined {
    if (this.#isBusy || this.#isStopping) return undefined;
    const membership = this.#latestMembership();
    if (membership === undefined) return undefined;
    const task = this.#membershipTasks.draw(membership, random);
    if (task !== undefined) this.#start(task.steps);
    return task?.text;
  }

  #latestMembership(): Membership | undefined {
    return this.#world.leader?.membership;
  }

  #pickVoter(random: SeededRandom): NodeId | undefined {
    const membership = this.#latestMembership();
    return membership === undefined ? undefined : random.pick(membership.voters);
  }

  #start(steps: readonly TaskStep[]): boolean {
    if (this.#isBusy || this.#isStopping) return false;
    this.#isBusy = true;
    this.#client.run(async () => {
      try {
        for (const step of steps) if (!this.#isStopping && !(await this.#runStep(step))) return;
      } finally {
        this.#isBusy = false;
      }
    });
    return true;
  }

  async #runStep({ name, call }: TaskStep): Promise<boolean> {
    try {
      this.#connected ??= await this.#client.connect();
      await call(this.#connected.cluster);
      this.#count(name);
      this.#world.trace.note("operator", "operator", `${name}: done`);
      return true;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#unsettledUntilUs = this.#world.time.nowUs + SETTLING_US;
      this.#world.trace.note("operator", "operator", `${name}: ${error.code}, ${error.message}`);
      await this.#disconnect();
      return false;
    }
  }

  async #disconnect(): Promise<void> {
    const connected = this.#connected;
    this.#connected = undefined;
    await connected?.close();
  }

  #count(name: OperationName): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
