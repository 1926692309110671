/** What the loads need of a system. Each system has only some of the parts. */
export interface System {
  readonly queue?: (name: string) => Promise<JobQueue>;
  /** Creates the lock function for one caller, which waits for one lock at a time. */
  readonly locker?: (caller: number) => Promise<Locker>;
  /** Like `locker`, but each caller has its own client and connection. */
  readonly separateLocker?: (caller: number) => Promise<Locker>;
  readonly increment?: () => Promise<unknown>;
  readonly put?: () => Promise<unknown>;
  close(): Promise<void>;
}

export interface JobQueue {
  add(): Promise<unknown>;
  addMany(count: number, delayMs?: number): Promise<unknown>;
  /** @returns a function that stops the worker */
  work(concurrency: number, handler: () => void): Promise<() => Promise<void>>;
  /** Removes the jobs that are left. */
  close(): Promise<void>;
}

/** Waits for the lock, and returns a function that releases it. */
export type Locker = (name: string) => Promise<() => Promise<unknown>>;

/** The payload of every job, which takes 256 bytes as JSON. */
export const JOB = { text: "j".repeat(245) };
