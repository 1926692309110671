/** The size of an answer is estimated from about this many of the latest ones. */
const AVERAGED_ANSWERS = 8;

/**
 * Holds attempts back while those that are under way are expected to have too many bytes of answers. A node would do the
 * work of further ones only to refuse them, and the client would repeat them all.
 */
export class AnswerBudget {
  readonly #bytesMax: number;
  readonly #waiting: { readonly position: number; readonly resume: () => void }[] = [];
  #unansweredCount = 0;
  #answerBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The expected size of the next answer. */
  get answerBytes(): number {
    return this.#answerBytes;
  }

  get hasRoom(): boolean {
    return this.#unansweredCount * this.#answerBytes < this.#bytesMax;
  }

  /** Calls `resume` when there is room, the lowest position first. It takes the room by calling `noteSent` at once. */
  wait(position: number, resume: () => void): void {
    this.#waiting.push({ position, resume });
  }

  noteSent(): void {
    this.#unansweredCount += 1;
  }

  noteBytes(answerBytes: number): void {
    this.#answerBytes += Math.floor((answerBytes - this.#answerBytes) / AVERAGED_ANSWERS);
  }

  /** Allows only this many attempts at a time, until small answers show that more fit. */
  narrowTo(attemptCount: number): void {
    this.#answerBytes = Math.max(this.#answerBytes, this.#bytesMax / attemptCount);
  }

  /** Notes that this many attempts are over, with or without an answer. */
  noteEnded(attemptCount: number): void {
    this.#unansweredCount -= attemptCount;
    if (this.#waiting.length === 0 || !this.hasRoom) return;
    this.#waiting.sort((left, right) => right.position - left.position);
    while (this.#waiting.length > 0 && this.hasRoom) this.#waiting.pop()?.resume();
  }
}
