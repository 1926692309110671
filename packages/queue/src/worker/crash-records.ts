/**
 * Keeps the count of crashes in the header of a claimed job. After repeated crashes, it schedules an isolated run,
 * during which the client runs no other job that was in a crash (QA1).
 */
import type { TransactionOperation } from "@aspenjs/kv";
import { isFull } from "../full-store.ts";
import { moveOne } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import type { JobHeader } from "../stored-job.ts";
import type { ClaimedJob } from "./claimed-job.ts";
import type { WorkerEvent } from "./core/messages.ts";
import { type Claim, returned } from "./outcomes.ts";
import type { CrashedJob, IsolatedRuns } from "./isolated-runs.ts";

interface CrashedAttempt {
  readonly claimed: ClaimedJob;
  readonly claim: Claim;
  readonly startedAt: number | undefined;
  readonly isOver: boolean;
  write(steps: readonly TransactionOperation[]): Promise<unknown>;
}

interface Host<Attempt> {
  readonly parts: { readonly queue: AnyQueue; readonly ttlMs: number };
  readonly pool: { readonly isolatedRuns: IsolatedRuns };
  readonly fail: (error: unknown) => void;
  tell(event: WorkerEvent<Attempt>): void;
}

export class CrashRecords<Attempt extends CrashedAttempt> {
  readonly #host: Host<Attempt>;
  readonly #attempt: Attempt;
  #crashedJob: CrashedJob | undefined;

  constructor(host: Host<Attempt>, attempt: Attempt) {
    this.#host = host;
    this.#attempt = attempt;
  }

  awaitIsolatedRun(): void {
    this.#host.pool.isolatedRuns.enqueue(this.#asCrashedJob());
  }

  /**
   * Stores that the job was in a crash, before its handler can cause the next one. The write also records whether this
   * run is isolated from other such jobs, because only a crash in an isolated run can make a job dead (QA1).
   */
  async record(): Promise<void> {
    const isPossiblePoison = this.#attempt.claimed.past === "possiblePoison";
    const { isIsolated, ready } = this.#host.pool.isolatedRuns.begin(this.#asCrashedJob(), isPossiblePoison);
    await Promise.all([ready, this.#rewrite(isIsolated)]);
  }

  /** Resets the job's count of crashes, because its handler has reached a sleep without causing another one. */
  clear(): void {
    this.#rewrite(false, { crashes: undefined }).catch(this.#host.fail);
  }

  leaveIsolatedRuns(): void {
    if (this.#crashedJob !== undefined) this.#host.pool.isolatedRuns.leave(this.#crashedJob);
    this.#crashedJob = undefined;
  }

  async #rewrite(isIsolated: boolean, change?: Partial<JobHeader>): Promise<void> {
    const { queue } = this.#host.parts;
    const { claimed, claim, startedAt = Math.floor(queue.context.clock.wallMs()) } = this.#attempt;
    const header = { ...claim.header, ...change, startedAt };
    const { steps, job } = returned(queue, { ...claim, header, unstored: [] }, isIsolated ? claimed.number : undefined);
    try {
      await this.#attempt.write([...steps, moveOne(claimed.place, claimed.key)]);
      claimed.noteRewritten(job);
    } catch (error) {
      // In a full store the job runs without this record, because running it may be what frees space.
      if (!isFull(error) && !this.#attempt.isOver) throw error;
    }
  }

  #asCrashedJob(): CrashedJob {
    const { claimed } = this.#attempt;
    return (this.#crashedJob ??= {
      crashCount: claimed.crashCount,
      lastStartedAt: claimed.job.header.startedAt ?? 0,
      ttlMs: this.#host.parts.ttlMs,
      onReady: () => this.#host.tell({ kind: "waitEnded", job: this.#attempt }),
      endIsolation: () => this.#rewrite(false).catch(this.#host.fail),
    });
  }
}
