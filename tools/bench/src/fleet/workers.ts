import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import type { Target } from "./members.ts";
import type { Order, Report } from "./worker.ts";

/** A client of Aspen may connect to all three nodes, and many systems allow a process 10,240 file descriptors. */
const CLIENTS_PER_WORKER = 2_500;

export interface FleetShape {
  readonly clients: number;
  readonly ttlSeconds: number;
  /** Clients that connect at the same time. */
  readonly concurrency: number;
}

/** The processes that hold the clients. They take one order at a time. */
export class Workers {
  readonly #shape: FleetShape;
  readonly #children: readonly ChildProcess[];

  constructor(shape: FleetShape) {
    this.#shape = shape;
    const length = Math.ceil(shape.clients / CLIENTS_PER_WORKER);
    this.#children = Array.from({ length }, () => fork(new URL("./worker.ts", import.meta.url)));
  }

  async join(target: Target): Promise<void> {
    const { clients, ttlSeconds } = this.#shape;
    const { length } = this.#children;
    const concurrency = Math.ceil(this.#shape.concurrency / length);
    const all = Array.from({ length: clients }, (_, number) => number);
    const joined = this.#children.map((child, position) => {
      const numbers = all.filter((number) => number % length === position);
      return send(child, { kind: "join", target, numbers, ttlSeconds, concurrency });
    });
    await Promise.all(joined);
  }

  async order(order: Order): Promise<Report> {
    const reports = await Promise.all(this.#children.map((child) => send(child, order)));
    return {
      arrivalsMs: reports.flatMap(({ arrivalsMs }) => arrivalsMs),
      faults: reports.flatMap(({ faults }) => faults),
    };
  }

  async stop(): Promise<void> {
    const running = this.#children.filter((child) => child.kill("SIGKILL"));
    await Promise.all(running.map((child) => once(child, "exit")));
  }
}

function send(child: ChildProcess, order: Order): Promise<Report> {
  return new Promise((resolve, reject) => {
    const onExit = (): void => reject(new Error("a process with clients has ended"));
    child.once("exit", onExit).once("message", (report: Report) => {
      child.off("exit", onExit);
      resolve(report);
    });
    child.send(order);
  });
}
