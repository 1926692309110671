/** Reads many jobs of a queue, a page at a time. */
import type { DeadJob, JobInfo, JobState, Queue } from "@aspenjs/coordination";
import type { JobListing } from "@aspenjs/queue/internal";

export const CALLS_AT_ONCE = 64;
const DEAD_PAGE_JOBS = 100;

export type ListedJob = JobListing & Partial<Pick<JobInfo, "dueAtMs" | "waitsFor" | "sleeps">>;

export async function* jobsIn(
  queue: Queue<Uint8Array>,
  states: readonly JobState[],
): AsyncGenerator<JobInfo<Uint8Array>, void> {
  for (const state of states) {
    for (let page = await queue.list(state); ; page = await queue.list(state, { after: page.next })) {
      yield* page.jobs;
      if (page.next === undefined) break;
    }
  }
}

export async function* deadJobs(queue: Queue<Uint8Array>): AsyncGenerator<DeadJob<Uint8Array>, void> {
  let page = await queue.dead.list({ limit: DEAD_PAGE_JOBS });
  for (let last = page.at(-1); last !== undefined; last = page.at(-1)) {
    yield* page;
    page = await queue.dead.list({ after: last.id, limit: DEAD_PAGE_JOBS });
  }
}

/** Yields the jobs with these IDs, and skips those that do not exist. */
export async function* jobsWithIds(
  queue: Queue<Uint8Array>,
  ids: readonly string[],
): AsyncGenerator<JobInfo<Uint8Array>, void> {
  for (let start = 0; start < ids.length; start += CALLS_AT_ONCE) {
    const jobs = await Promise.all(ids.slice(start, start + CALLS_AT_ONCE).map((id) => queue.get(id)));
    yield* jobs.filter((job) => job !== undefined);
  }
}

/** Adds to each delayed job of a listing what it waits for. */
export async function withWaits(queue: Queue<Uint8Array>, jobs: readonly JobListing[]): Promise<readonly ListedJob[]> {
  const ids = jobs.filter(({ state }) => state === "delayed").map(({ id }) => id);
  if (ids.length === 0) return jobs;
  const waits = new Map<string, Partial<ListedJob>>();
  const note = ({ id, dueAtMs, waitsFor, sleeps }: JobInfo) =>
    waits.set(id, { dueAtMs, ...(waitsFor && { waitsFor }), ...(sleeps && { sleeps }) });
  // Pages cost much less than single reads, and the first delayed jobs are usually those of the listing.
  for await (const job of jobsIn(queue, ["delayed"])) if (note(job).size >= ids.length) break;
  const missed = ids.filter((id) => !waits.has(id));
  for await (const job of jobsWithIds(queue, missed)) note(job);
  return jobs.map((job) => (job.state === "delayed" ? { ...job, ...waits.get(job.id) } : job));
}
