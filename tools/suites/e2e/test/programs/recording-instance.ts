/** An embedded instance that makes random calls and records them. Its arguments are its options as JSON, and a seed. */
import { setTimeout as sleep } from "node:timers/promises";
import { open, type OpenOptions } from "@aspenjs/embedded";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Operation } from "../../src/history/operation.ts";
import { RandomCaller } from "../../src/history/random-caller.ts";
import { offer } from "../../src/instance-process.ts";

export type RecordingInstance = typeof functions;

const READS_IN_TURN_MAX = 16;
const PAUSE_MS_MAX = 60;

const [options = "", seed = ""] = process.argv.slice(2);
const aspen = await open(JSON.parse(options) as OpenOptions);
const random = new SeededRandom(Number(seed));
const shared = { store: aspen.store, name: seed, random, consistencies: ["linearizable"] } as const;
const reader = new RandomCaller({ ...shared, isReader: true });
const writer = new RandomCaller({ ...shared, isReader: false });
const running: Promise<void>[] = [];
let lastWrite = Promise.resolve();
let isWriting = true;
let isStopping = false;

const functions = {
  ready: async () => {},
  async lead() {
    await aspen.cluster.transferLeadership(aspen.nodeId);
    return (await aspen.cluster.currentState()).membership.voters.length;
  },
  begin: async () => void running.push(repeat(readInOneTurn), repeat(write)),
  async stopWriting() {
    isWriting = false;
    await lastWrite;
  },
  async resumeWriting() {
    isWriting = true;
  },
  /** Returns the numbers of answered reads and of acknowledged changes. */
  progress: async () => ({
    reads: reader.operations.length,
    changes: writer.operations.filter(({ change }) => change?.revision !== undefined).length,
  }),
  async end(): Promise<Operation[]> {
    isStopping = true;
    await Promise.all(running);
    return [...reader.operations, ...writer.operations];
  },
};
offer(functions);

/** Does not wait for the answers, so that an instance that is cut off keeps getting new reads. */
async function readInOneTurn(): Promise<void> {
  running.push(...Array.from({ length: 1 + random.below(READS_IN_TURN_MAX) }, () => reader.callOnce()));
}

function write(): Promise<void> {
  if (isWriting) lastWrite = writer.callOnce();
  return lastWrite;
}

async function repeat(step: () => Promise<void>): Promise<void> {
  for (;;) {
    await sleep(random.below(PAUSE_MS_MAX));
    if (isStopping) return;
    await step();
  }
}
