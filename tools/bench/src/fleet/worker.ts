/** A process with a part of the fleet. `workers.ts` calls it. */
import { callTimes } from "../harness/callers.ts";
import { offer } from "../harness/child-program.ts";
import { machineMs } from "../harness/process-usage.ts";
import { join, type Register, type Target } from "./members.ts";

export type FleetWorker = typeof functions;

export interface Fault {
  readonly what: "lease" | "watch" | "write";
  readonly message: string;
}

const CHANGE_MS_MAX = 60_000;

const members: Register[] = [];
const faults: Fault[] = [];
const changes = new Map<string, { readonly arrivalsMs: number[]; readonly all: PromiseWithResolvers<void> }>();

function changeOf(value: string) {
  const change = changes.get(value) ?? { arrivalsMs: [], all: Promise.withResolvers<void>() };
  changes.set(value, change);
  return change;
}

function onChange(value: string): void {
  const { arrivalsMs, all } = changeOf(value);
  if (arrivalsMs.push(machineMs()) === members.length) all.resolve();
}

function onFault(what: Fault["what"], error: unknown): void {
  faults.push({ what, message: String(error) });
}

const functions = {
  join: (target: Target, numbers: readonly number[], ttlSeconds: number, concurrency: number) =>
    callTimes(concurrency, numbers.length, async (position) => {
      const register = await join(target, { number: Number(numbers[position]), ttlSeconds, onChange, onFault });
      await register();
      members.push(register);
    }),
  async register(): Promise<void> {
    await Promise.all(members.map((register) => register().catch((error: unknown) => onFault("write", error))));
  },
  /** Returns when each member received the change, by `machineMs`. */
  async awaitChange(value: string): Promise<readonly number[]> {
    const { arrivalsMs, all } = changeOf(value);
    const timer = setTimeout(all.resolve, CHANGE_MS_MAX);
    await all.promise;
    clearTimeout(timer);
    return arrivalsMs;
  },
  /** Returns all faults since the start. */
  faults: () => faults,
};
offer(functions);
