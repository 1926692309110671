import type { ReadConsistency } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { ClientOptions, ProcessCluster } from "../process-cluster.ts";
import type { Operation } from "./operation.ts";
import { RandomCaller } from "./random-caller.ts";

const CALLERS_PER_CLIENT = 4;
const CALL_MS = 2_000;
const LAST_SCAN_MS = 30_000;
/**
 * How much longer than `loadMs` the load may last to reach `answeredMin`. A cluster that needs more has stopped
 * working.
 */
const EXTRA_LOAD_MS_MAX = 60_000;
/** Distance between the seeds of callers, so that runs with neighbouring seeds share no caller. */
const SEED_STRIDE = 100;

export interface HistoryOptions {
  readonly cluster: ProcessCluster;
  /** The options of the clients to connect. Each client gets several callers. */
  readonly clients: readonly ClientOptions[];
  readonly consistencies: readonly ReadConsistency[];
  readonly seed: number;
  readonly loadMs: number;
  /**
   * The load goes on until more than this many calls are answered, because a short history shows little. Default: 0.
   */
  readonly answeredMin?: number;
  /** Causes one fault, and returns its description. It is called repeatedly for as long as the load lasts. */
  readonly disturb: () => Promise<string>;
}

export interface RecordedHistory {
  readonly operations: readonly Operation[];
  readonly answeredCount: number;
  readonly disturbances: readonly string[];
  /** The final scan of all keys, after the last disturbance. The list is empty if that scan has failed. */
  readonly lastScans: readonly Operation[];
}

/** Runs many callers on few keys during repeated disturbances, and returns their calls with the answers. */
export async function recordHistory(options: HistoryOptions): Promise<RecordedHistory> {
  const { cluster, consistencies, seed, loadMs, answeredMin = 0, disturb } = options;
  const clients = await Promise.all(options.clients.map((each) => cluster.connect({ deadlineMs: CALL_MS, ...each })));
  const callers = clients.flatMap((client, which) =>
    Array.from({ length: CALLERS_PER_CLIENT }, (_, position) => {
      const number = which * CALLERS_PER_CLIENT + position;
      const random = new SeededRandom(seed * SEED_STRIDE + number);
      return new RandomCaller({
        store: client.store,
        name: String(number),
        random,
        consistencies,
        isReader: position % 2 === 1,
      });
    }),
  );
  let isStopping = false;
  const running = Promise.all(callers.map((caller) => caller.run(() => isStopping)));
  const disturbances: string[] = [];
  const endMs = performance.now() + loadMs;
  const hasEnough = (): boolean => answeredCountOf(callers) > answeredMin;
  while (performance.now() < endMs || (!hasEnough() && performance.now() < endMs + EXTRA_LOAD_MS_MAX)) {
    disturbances.push(await disturb());
  }
  isStopping = true;
  await running;
  const observer = await cluster.connect({ deadlineMs: LAST_SCAN_MS });
  const last = new RandomCaller({
    store: observer.store,
    name: "last",
    random: new SeededRandom(seed),
    consistencies: ["linearizable"],
    isReader: true,
  });
  await last.scan();
  const operations = [...callers, last].flatMap((caller) => caller.operations);
  return { operations, answeredCount: answeredCountOf([...callers, last]), disturbances, lastScans: last.operations };
}

function answeredCountOf(callers: readonly RandomCaller[]): number {
  const answered = callers.map(({ operations }) => operations.filter(({ endedMs }) => endedMs !== Infinity).length);
  return answered.reduce((sum, count) => sum + count, 0);
}
