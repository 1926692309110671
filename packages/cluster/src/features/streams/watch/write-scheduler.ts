import type { Clock } from "@aspenjs/runtime";
import { limits } from "../../../limits.ts";

/**
 * Spreads the writes to many streams over turns of the event loop, so that a change with thousands of watchers does not
 * delay heartbeats. What is queued for a stream while it waits leaves in the same write.
 */
export class WriteScheduler {
  readonly #clock: Pick<Clock, "defer">;
  readonly #waiting: (() => void)[] = [];
  #encodedBytes = 0;

  constructor(clock: Pick<Clock, "defer">) {
    this.#clock = clock;
  }

  /**
   * Whether more changes may be encoded in this turn of the event loop. Each change is encoded once per watcher.
   * Without room, watchers fall behind and get theirs in a later turn.
   */
  get hasRoom(): boolean {
    return this.#encodedBytes < limits.watchBytesPerTurn;
  }

  noteEncoded(byteLength: number): void {
    if (!this.hasRoom) return;
    this.#encodedBytes += byteLength;
    if (this.#encodedBytes >= limits.watchBytesPerTurn) this.#clock.defer(() => (this.#encodedBytes = 0));
  }

  /** Calls `write` after the current callback at the earliest, so that the frames of one turn are written together. */
  add(write: () => void): void {
    if (this.#waiting.push(write) === 1) queueMicrotask(this.#runSome);
  }

  readonly #runSome = (): void => {
    const writes = this.#waiting.splice(0, limits.watchStreamsPerTurn);
    if (this.#waiting.length > 0) this.#clock.defer(this.#runSome);
    for (const write of writes) write();
  };
}
