/**
 * An instance of the bank in `backups/bank.ts`. It appends each acknowledged write to a journal outside its data
 * directory, so the test knows of that write also after a kill.
 */
import { appendFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { AspenError, open, type AspenClient, type OpenOptions } from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";

export type BankInstance = typeof functions;

export interface Load {
  /** The start of the ids of this instance's writes. */
  readonly name: string;
  readonly journal: string;
  readonly perSecond: number;
  readonly accountCount: number;
  readonly statementBytes: number;
}

/** A line of the journal. */
export interface Acknowledged {
  readonly key: string;
  /** Counts the writes of one instance. */
  readonly position: number;
  readonly sentMs: number;
  readonly acknowledgedMs: number;
}

export interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly cents: number;
}

/** One write in this many replaces the instance's statement, which is a large value. */
const STATEMENT_PERIOD = 250;
/** On a machine that is too busy for the rate, further writes are left out. Otherwise all would reach their deadlines. */
const PENDING_MAX = 50;

const warnings: { readonly code: unknown; readonly message: string }[] = [];
process.on("warning", ({ code, message }: Error & { code?: string }) => void warnings.push({ code, message }));
let opening: Promise<AspenClient> | undefined;
let isClosed = false;
const opened = (): Promise<AspenClient> => opening ?? Promise.reject(new Error("the instance is not open"));

const functions = {
  /** @returns how long `open` took, in milliseconds */
  async open(options: OpenOptions): Promise<number> {
    const startMs = performance.now();
    await (opening = open({ ...options, onWaiting() {} }));
    return performance.now() - startMs;
  },
  /** Starts the load, and resolves when its first write is acknowledged. */
  async load(load: Load): Promise<void> {
    const aspen = await opened();
    await new Promise<void>((resolve) => void sendAtRate(aspen, load, resolve));
  },
  /** The load goes on until `close` has resolved. @returns how long `close` took, in milliseconds */
  async close(): Promise<number> {
    const startMs = performance.now();
    await (await opened()).close();
    isClosed = true;
    return performance.now() - startMs;
  },
  warnings: async () => warnings,
};
offer(functions);

/** Sends each write when it is due, whether or not earlier ones have ended. */
async function sendAtRate(aspen: AspenClient, load: Load, onAcknowledged: () => void): Promise<void> {
  const startMs = performance.now();
  let pendingCount = 0;
  const send = async (position: number): Promise<void> => {
    const sentMs = Date.now();
    pendingCount += 1;
    try {
      const key = await write(aspen, load, position);
      const line: Acknowledged = { key, position, sentMs, acknowledgedMs: Date.now() };
      appendFileSync(load.journal, `${JSON.stringify(line)}\n`);
      onAcknowledged();
    } catch (error) {
      // A write that fails at a stop is not acknowledged, and may or may not be restored.
      if (!(error instanceof AspenError)) throw error;
    }
    pendingCount -= 1;
  };
  for (let position = 1; ; position += 1) {
    const pauseMs = startMs + (1_000 * position) / load.perSecond - performance.now();
    if (pauseMs > 0) await delay(pauseMs);
    if (isClosed) return;
    if (pendingCount < PENDING_MAX) void send(position);
  }
}

/** @returns the key that shows the write */
async function write(aspen: AspenClient, load: Load, position: number): Promise<string> {
  const { name, accountCount, statementBytes } = load;
  if (position % STATEMENT_PERIOD === 0) {
    await aspen.put(`statements/${name}`, `${position} ${name}`.padEnd(statementBytes));
    return `statements/${name}`;
  }
  const [from, to] = [position % accountCount, (position + 1 + (position % 7)) % accountCount];
  const transfer: Transfer = { from, to, cents: 1 + (position % 97) };
  const key = `transfers/${name}-${position}`;
  await aspen.transact((tx) => {
    tx.add(`accounts/${from}`, -transfer.cents);
    tx.add(`accounts/${to}`, transfer.cents);
    tx.put(key, JSON.stringify(transfer));
  });
  return key;
}
