/**
 * Counts the syncs, messages, promises and written bytes of a program's main thread, and of the threads of its embedded
 * nodes. Each thread loads this module before any other.
 *
 * Plain counts would depend on the speed of the machine: timers start background work, a slow sync sends the next one
 * to the thread pool, and the number of messages that a thread finds at once depends on how far another has got. So
 * the clocks of all threads are frozen from the start. After `beginTurns`, the threads take turns: one runs until it
 * is idle, while the others are blocked. The clocks advance by a millisecond when none can go on.
 *
 * The probe wraps `node:fs`, so it counts what the log writes. It does not see SQLite, whose flushes are background
 * work.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import importedTimers from "node:timers";
import timerPromises from "node:timers/promises";
import { promiseHooks } from "node:v8";
import threads from "node:worker_threads";

/** The index of each value in the array that all threads share. */
const SLOTS = { syncs: 0, messages: 1, sends: 2, promises: 3, bytes: 4, running: 5, elapsedMs: 6, nodes: 7 } as const;
/** The place of the main thread in the order of turns. The nodes follow, in the order in which they were started. */
const PROGRAM = 0;
const PLACE_NAME = "cost-probe-place";
const SHARED_NAME = "cost-probe";
/** These two limits only serve to detect a hang. */
const TURN_MS_MAX = 120_000;
const TURNS_MAX = 5_000;
const NEVER_MS = 2 ** 31 - 1;
const FOUNDING_STEP_MS = 10;
const START_MS = 1_000;
const WALL_START_MS = Date.UTC(2030, 0);

export type Counts = Record<"syncs" | "messages" | "sends" | "promises" | "bytes", number>;
type Call = (...parts: unknown[]) => unknown;

const self = threads.isMainThread ? PROGRAM : Number(threads.getEnvironmentData(PLACE_NAME));
if (self === PROGRAM) threads.setEnvironmentData(SHARED_NAME, new Int32Array(new SharedArrayBuffer(32)));
const shared = threads.getEnvironmentData(SHARED_NAME) as Int32Array;
const channel = new threads.BroadcastChannel(SHARED_NAME).unref();
const timers = new Map<unknown, { readonly dueMs: number; readonly fire: () => void }>();
let isCounting = true;
let isFounding = false;

probeWork();
await probeFiles();
const openingLimit = self === PROGRAM ? setTimeout(failOpening, TURN_MS_MAX) : undefined;
const foundingSteps = setInterval(stepFounding, FOUNDING_STEP_MS).unref();
stopTime();
syncBuiltinESMExports();
if (self === PROGRAM) probeNodeThread();
else channel.addEventListener("message", joinTurns);

/** Lets the clocks run until `beginTurns`, because several nodes need their timers to found a cluster. */
export function beginFounding(): void {
  isFounding = true;
}

/** Returns how many threads of nodes have been started. */
export function nodeCount(): number {
  return Atomics.load(shared, SLOTS.nodes);
}

/** Makes the threads run in turns. The program calls this once its nodes are open, and must end by being killed. */
export function beginTurns(): void {
  clearInterval(foundingSteps);
  channel.postMessage("begin");
  passTurn();
  clearTimeout(openingLimit);
}

/** Calls `begin`, runs the threads in turns until `isDone` is true and no more messages flow, and returns the costs. */
export function countUntil(begin: () => void, isDone: () => boolean): Promise<Counts> {
  const { promise, resolve, reject } = Promise.withResolvers<Counts>();
  const turn = (before: Counts, turnsLeft: number): void => {
    const traffic = trafficCount();
    untilIdle(() => {
      passTurn();
      const isQuiet = trafficCount() === traffic;
      if (isQuiet && isDone()) return resolve(countsSince(before));
      if (turnsLeft === 0) return reject(new Error("the operation does not end while the clock stands still"));
      if (isQuiet) Atomics.add(shared, SLOTS.elapsedMs, 1);
      turn(before, turnsLeft - 1);
    });
  };
  // Counting starts in the next turn of the event loop, so that the promises of the caller's `await` are left out.
  setImmediate(() => {
    const before = countsSince({ syncs: 0, messages: 0, sends: 0, promises: 0, bytes: 0 });
    begin();
    turn(before, TURNS_MAX);
  });
  return promise;
}

/** Runs `work` without counting, for the promises that the measuring program itself creates. */
export function uncounted<Value>(work: () => Value): Value {
  isCounting = false;
  const value = work();
  isCounting = true;
  return value;
}

function countsSince(before: Counts): Counts {
  const since = (name: keyof Counts): number => Atomics.load(shared, SLOTS[name]) - before[name];
  return {
    syncs: since("syncs"),
    messages: since("messages"),
    sends: since("sends"),
    promises: since("promises"),
    bytes: since("bytes"),
  };
}

function count(name: keyof Counts, amount = 1): void {
  if (isCounting) Atomics.add(shared, SLOTS[name], amount);
}

function trafficCount(): number {
  return Atomics.load(shared, SLOTS.messages) + Atomics.load(shared, SLOTS.sends);
}

function stepFounding(): void {
  if (isFounding) Atomics.add(shared, SLOTS.elapsedMs, FOUNDING_STEP_MS);
  fireDueTimers();
}

function joinTurns(): void {
  clearInterval(foundingSteps);
  waitForTurn();
  runNodeTurns();
}

function runNodeTurns(): void {
  untilIdle(() => {
    passTurn();
    runNodeTurns();
  });
}

function passTurn(): void {
  Atomics.store(shared, SLOTS.running, (self + 1) % (nodeCount() + 1));
  Atomics.notify(shared, SLOTS.running);
  waitForTurn();
}

function waitForTurn(): void {
  for (;;) {
    const running = Atomics.load(shared, SLOTS.running);
    if (running === self) return;
    if (Atomics.wait(shared, SLOTS.running, running, TURN_MS_MAX) === "timed-out") {
      throw new Error("another thread does not end its turn");
    }
  }
}

/**
 * Fires the due timers, and calls `then` once this thread is idle: when two turns of its event loop, each of which
 * polls the message ports, have left no timer, immediate or I/O request under way.
 */
function untilIdle(then: () => void, idleTurns = 0): void {
  setImmediate(() => {
    const isBusy = fireDueTimers() > 0 || process.getActiveResourcesInfo().some((kind) => /^Immediate|Req/.test(kind));
    if (idleTurns >= 2 && !isBusy) then();
    else untilIdle(then, isBusy ? 0 : idleTurns + 1);
  });
}

function fireDueTimers(): number {
  const due = [...timers].filter(([, { dueMs }]) => dueMs <= elapsedMs());
  for (const [timer, { fire }] of due) if (timers.delete(timer)) fire();
  return due.length;
}

function elapsedMs(): number {
  return Atomics.load(shared, SLOTS.elapsedMs);
}

function failOpening(): never {
  throw new Error(
    "a node does not open. The start of a lone node must not wait for a timer, because its clock stands still",
  );
}

/** Wraps a method with `around`. A proxy is used, because it keeps the properties that `promisify` looks for. */
function wrap(owner: object, name: string, around: (call: Call, parts: unknown[], receiver: unknown) => unknown): void {
  const apply = (target: Call, receiver: unknown, parts: unknown[]): unknown =>
    around((...given) => Reflect.apply(target, receiver, given), parts, receiver);
  Reflect.set(owner, name, new Proxy(Reflect.get(owner, name) as Call, { apply }));
}

function probeWork(): void {
  promiseHooks.onInit(() => count("promises"));
  wrap(threads.MessagePort.prototype, "postMessage", (call, parts) => {
    count("messages");
    return call(...parts);
  });
  wrap(Socket.prototype, "write", (call, parts) => {
    if (parts[0] instanceof Uint8Array) count("sends", frameCountOf(parts[0]));
    return call(...parts);
  });
}

/**
 * Counts the frames of the transport in one write, each of which begins with its length as a varint. The writes
 * themselves are not counted, because whether two frames share one depends on the connection's earlier traffic.
 */
function frameCountOf(bytes: Uint8Array): number {
  let frames = 0;
  for (let at = 0; at < bytes.byteLength; frames += 1) {
    const lengthBytes = bytes.subarray(at).findIndex((byte) => byte < 0x80) + 1;
    if (lengthBytes === 0) break;
    at += lengthBytes + bytes.subarray(at, at + lengthBytes).reduceRight((sum, byte) => 0x80 * sum + (byte & 0x7f), 0);
  }
  return frames;
}

async function probeFiles(): Promise<void> {
  const handle = await fs.promises.open(import.meta.filename);
  const handles = Object.getPrototypeOf(handle) as object;
  await handle.close();
  for (const name of ["write", "writev", "writeSync", "writevSync"]) {
    wrap(fs, name, (call, parts) => {
      countWrite(Number(parts[0]), parts.slice(1));
      return call(...parts);
    });
  }
  for (const name of ["write", "writev", "writeFile"]) {
    wrap(handles, name, (call, parts, file) => {
      countWrite((file as typeof handle).fd, parts);
      return call(...parts);
    });
  }
  const countSync = (call: Call, parts: unknown[]): unknown => {
    count("syncs");
    return call(...parts);
  };
  for (const name of ["fsync", "fdatasync", "fsyncSync", "fdatasyncSync"]) wrap(fs, name, countSync);
  for (const name of ["sync", "datasync"]) wrap(handles, name, countSync);
}

function countWrite(descriptor: number, [data, offset, byteLength]: unknown[]): void {
  const sizes = [data].flat().map((part) => Buffer.byteLength(part as Buffer));
  const givenBytes = sizes.reduce((sum, size) => sum + size, 0);
  const skippedBytes = ArrayBuffer.isView(data) && typeof offset === "number" ? offset : 0;
  count("bytes", typeof byteLength === "number" ? byteLength : givenBytes - skippedBytes);
  // On Linux the log opens its files with `O_DSYNC`, so a write to such a file also counts as a sync.
  if (process.platform !== "linux") return;
  const flags = /flags:\s+(\d+)/.exec(fs.readFileSync(`/proc/self/fdinfo/${descriptor}`, "utf8"))?.[1] ?? "";
  if ((Number.parseInt(flags, 8) & fs.constants.O_DSYNC) !== 0) count("syncs");
}

function stopTime(): void {
  performance.now = () => START_MS + elapsedMs();
  Date.now = () => WALL_START_MS + elapsedMs();
  wrap(globalThis, "setTimeout", (call, [callback, delayMs = 0, ...parts]) => {
    const timer = call(() => {}, NEVER_MS);
    timers.set(timer, { dueMs: elapsedMs() + Math.max(1, Number(delayMs)), fire: () => (callback as Call)(...parts) });
    return timer;
  });
  wrap(globalThis, "clearTimeout", (call, [timer]) => {
    timers.delete(timer);
    return call(timer);
  });
  // Intervals and imported timers never fire here, because only background work uses them.
  wrap(globalThis, "setInterval", (call) => call(() => {}, NEVER_MS));
  wrap(importedTimers, "setTimeout", (call) => call(() => {}, NEVER_MS));
  wrap(timerPromises, "setTimeout", () => new Promise(() => {}));
}

function probeNodeThread(): void {
  threads.Worker = class extends threads.Worker {
    constructor(script: string | URL, options: threads.WorkerOptions = {}) {
      const probe = options.name === "aspen-node" ? ["--import", import.meta.url] : [];
      if (probe.length > 0) threads.setEnvironmentData(PLACE_NAME, Atomics.add(shared, SLOTS.nodes, 1) + 1);
      super(script, { ...options, execArgv: [...(options.execArgv ?? []), ...probe] });
    }
  };
}
