/** Waits for the result of a job. Nothing here writes. */
import type { Revision } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { WaitOptions } from "@aspenjs/store-kit";
import { assertWaitOptions } from "@aspenjs/store-kit/internal/primitives";
import { errorOf } from "../migrations/job-headers.ts";
import type { Follower } from "../follow.ts";
import type { AnyQueue } from "../queue-parts.ts";
import type { StoredJob } from "../stored-job.ts";
import { findEnded, findLive, isBack, searchJob } from "./find.ts";
import { followJobs } from "./job-waits.ts";
import { searchSuccessor } from "./successors.ts";

type Watched = Awaited<ReturnType<Follower["read"]>>;

/** Waits for the result of the newest job with this id, which is the successor if there is one (QJ1). */
export async function awaitResult<Result>(
  queue: AnyQueue,
  id: string,
  onPending: (() => void) | undefined,
  options?: WaitOptions,
): Promise<Result> {
  assertWaitOptions(options);
  const job = new AwaitedJob(queue, id, options);
  const read = async (): Promise<Watched> => {
    const watched = await job.read();
    if (watched !== undefined) onPending?.();
    return watched;
  };
  await followJobs(queue.context, options?.signal, { read });
  if (job.ended === undefined) {
    if (job.predecessor === undefined && (await isBack(queue, id, options))) {
      return awaitResult(queue, id, onPending, options);
    }
    throw new AspenError(
      "not_found",
      job.liveRevision === 0
        ? "the job is unknown, or is no longer kept; results need the queue option keep.completed"
        : "the job was removed or replaced, or has ended and is not kept; results need the queue option keep.completed",
      { details: { id } },
    );
  }
  const { state, header } = job.ended;
  const cause = state === "cancelled" ? undefined : errorOf(header);
  if (state === "completed" && cause === undefined) return header.result as Result;
  throw new AspenError("conflict", `the job is ${state}${cause === undefined ? "" : `: ${cause.message}`}`, {
    details: { id, state },
    cause,
  });
}

/** Waits until a job ends. It watches the job's key, and searches for the job again whenever that key changes. */
class AwaitedJob implements Follower {
  ended: Awaited<ReturnType<typeof findEnded>>;
  /** The revision of the job's key when it was last seen before its end, or 0 if it never was. */
  liveRevision: Revision = 0;
  /** The job that had the id while the awaited one was its successor. Its result must not be taken. */
  predecessor: StoredJob | undefined;
  readonly #subject: readonly [queue: AnyQueue, id: string, options: WaitOptions | undefined];

  constructor(queue: AnyQueue, id: string, options: WaitOptions | undefined) {
    this.#subject = [queue, id, options];
  }

  async read(): Promise<Watched> {
    if (this.liveRevision > 0 && (await this.#hasEnded())) return undefined;
    const { entry: successor, revision } = await searchSuccessor(...this.#subject);
    if (this.liveRevision === 0 && successor !== undefined) {
      const live = await findLive(...this.#subject);
      // If the successor has left its key meanwhile, the job that was just read may be the successor itself.
      if ((await searchSuccessor(...this.#subject)).entry?.key !== successor.key) return this.read();
      this.predecessor = live;
      this.liveRevision = successor.modRevision;
      return { key: successor.key, revision };
    }
    if (this.predecessor !== undefined && this.#isPredecessor(await findLive(...this.#subject))) {
      // The awaited job has not got the id yet. It still waits, or it was replaced by another successor, or removed.
      return successor && { key: successor.key, revision };
    }
    const { entry } = await searchJob(...this.#subject);
    if (entry === undefined) return void (await this.#hasEnded());
    this.liveRevision = entry.modRevision;
    return { key: entry.key, revision: Math.max(revision, this.liveRevision) };
  }

  async #hasEnded(): Promise<boolean> {
    const last = await findEnded(...this.#subject);
    // An ended job counts only if it is newer than the live job that was seen, because an earlier job may have had the
    // same id.
    if (last === undefined || last.entry.createRevision <= this.liveRevision) return false;
    // `cancel` ends a job together with its successor, and keeps one record for both.
    if (last.state !== "cancelled" && this.#isPredecessor(last)) return false;
    this.ended = last;
    return true;
  }

  /**
   * Whether this job is the predecessor. It compares the fields that never change, because a job's key changes with
   * each claim and retry.
   */
  #isPredecessor(job: StoredJob | undefined): boolean {
    if (job === undefined || this.predecessor === undefined) return false;
    const { header, payload } = this.predecessor;
    return (
      job.header.successorMark === header.successorMark &&
      (job.header.addedAt ?? job.header.at) === (header.addedAt ?? header.at) &&
      job.payload.length === payload.length &&
      job.payload.every((byte, position) => byte === payload[position])
    );
  }
}
