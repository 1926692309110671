/**
 * Processes that answer queries, so that this process only exchanges messages with them. The pool starts them when they
 * are needed and keeps them. It kills a process to end its query. A query waits until a process has started, so its
 * deadline never ends a process that is still starting: the next query finds it ready.
 *
 * Invariants
 * MP1  A query ends at its deadline or signal, even in the middle of a statement.
 * MP2  From when `suspend` or `hold` resolves until `resume`, no process has the state open.
 */
import type { SqlReadResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import { nodeExecutable } from "@aspenjs/runtime/internal/fs";
import { stateMachineLimits as limits } from "../../limits.ts";
import { SqlJob, type FileReading } from "./sql-job.ts";
import { SqlProcessHandle } from "./sql-process-handle.ts";
import { PreparedSqlProcesses, startSqlProcess } from "./sql-process-start.ts";
import type { SqlTaskOutcome } from "./sql-task.ts";

/** The answer to a query that reads more than it can verify, while the file is not verified. */
export const FILE_NOT_VERIFIED: AspenError = new AspenError("unavailable", "the state is not verified yet");

export class SqlProcessPool {
  readonly #databasePath: string;
  readonly #processesMax: number;
  readonly #prepared: PreparedSqlProcesses;
  readonly #starting = new Set<SqlProcessHandle>();
  readonly #idle: SqlProcessHandle[] = [];
  /** The processes that run a query. A process whose query was interrupted stays here until it has ended. */
  readonly #running = new Map<SqlProcessHandle, SqlJob>();
  #waiting: SqlJob[] = [];
  #isHeld = false;
  #isClosed = false;
  #onQuiet: (() => void)[] = [];

  /**
   * @param preparedCount how many processes are forked in advance (after `preparationDelayMs`), to wait until needed
   */
  constructor(databasePath: string, processesMax: number, preparedCount = 0, preparationDelayMs = 0) {
    assert(processesMax >= 1 && processesMax <= limits.sqlProcessesMax, "a pool has 1 to 10 processes");
    this.#databasePath = databasePath;
    this.#processesMax = processesMax;
    this.#prepared = new PreparedSqlProcesses(Math.min(preparedCount, processesMax), preparationDelayMs);
  }

  async read(reading: FileReading): Promise<SqlReadResult> {
    if (this.#isClosed) throw closedError();
    // This throws if no process can be started, before the query would wait for one.
    nodeExecutable();
    this.#waiting = this.#waiting.filter((job) => !job.isEnded);
    // Each process that is starting will take one waiting query, so that many queries do not count towards the limit.
    if (this.#waiting.length - this.#starting.size >= limits.sqlQueriesWaitingMax) {
      throw new AspenError(
        "resource_exhausted",
        `${limits.sqlQueriesWaitingMax} queries are already waiting; try again`,
      );
    }
    return new Promise((resolve, reject) => {
      this.#waiting.push(new SqlJob(reading, { resolve, reject }));
      this.#startNext();
    });
  }

  /** Interrupts the running queries, and resolves when their processes have ended. New queries wait until `resume`. */
  suspend(reason: AspenError): Promise<void> {
    this.#isHeld = true;
    for (const job of this.#running.values()) job.interrupt(reason);
    return this.#quiet();
  }

  /**
   * Resolves when the running queries have ended, at their deadlines at the latest. New queries wait until `resume`.
   */
  hold(): Promise<void> {
    this.#isHeld = true;
    return this.#quiet();
  }

  resume(): void {
    this.#isHeld = false;
    this.#startNext();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#prepared.close();
    for (const job of this.#waiting) job.fail(closedError());
    this.#waiting = [];
    for (const process of [...this.#starting, ...this.#idle.splice(0)]) process.kill();
    this.#starting.clear();
    await this.suspend(closedError());
  }

  #startNext(): void {
    if (this.#isHeld) return;
    this.#waiting = this.#waiting.filter((job) => !job.isEnded);
    for (const job of this.#waiting.splice(0, this.#idle.length)) this.#start(job);
    const processesFree = this.#processesMax - this.#running.size - this.#idle.length;
    while (this.#starting.size < Math.min(this.#waiting.length, processesFree)) this.#startProcess();
  }

  #start(job: SqlJob): void {
    const process = this.#idle.pop();
    assert(process !== undefined, "a query starts when a process is idle");
    this.#running.set(process, job);
    job.onInterrupted = () => process.kill();
    const { sql, parameters, keyPrefixes, appliedIndexMin, nowMs, isFileVerified } = job.reading;
    const databasePath = this.#databasePath;
    const deadlineMs = job.remainingMs;
    process.post({ databasePath, sql, parameters, keyPrefixes, appliedIndexMin, nowMs, deadlineMs, isFileVerified });
  }

  #startProcess(): void {
    const process: SqlProcessHandle = new SqlProcessHandle(this.#prepared.start() ?? startSqlProcess(), {
      onStarted: () => this.#noteStart(process),
      onOutcome: (outcome) => this.#noteOutcome(process, outcome),
      onEnded: (signal) => this.#noteEnd(process, signal),
    });
    this.#starting.add(process);
  }

  #noteStart(process: SqlProcessHandle): void {
    // The pool was closed, and the process is about to end.
    if (!this.#starting.delete(process)) return;
    this.#idle.push(process);
    this.#startNext();
  }

  #noteOutcome(process: SqlProcessHandle, outcome: SqlTaskOutcome): void {
    const job = this.#running.get(process);
    // The query was interrupted, and its process is about to end.
    if (job === undefined || job.isEnded) return;
    settle(job, outcome);
    this.#running.delete(process);
    process.setIdle();
    if (this.#isClosed) process.kill();
    else this.#idle.push(process);
    this.#noteRoom();
  }

  #noteEnd(process: SqlProcessHandle, signal: NodeJS.Signals | null): void {
    const position = this.#idle.indexOf(process);
    if (position >= 0) this.#idle.splice(position, 1);
    // A process that fails to start fails one waiting query. Otherwise the pool would keep starting processes until its
    // deadline.
    const job = this.#starting.delete(process) ? this.#waiting.shift() : this.#running.get(process);
    job?.fail(endedError(signal));
    this.#running.delete(process);
    this.#noteRoom();
  }

  #noteRoom(): void {
    this.#startNext();
    if (this.#running.size > 0) return;
    for (const resolve of this.#onQuiet.splice(0)) resolve();
  }

  #quiet(): Promise<void> {
    if (this.#running.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onQuiet.push(resolve);
    });
  }
}

/** The error details which tell a client that it may retry. That is always safe, because a query changes nothing. */
const WITHOUT_EFFECT = { outcome: "not_applied" } as const;

function settle(job: SqlJob, outcome: SqlTaskOutcome): void {
  switch (outcome.kind) {
    case "read":
      return job.complete(outcome.result);
    case "unverified":
      return job.fail(FILE_NOT_VERIFIED);
    case "refused":
      return job.fail(
        new AspenError(outcome.code, outcome.message, { retryable: outcome.retryable, details: WITHOUT_EFFECT }),
      );
    default:
      return unreachable(outcome);
  }
}

/**
 * Returns the error for a query whose process has died. These signals mean too much memory: the watchdog sends SIGTERM,
 * and V8 or SQLite raise the others.
 */
function endedError(signal: NodeJS.Signals | null): AspenError {
  if (signal === "SIGTERM" || signal === "SIGABRT" || signal === "SIGTRAP") {
    const max = limits.sqlProcessBytesMax;
    return new AspenError("resource_exhausted", `the query used more than ${max} bytes of memory and was interrupted`, {
      retryable: false,
      details: { max },
    });
  }
  return new AspenError("unavailable", "the process that answered the query has ended", { details: WITHOUT_EFFECT });
}

function closedError(): AspenError {
  return new AspenError("shutting_down", "the state machine is closed");
}
