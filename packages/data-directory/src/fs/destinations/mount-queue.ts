/**
 * A call to a hung network mount cannot be cancelled, and keeps one of the four threads of libuv's pool, which the Raft
 * log needs too. So the calls to a destination run one at a time, and their callers can stop waiting for them.
 */
import { raceSignal } from "@aspenjs/ports/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";

const MOUNT_SILENCE_MS_MAX = 60_000;

type Turn = () => Promise<void>;

/** The running and waiting calls by directory. They are shared, so that opening a hung directory again takes no thread. */
const queues = new Map<string, Set<Turn>>();

export class MountQueue {
  readonly #directory: string;
  readonly #clock: Clock;

  constructor(directory: string, clock: Clock) {
    this.#directory = directory;
    this.#clock = clock;
  }

  /** Makes the call in its turn. The call is dropped if the caller stops waiting before that. */
  async run<Result>(call: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    signal.throwIfAborted();
    const { result, drop } = this.#add(call);
    return this.#wait(result, signal).finally(drop);
  }

  /** Makes the call in its turn, even if the caller has stopped waiting. */
  cleanUp(call: () => Promise<void>, signal: AbortSignal): Promise<void> {
    return this.#wait(this.#add(call).result, signal);
  }

  #add<Result>(call: () => Promise<Result>): { readonly result: Promise<Result>; readonly drop: () => void } {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const turn: Turn = () => Promise.resolve().then(call).then(resolve, reject);
    const running = queues.get(this.#directory);
    const turns = (running ?? new Set<Turn>()).add(turn);
    if (running === undefined) void this.#drain(turns);
    return { result: promise, drop: () => void turns.delete(turn) };
  }

  async #drain(turns: Set<Turn>): Promise<void> {
    queues.set(this.#directory, turns);
    for (const turn of turns) {
      await turn();
      turns.delete(turn);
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
