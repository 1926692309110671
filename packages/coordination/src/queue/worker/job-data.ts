import type { TransactionOperation } from "@aspenjs/api";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { entriesUnder } from "../../holds/claims.ts";
import { retryInOutage } from "../../retry.ts";
import { isFull, waitForSpace } from "../full-store.ts";
import { lastUnder } from "../jobs/find.ts";
import { dataPrefix } from "../jobs/job-steps.ts";
import { messageOf } from "../problems.ts";
import { NO_BYTES, prefixRange, stampIn } from "../queue-keys.ts";
import { JSON_CODEC, type AnyQueue } from "../queue-parts.ts";
import type { ClaimedJob } from "./claimed-job.ts";
import type { WorkerParts } from "./worker-parts.ts";

/** The most steps of one job. It is limited because the transaction that ends the job must delete all their results. */
const STEPS_MAX = 5_000;
const PROGRESS_BYTES_MAX = 4_096;

interface DataHost {
  readonly claimed: ClaimedJob;
  readonly signal: AbortSignal;
  readonly startedAt: number | undefined;
  /** Sends steps with the worker's next transaction. They take effect only if the worker still has the job. */
  write(steps: readonly TransactionOperation[]): Promise<void>;
  untilOwnershipConfirmed(): Promise<void>;
}

/** The value of a step's key. `reads` names what the handler has read through `tx` while this and other steps ran. */
export interface StoredStep {
  readonly result?: unknown;
  readonly reads?: readonly string[] | undefined;
}

type Parts = Pick<WorkerParts<unknown>, "report"> & { readonly queue: AnyQueue };

/** What a handler stores before its job ends: the results of steps, and its progress. */
export class JobData {
  /** The part of the key, under `job-data/`, below which this job's step results and status are stored. */
  readonly origin: string;
  /** The writes of step results for which a full store had no room. They are sent again with the job's outcome. */
  readonly unstored: TransactionOperation[] = [];
  progress: unknown;
  readonly #parts: Parts;
  readonly #host: DataHost;
  readonly #prefix: string;
  #stored: Promise<Map<string, Uint8Array>> | undefined;
  #runningCount = 0;
  #lastReport = Promise.resolve();
  #isReportWaiting = false;

  constructor(parts: Parts, host: DataHost) {
    const { origin, key } = host.claimed;
    this.#parts = parts;
    this.#host = host;
    this.origin = origin ?? stampIn(key);
    this.#prefix = dataPrefix(parts.queue.keys, this.origin);
    if (origin === undefined) this.#stored = Promise.resolve(new Map());
  }

  /**
   * Returns the stored result of a step, after running it if there is none. Even the first run gets the result decoded
   * from JSON, so that all runs see the same value.
   */
  async step(name: string, run: () => Promise<Uint8Array>): Promise<StoredStep> {
    const { signal } = this.#host;
    const key = `${this.#prefix}steps/${name}`;
    const stored = await (this.#stored ??= this.#read());
    if (!stored.has(key)) {
      await this.#host.untilOwnershipConfirmed();
      throwIfAborted(signal);
      if (stored.size + this.#runningCount >= STEPS_MAX) {
        throw new AspenError("batch_too_large", `a job has at most ${STEPS_MAX} steps; add further jobs instead`);
      }
      this.#runningCount += 1;
      try {
        const value = await run();
        await this.#store({ kind: "set", key, value });
        stored.set(key, value);
      } finally {
        this.#runningCount -= 1;
      }
    }
    return JSON_CODEC.decode(stored.get(key) ?? NO_BYTES) as StoredStep;
  }

  /**
   * Stores the result of a step. A full store may have no room for it until this very job ends. So after a second try
   * the job goes on, and keeps the result in memory. Waiting longer would not protect the result from a crash either.
   */
  async #store(step: TransactionOperation): Promise<void> {
    const { queue, report } = this.#parts;
    const { signal } = this.#host;
    for (let isLastTry = this.unstored.length > 0; ; isLastTry = true) {
      try {
        return await this.#host.write([step]);
      } catch (error) {
        if (!isFull(error)) throw error;
        if (isLastTry) {
          if (this.unstored.push(step) === 1) report(error);
          return;
        }
      }
      await waitForSpace(queue.context, signal);
    }
  }

  /**
   * Stores the job's progress. Only one such write is under way at a time, and the next one carries the latest value.
   */
  report(progress: unknown): Promise<void> {
    try {
      const bytes = JSON_CODEC.encode({ progress });
      if (bytes.byteLength > PROGRESS_BYTES_MAX) throw new Error(`it exceeds ${PROGRESS_BYTES_MAX} bytes`);
      this.progress = (JSON_CODEC.decode(bytes) as { progress?: unknown }).progress;
    } catch (cause) {
      // A value that cannot be stored is only reported, so that it does not fail the job.
      this.#parts.report(
        new AspenError("invalid_request", `the progress cannot be stored: ${messageOf(cause)}`, { cause }),
      );
    }
    if (this.#isReportWaiting) return this.#lastReport;
    this.#isReportWaiting = true;
    this.#lastReport = this.#lastReport.then(() => {
      this.#isReportWaiting = false;
      const value = JSON_CODEC.encode({ startedAt: this.#host.startedAt, progress: this.progress });
      return this.#host.write([{ kind: "set", key: `${this.#prefix}status`, value }]).catch((error: unknown) => {
        // `conflict` means that the attempt is over. It is not reported, because the outcome includes the last
        // progress.
        if (!AspenError.isCode(error, "conflict")) this.#parts.report(error);
      });
    });
    return this.#lastReport;
  }

  async #read(): Promise<Map<string, Uint8Array>> {
    const { context } = this.#parts.queue;
    const { signal } = this.#host;
    const entries = await retryInOutage(context, signal, () =>
      entriesUnder(context.store, `${this.#prefix}steps/`, { signal }),
    );
    // If the job's key is gone, its step results may have been deleted with it, and must not be taken for steps that
    // never ran. The write below makes the worker check its jobs, and rejects if it has lost this one.
    const own = await retryInOutage(context, signal, () =>
      lastUnder(this.#parts.queue, this.#host.claimed.key, { signal }),
    );
    if (own === undefined) await this.#host.write([{ kind: "scan", range: prefixRange(this.#prefix), limit: 0 }]);
    return new Map(entries.map(({ key, value }) => [key, value]));
  }
}
