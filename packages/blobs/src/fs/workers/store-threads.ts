import { availableParallelism } from "node:os";
import type { Worker } from "node:worker_threads";
import { AspenError } from "@aspenjs/runtime";
import { assert, isError } from "@aspenjs/runtime/internal";
import { shortageError, startThread } from "@aspenjs/runtime/internal/fs";
import { Blake3 } from "../../blake3/blake3.ts";
import type { HashedSpan } from "../../tree/span.ts";
import { storageError } from "../storage-error.ts";
import { hashFileSpan, type HashTask, type TaskOutcome, type ThreadTask } from "./thread-task.ts";
import { script } from "./store-worker.script.ts";

const THREADS_MAX = 4;

interface StoreThread {
  readonly worker: Worker;
  readonly waiting: PromiseWithResolvers<HashedSpan | undefined>[];
}

/**
 * A pool of worker threads that hash files and run SQLite checkpoints. The threads start on demand, and do not keep the
 * process alive when they are idle.
 */
export class StoreThreads {
  readonly #threads: StoreThread[] = [];
  #blake3: Blake3 | undefined;
  /** The maximum number of threads. It leaves one core for the event loop. */
  readonly threadCount = Math.max(1, Math.min(THREADS_MAX, availableParallelism() - 1));

  async hash(task: Omit<HashTask, "kind">): Promise<HashedSpan> {
    // Deno hashes on this thread, because its workers do not share file descriptors.
    if ("deno" in process.versions) return this.#hashHere({ kind: "hash", ...task });
    const span = await this.#run({ kind: "hash", ...task });
    assert(span !== undefined, "a hashed span has an outcome");
    return span;
  }

  async checkpoint(path: string): Promise<void> {
    await this.#run({ kind: "checkpoint", path });
  }

  async close(): Promise<void> {
    await Promise.all(this.#threads.map(({ worker }) => worker.terminate()));
  }

  #hashHere(task: HashTask): HashedSpan {
    try {
      return hashFileSpan((this.#blake3 ??= new Blake3()), task);
    } catch (error) {
      throw storageError(error);
    }
  }

  #run(task: ThreadTask): Promise<HashedSpan | undefined> {
    const thread = this.#leastBusy();
    const settled = Promise.withResolvers<HashedSpan | undefined>();
    thread.waiting.push(settled);
    thread.worker.ref();
    thread.worker.postMessage(task);
    return settled.promise;
  }

  #leastBusy(): StoreThread {
    const idlest = this.#threads.toSorted((left, right) => left.waiting.length - right.waiting.length)[0];
    if (idlest?.waiting.length === 0 || this.#threads.length === this.threadCount) {
      assert(idlest !== undefined, "the pool has a thread");
      return idlest;
    }
    return this.#startThread();
  }

  #startThread(): StoreThread {
    const thread: StoreThread = {
      worker: startThread(script, { name: "aspen-blobs" }),
      waiting: [],
    };
    const { worker, waiting } = thread;
    worker.on("message", (outcome: TaskOutcome) => {
      const settled = waiting.shift();
      if (waiting.length === 0) worker.unref();
      if (outcome.kind === "done") settled?.resolve(outcome.span);
      else settled?.reject(storageError(Object.assign(new Error(outcome.message), { code: outcome.code })));
    });
    const end = (cause?: unknown): void => {
      const position = this.#threads.indexOf(thread);
      if (position !== -1) this.#threads.splice(position, 1);
      // The worker catches the errors of its tasks, so an error here means that it could not start or ran out of
      // memory.
      const error = isError(cause)
        ? shortageError(cause)
        : new AspenError("shutting_down", "a thread of the blob store has ended", { cause });
      for (const settled of waiting.splice(0)) settled.reject(error);
    };
    worker.on("error", end);
    worker.on("exit", () => end());
    this.#threads.push(thread);
    return thread;
  }
}
