/**
 * A call to a hung network mount cannot be cancelled, and keeps one of the four threads of libuv's pool, which the Raft
 * log needs too. So the calls to a destination run one at a time, and their callers can stop waiting for them.
 */
import { raceSignal } from "@aspenjs/ports/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";

const MOUNT_SILENCE_MS_MAX = 60_000;

type QueuedCall = () => Promise<void>;

/** The running and waiting calls by directory. They are shared, so that opening a hung directory again takes no thread. */
const queues = new Map<string, Set<QueuedCall>>();

export class MountQueue {
  readonly #directory: string;
  readonly #clock: Clock;

  constructor(directory: string, clock: Clock) {
    this.#directory = directory;
    this.#clock = clock;
  }

  /** Runs the call after the earlier calls. The call is dropped if the caller stops waiting before it starts. */
  async run<Result>(call: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    signal.throwIfAborted();
    const { result, drop } = this.#add(call);
    return this.#wait(result, signal).finally(drop);
  }

  /** Runs the call after the earlier calls, even if the caller has stopped waiting. */
  cleanUp(call: () => Promise<void>, signal: AbortSignal): Promise<void> {
    return this.#wait(this.#add(call).result, signal);
  }

  #add<Result>(call: () => Promise<Result>): { readonly result: Promise<Result>; readonly drop: () => void } {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const queued: QueuedCall = () => Promise.resolve().then(call).then(resolve, reject);
    const running = queues.get(this.#directory);
    const queue = (running ?? new Set<QueuedCall>()).add(queued);
    if (running === undefined) void this.#drain(queue);
    return { result: promise, drop: () => void queue.delete(queued) };
  }

  async #drain(queue: Set<QueuedCall>): Promise<void> {
    queues.set(this.#directory, queue);
    for (const queued of queue) {
      await queued();
      queue.delete(queued);
    }
    queues.delete(this.#directory);
  }

  #wait<Result>(result: Promise<Result>, signal: AbortSignal): Promise<Result> {
    const { promise: silence, reject } = Promise.withResolvers<never>();
    const cancel = this.#clock.setTimer(MOUNT_SILENCE_MS_MAX, () => {
      const problem = `${this.#directory} has not answered for ${MOUNT_SILENCE_MS_MAX / 1000} s`;
      reject(new AspenError("unavailable", `${problem}; check its volume or file server`));
    });
    return raceSignal(Promise.race([result, silence]), signal).finally(cancel);
  }
}
