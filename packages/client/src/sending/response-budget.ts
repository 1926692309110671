/** The size of a response is estimated from about this many of the latest ones. */
const AVERAGED_RESPONSES = 8;

/**
 * Holds attempts back while the attempts in flight are expected to return too many bytes. A node would do the work for
 * further attempts only to reject them, and the client would repeat them all.
 */
export class ResponseBudget {
  readonly #bytesMax: number;
  readonly #waiting: { readonly position: number; readonly resume: () => void }[] = [];
  #inFlightCount = 0;
  #responseBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The expected size of the next response. */
  get responseBytes(): number {
    return this.#responseBytes;
  }

  get hasRoom(): boolean {
    return this.#inFlightCount * this.#responseBytes < this.#bytesMax;
  }

  /**
   * Calls `resume` when there is room, lowest `position` first. `resume` must take the room by calling `noteSent`
   * synchronously.
   */
  wait(position: number, resume: () => void): void {
    this.#waiting.push({ position, resume });
  }

  noteSent(): void {
    this.#inFlightCount += 1;
  }

  noteBytes(responseBytes: number): void {
    this.#responseBytes += Math.floor((responseBytes - this.#responseBytes) / AVERAGED_RESPONSES);
  }

  /** Allows only this many attempts at a time, until small responses show that more fit. */
  narrowTo(attemptCount: number): void {
    this.#responseBytes = Math.max(this.#responseBytes, this.#bytesMax / attemptCount);
  }

  /** Notes that this many attempts are over, with or without a response. */
  noteEnded(attemptCount: number): void {
    this.#inFlightCount -= attemptCount;
    if (this.#waiting.length === 0 || !this.hasRoom) return;
    this.#waiting.sort((left, right) => right.position - left.position);
    while (this.#waiting.length > 0 && this.hasRoom) this.#waiting.pop()?.resume();
  }
}
