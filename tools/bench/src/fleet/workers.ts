import { repeat } from "../harness/callers.ts";
import { ChildProgram } from "../harness/child-program.ts";
import type { Target } from "./members.ts";
import type { Order, Report } from "./worker.ts";

/**
 * The clients are spread over processes, because a client of Aspen may connect to all three nodes, and many systems
 * allow a process only 10,240 file descriptors.
 */
const CLIENTS_PER_WORKER = 2_500;

/** The processes that hold the clients. */
export class Workers {
  readonly #clients: number;
  readonly #children: readonly ChildProgram<Order, Report>[];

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
      return child.ask({ kind: "join", target, numbers, ttlSeconds, concurrency: Math.ceil(concurrency / length) });
    });
    await Promise.all(joined);
  }

  async order(order: Order): Promise<Report> {
    const reports = await Promise.all(this.#children.map((child) => child.ask(order)));
    return {
      arrivalsMs: reports.flatMap(({ arrivalsMs }) => arrivalsMs),
      faults: reports.flatMap(({ faults }) => faults),
    };
  }

  /** @returns when each client got the change */
  async awaitChange(value: string): Promise<readonly number[]> {
    const { arrivalsMs } = await this.order({ kind: "awaitChange", value });
    if (arrivalsMs.length === this.#clients) return arrivalsMs;
    throw new Error(`a change has arrived ${arrivalsMs.length} times at ${this.#clients} clients`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#children.map((child) => child.stop()));
  }
}
