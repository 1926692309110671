/** A process with a part of the fleet. It carries out the orders of `workers.ts`. */
import { inParallel } from "../harness/callers.ts";
import { answerOrders } from "../harness/child-program.ts";
import { join, type Register, type Target } from "./members.ts";

export type Order =
  | {
      readonly kind: "join";
      readonly target: Target;
      readonly numbers: readonly number[];
      readonly ttlSeconds: number;
      readonly concurrency: number;
    }
  | { readonly kind: "register" }
  | { readonly kind: "awaitChange"; readonly value: string }
  | { readonly kind: "report" };

export interface Report {
  /** When each member got the awaited change, by the monotonic clock of the machine. */
  readonly arrivalsMs: readonly number[];
  /** What has gone wrong since the start. */
  readonly faults: readonly { readonly what: "lease" | "watch" | "write"; readonly message: string }[];
}

const CHANGE_MS_MAX = 60_000;

const members: Register[] = [];
const faults: Report["faults"][number][] = [];
const changes = new Map<string, { readonly arrivalsMs: number[]; readonly all: PromiseWithResolvers<void> }>();

function changeOf(value: string) {
  const change = changes.get(value) ?? { arrivalsMs: [], all: Promise.withResolvers<void>() };
  changes.set(value, change);
  return change;
}

function onChange(value: string): void {
  const { arrivalsMs, all } = changeOf(value);
  if (arrivalsMs.push(Number(process.hrtime.bigint()) / 1e6) === members.length) all.resolve();
}

function onFault(what: Report["faults"][number]["what"], error: unknown): void {
  faults.push({ what, message: String(error) });
}

async function carryOut(order: Order): Promise<readonly number[]> {
  if (order.kind === "join") {
    const { target, ttlSeconds, concurrency } = order;
    const numbers = order.numbers.values();
    const joinSome = async (): Promise<void> => {
      for (const number of numbers) {
        const register = await join(target, { number, ttlSeconds, onChange, onFault });
        await register();
        members.push(register);
      }
    };
    await inParallel(concurrency, joinSome);
  }
  if (order.kind === "register") {
    await Promise.all(members.map((register) => register().catch((error: unknown) => onFault("write", error))));
  }
  if (order.kind !== "awaitChange") return [];
  const { arrivalsMs, all } = changeOf(order.value);
  const timer = setTimeout(all.resolve, CHANGE_MS_MAX);
  await all.promise;
  clearTimeout(timer);
  return arrivalsMs;
}

answerOrders(async (order: Order): Promise<Report> => ({ arrivalsMs: await carryOut(order), faults }));
