/**
 * Lets calls with large requests take turns. Sending them at the same time would not be faster, and a node would have to
 * hold all of them in memory. Keeps the invariants CG1 and CG2 of SPEC.md.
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

  /** Whether the call has its turn now. If not, `wait` resolves when it has. */
  take(call: Call, bytes: number): boolean {
    if (this.#running.has(call)) return true;
    if (this.#waiting.size > 0 || !this.#hasRoom(bytes)) return false;
    this.#run(call, bytes);
    return true;
  }

  /** Never resolves when the call ends before. */
  wait(call: Call, bytes: number): Promise<void> {
    return new Promise((resolve) => this.#waiting.set(call, { bytes, start: resolve }));
  }

  /** The call has ended, with or without a turn. */
  release(call: Call): void {
    // Calls wait only while others run, and most calls are small.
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
