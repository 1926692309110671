import { repeat } from "../harness/callers.ts";
import { ChildProgram } from "../harness/child-program.ts";
import type { Target } from "./members.ts";
import type { Fault, FleetWorker } from "./worker.ts";

/**
 * The clients are spread over processes, because a client of Aspen may connect to all three nodes, and many systems
 * allow a process only 10,240 file descriptors.
 */
const CLIENTS_PER_WORKER = 2_500;

/** The processes that hold the clients. */
export class Workers {
  readonly #clients: number;
  readonly #children: readonly ChildProgram<FleetWorker>[];

  constructor(clients: number) {
    this.#clients = clients;
    const script = new URL("./worker.ts", import.meta.url);
    this.#children = repeat(Math.ceil(clients / CLIENTS_PER_WORKER), () => new ChildProgram(script));
  }

  /** @param concurrency clients that connect at the same time */
  async join(target: Target, ttlSeconds: number, concurrency: number): Promise<void> {
    const { length } = this.#children;
    const all = repeat(this.#clients, (number) => number);
    const joined = this.#children.map((child, position) => {
      const numbers = all.filter((number) => number % length === position);
      return child.call("join", target, numbers, ttlSeconds, Math.ceil(concurrency / length));
    });
    await Promise.all(joined);
  }

  async register(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.call("register")));
  }

  async faults(): Promise<readonly Fault[]> {
    return (await Promise.all(this.#children.map((child) => child.call("faults")))).flat();
  }

  /** @returns when each client got the change */
  async awaitChange(value: string): Promise<readonly number[]> {
    const arrivalsMs = (await Promise.all(this.#children.map((child) => child.call("awaitChange", value)))).flat();
    if (arrivalsMs.length === this.#clients) return arrivalsMs;
    throw new Error(`a change has arrived ${arrivalsMs.length} times at ${this.#clients} clients`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#children.map((child) => child.stop()));
  }
}
