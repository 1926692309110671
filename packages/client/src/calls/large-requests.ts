/**
 * Limits the total size of the large requests in flight (CG1 in SPEC.md), and lets the others wait in the order of
 * their calls (CG2). Sending all at once would not be faster, and the node would have to hold all of them in memory.
 */
interface WaitingCall {
  readonly bytes: number;
  readonly start: () => void;
}

export class LargeRequests<Call> {
  readonly #bytesMax: number;
  readonly #running = new Map<Call, number>();
  readonly #waiting = new Map<Call, WaitingCall>();
  #runningBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get running(): readonly Call[] {
    return [...this.#running.keys()];
  }

  /** Admits the call if there is room, and returns whether it may send now. If not, the caller uses `wait`. */
  take(call: Call, bytes: number): boolean {
    if (this.#running.has(call)) return true;
    if (this.#waiting.size > 0 || !this.#hasRoom(bytes)) return false;
    this.#run(call, bytes);
    return true;
  }

  /** Resolves when the call may send its request. The promise never settles if the call ends first. */
  wait(call: Call, bytes: number): Promise<void> {
    return new Promise((resolve) => this.#waiting.set(call, { bytes, start: resolve }));
  }

  /** Forgets a call that has ended, whether it was running or waiting, and admits the next calls that fit. */
  release(call: Call): void {
    // This is the fast path for small calls: if no large request runs, none waits either.
    if (this.#running.size === 0) return;
    this.#waiting.delete(call);
    this.#runningBytes -= this.#running.get(call) ?? 0;
    this.#running.delete(call);
    for (const [next, { bytes, start }] of this.#waiting) {
      if (!this.#hasRoom(bytes)) return;
      this.#waiting.delete(next);
      this.#run(next, bytes);
      start();
    }
  }

  #hasRoom(bytes: number): boolean {
    return this.#running.size === 0 || this.#runningBytes + bytes <= this.#bytesMax;
  }

  #run(call: Call, bytes: number): void {
    this.#running.set(call, bytes);
    this.#runningBytes += bytes;
  }
}
