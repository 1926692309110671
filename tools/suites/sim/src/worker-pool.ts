import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { canaryLaunch, type Canary } from "@aspenjs/canary";
import type { RunChoices } from "@aspenjs/simulation";
import type { StateKind } from "./state-directory.ts";
import type { SuiteName } from "./suites.ts";
import type { SeedCrash, SeedRequest, SeedResult, WorkerMessage } from "./worker-message.ts";

export interface WorkerOptions {
  /** A bug to plant into the code of the worker. */
  readonly canary?: Canary | undefined;
  /** The Node.js executable for the worker. Default: the one that runs this process. */
  readonly nodePath?: string | undefined;
}

export interface SimulateSeedsOptions extends WorkerOptions {
  readonly seeds: Iterable<number>;
  readonly workerCount: number;
  /** Simulate each seed twice and compare the traces. */
  readonly isTwice: boolean;
  readonly choices?: RunChoices | undefined;
  /** Where the nodes keep their state. Default: memory. */
  readonly stateKind?: StateKind | undefined;
  /** Runs this simulation, such as `coordination` or `deploys`, instead of the general one. */
  readonly suite?: SuiteName | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Receives the result of each seed, and returns `false` to stop the search. */
  readonly onResult: (result: SeedResult) => boolean;
  /** Called if the simulation itself fails. Default: `simulateSeeds` throws after all other seeds. */
  readonly onCrash?: ((crash: SeedCrash) => void) | undefined;
}

const WORKER = fileURLToPath(new URL("worker.ts", import.meta.url));
/** There is one worker for each core, so helper threads of V8 would only compete with other workers. */
const WORKER_FLAGS = ["--single-threaded"];

/**
 * A worker process is replaced after this many seeds, because it leaks memory: Node.js never frees a signal of
 * `AbortSignal.any` that has a listener, and a killed node leaves such signals, which keep its whole run alive.
 */
const SEEDS_PER_PROCESS = 40;

/** A child process that simulates one seed at a time. */
export class SimulationWorker {
  readonly #process: ChildProcess;
  readonly #failed: Promise<never>;

  constructor({ canary, nodePath }: WorkerOptions = {}) {
    const launch = canary === undefined ? { execArgv: [], env: {} } : canaryLaunch(canary);
    this.#process = fork(WORKER, {
      execArgv: ["--conditions=@aspenjs/source", ...WORKER_FLAGS, ...launch.execArgv],
      env: { ...process.env, ...launch.env },
      ...(nodePath === undefined ? {} : { execPath: nodePath }),
    });
    this.#failed = new Promise((_resolve, reject) => {
      this.#process.once("error", reject);
      this.#process.once("exit", (code, signal) => {
        reject(new Error(`a simulation worker ended with ${signal ?? `exit code ${code}`}`));
      });
    });
    // This prevents an unhandled rejection, because the end of the process is an error only during a request.
    this.#failed.catch(() => {});
  }

  /** Has the worker simulate one seed. @throws Error if the process ends before it has answered */
  async simulate(request: SeedRequest): Promise<WorkerMessage> {
    const answer = once(this.#process, "message") as Promise<[WorkerMessage]>;
    // A send error is ignored, because it means that the process has ended, which rejects the race below.
    this.#process.send(request, () => {});
    const [message] = await Promise.race([answer, this.#failed]);
    return message;
  }

  stop(): void {
    this.#process.kill();
  }
}

/** Simulates seeds in several processes. @throws Error if a worker ends, or if a seed crashes without `onCrash` */
export async function simulateSeeds(options: SimulateSeedsOptions): Promise<void> {
  const { choices = {}, isTwice, stateKind = "memory", suite, signal, onResult } = options;
  const crashes: SeedCrash[] = [];
  const onCrash = options.onCrash ?? ((crash) => void crashes.push(crash));
  const stopped = Promise.withResolvers<void>();
  const stop = (): void => stopped.resolve();
  signal?.addEventListener("abort", stop, { once: true });
  const workers = Array.from({ length: options.workerCount }, () => new SimulationWorker(options));
  let isOver = false;
  // All workers take their seeds from one iterator.
  const iterator = options.seeds[Symbol.iterator]();
  const remaining: Iterable<number> = { [Symbol.iterator]: () => iterator };
  const work = async (first: SimulationWorker, position: number): Promise<void> => {
    let worker = first;
    let count = 0;
    for (const seed of remaining) {
      if (isOver) return;
      count += 1;
      if (count % SEEDS_PER_PROCESS === 0) {
        worker.stop();
        worker = new SimulationWorker(options);
        workers[position] = worker;
      }
      const message = await worker.simulate({ seed, choices, isTwice, stateKind, suite });
      if (message.kind === "crashed") onCrash(message.crash);
      else if (!onResult(message.result)) stop();
    }
  };
  try {
    await Promise.race([Promise.all(workers.map(work)), stopped.promise]);
  } finally {
    isOver = true;
    signal?.removeEventListener("abort", stop);
    for (const worker of workers) worker.stop();
  }
  if (crashes.length > 0) throw new Error(crashes.map(crashText).join("\n"));
}

/** Simulates all seeds. @returns the results in the order of the seeds */
export async function collectResults(
  options: Omit<SimulateSeedsOptions, "onCrash" | "onResult" | "signal">,
): Promise<readonly SeedResult[]> {
  const results: SeedResult[] = [];
  await simulateSeeds({ ...options, onResult: (result) => results.push(result) > 0 });
  return results.toSorted((left, right) => left.seed - right.seed);
}

export function crashText({ seed, error }: SeedCrash): string {
  return `seed ${seed} crashes the simulation: ${error}`;
}
