import type { TransactionOperation } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { Journal, type JournalChange, type JournalStore } from "@aspenjs/steps/internal";
import { messageOf } from "@aspenjs/steps/internal/errors";
import { entriesUnder, retryInOutage } from "@aspenjs/store-kit/internal/primitives";
import { isFull, waitForSpace } from "../full-store.ts";
import { lastUnder } from "../jobs/find.ts";
import { dataPrefix } from "../jobs/job-steps.ts";
import { prefixRange, stampIn } from "../queue-keys.ts";
import { type AnyQueue, JSON_CODEC } from "../queue-parts.ts";
import { journalSteps, readWaits } from "../jobs/stored-journal.ts";
import type { ClaimedJob } from "./claimed-job.ts";
import type { WorkerParts } from "./worker-parts.ts";

const PROGRESS_BYTES_MAX = 4_096;

interface DataHost {
  readonly claimed: ClaimedJob;
  readonly signal: AbortSignal;
  readonly startedAt: number | undefined;
  readonly logTimeMs: number;
  /** Sends steps with the worker's next transaction. They take effect only if the worker still has the job. */
  write(steps: readonly TransactionOperation[]): Promise<unknown>;
}

type Parts = Pick<WorkerParts<unknown>, "report"> & { readonly queue: AnyQueue };

/** What a handler stores before its job ends: its journal, and its progress. */
export class JobData implements JournalStore {
  /** The part of the key, under `job-data/`, below which this job's step results and status are stored. */
  readonly origin: string;
  progress: unknown;
  /** The size of the records that this attempt has read and written. */
  byteLength = 0;
  readonly #parts: Parts;
  readonly #host: DataHost;
  readonly #prefix: string;
  readonly #unstored = new Map<string, TransactionOperation>();
  #journal: Promise<Journal> | undefined;
  #lastReport = Promise.resolve();
  #journalRead: Journal | undefined;
  #isReportWaiting = false;

  constructor(parts: Parts, host: DataHost) {
    const { origin, key } = host.claimed;
    this.#parts = parts;
    this.#host = host;
    this.origin = origin ?? stampIn(key);
    this.#prefix = dataPrefix(parts.queue.keys, this.origin);
    if (origin === undefined) this.#journal = Promise.resolve(new Journal(this, []));
  }

  /** The changes of the journal for which a full store had no room. They are sent again with the job's outcome. */
  get unstored(): TransactionOperation[] {
    return [...this.#unstored.values()];
  }

  /** The field `asleep` for the job's header. It must not name a sleep that starts anew. */
  get asleep(): string | undefined {
    return this.#journalRead === undefined ? this.#host.claimed.job.header.asleep : this.#journalRead.sleptOut;
  }

  /** Makes the transaction that stores the job's outcome also make these changes of the journal. */
  changeWithOutcome(changes: readonly JournalChange[]): void {
    for (const step of journalSteps(this.#prefix, changes)) this.#unstored.set(step.key, step);
  }

  /** Returns the job's journal, which is read once in an attempt. */
  readJournal(): Promise<Journal> {
    return (this.#journal ??= this.#read());
  }

  /** Reads which waits `wake` has ended since the journal was read. */
  async readWakes(): Promise<void> {
    const { queue } = this.#parts;
    const { signal } = this.#host;
    // The handler gets the error of a journal that cannot be read.
    const journal = await this.#journal?.catch(() => undefined);
    if (journal === undefined) return;
    const waits = await retryInOutage(queue.context, signal, () => readWaits(queue, this.origin, { signal }));
    for (const { name, wait } of waits) journal.noteWoken(name, wait);
  }

  /** Reports the error of a background write, unless it is the `conflict` which says that the attempt is over. */
  onError(error: unknown): void {
    if (!AspenError.isCode(error, "conflict")) this.#parts.report(error);
  }

  /**
   * Stores a record of the journal. A full store may have no room for it until this very job ends. So after a second try
   * the job goes on, and keeps the record in memory. Waiting longer would not protect it from a crash either.
   */
  async store(path: string, value: Uint8Array | undefined): Promise<void> {
    const key = this.#prefix + path;
    const step: TransactionOperation = value === undefined ? { kind: "delete", key } : { kind: "set", key, value };
    const { queue, report } = this.#parts;
    const { signal } = this.#host;
    this.byteLength += value?.byteLength ?? 0;
    const wasFull = this.#unstored.size > 0;
    this.#unstored.delete(key);
    for (let isLastTry = wasFull; ; isLastTry = true) {
      try {
        return void (await this.#host.write([step]));
      } catch (error) {
        if (!isFull(error)) throw error;
        if (isLastTry) {
          if (this.#unstored.set(key, step).size === 1 && !wasFull) report(error);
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
      return this.#host.write([{ kind: "set", key: `${this.#prefix}status`, value }]).then(
        () => undefined,
        (error: unknown) => this.onError(error),
      );
    });
    return this.#lastReport;
  }

  async #read(): Promise<Journal> {
    const { context } = this.#parts.queue;
    const { signal } = this.#host;
    const entries = await retryInOutage(context, signal, () => entriesUnder(context.store, this.#prefix, { signal }));
    // If the job's key is gone, its step results may have been deleted with it, and must not be taken for steps that
    // never ran. The write below makes the worker check its jobs, and rejects if it has lost this one.
    const own = await retryInOutage(context, signal, () =>
      lastUnder(this.#parts.queue, this.#host.claimed.key, { signal }),
    );
    if (own === undefined) await this.#host.write([{ kind: "scan", range: prefixRange(this.#prefix), limit: 0 }]);
    const journal = new Journal(
      this,
      entries.map(({ key, value }) => [key.slice(this.#prefix.length), value] as const),
    );
    const { asleep } = this.#host.claimed.job.header;
    if (asleep !== undefined) journal.noteSleptOut(asleep, Math.floor(this.#host.logTimeMs));
    for (const { value } of entries) this.byteLength += value.byteLength;
    return (this.#journalRead = journal);
  }
}
