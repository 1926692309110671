/**
 * A TCP proxy on loopback that holds all data back for the milliseconds in its argument. Unlike `tc netem`, it needs
 * neither root nor a kernel module. `route` takes a port, and returns a port that leads to it.
 */
import type { Socket } from "node:net";
import { offer } from "../harness/child-program.ts";
import { startRelay } from "../harness/relay.ts";

/** Timers are only exact to a millisecond, so the thread sleeps in steps of this length, and reads between them. */
const SLEEP_MS_MAX = 0.2;

const delayMs = Number(process.argv[2]);
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const waiting: { readonly dueMs: number; readonly deliver: () => void }[] = [];

const functions = { route: async (port: number) => (await startRelay(port, carry)).port };
export type DelayProxy = typeof functions;
offer(functions);

function carry(from: Socket, to: Socket): void {
  from.on("data", (bytes) => delay(() => to.write(bytes)));
  from.on("end", () => delay(() => to.end()));
}

function delay(deliver: () => void): void {
  if (waiting.push({ dueMs: performance.now() + delayMs, deliver }) === 1) setImmediate(deliverDue);
}

function deliverDue(): void {
  const leftMs = (): number => (waiting[0]?.dueMs ?? Infinity) - performance.now();
  Atomics.wait(neverNotified, 0, 0, Math.min(SLEEP_MS_MAX, leftMs()));
  while (leftMs() <= 0) waiting.shift()?.deliver();
  if (waiting.length > 0) setImmediate(deliverDue);
}
