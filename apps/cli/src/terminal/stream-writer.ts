import type { Writable } from "node:stream";
import { limits } from "../limits.ts";

/** Writes to standard output or standard error, whose reader may be slow, or may not read at all. */
export class StreamWriter {
  readonly #stream: Writable;
  #lostMessages = 0;

  constructor(stream: Writable) {
    this.#stream = stream;
    // The error event is ignored, because the callback of each write receives the same error.
    stream.on("error", () => {});
  }

  /** Writes a result, which is never dropped. Resolves when the stream accepts more, and no longer needs the bytes. */
  write(chunk: string | Uint8Array, onError: (error: Error) => void): Promise<void> {
    return new Promise((resolve) => {
      const acceptsMore = this.#stream.write(chunk, (error) => {
        if (error !== null && error !== undefined) onError(error);
        resolve();
      });
      if (acceptsMore && typeof chunk === "string") resolve();
    });
  }

  /**
   * Writes a message without ever blocking. If too much is waiting for a slow reader, the message is dropped, and the
   * number of dropped messages is printed once the reader has caught up.
   */
  writeOrCount(chunk: string | Uint8Array, onError: (error: Error) => void): Promise<void> {
    if (this.#stream.writableLength < limits.messagesWaitingBytesMax) return this.write(chunk, onError);
    this.#lostMessages += 1;
    if (this.#lostMessages === 1) this.#stream.once("drain", () => this.#reportLostMessages());
    return Promise.resolve();
  }

  /** Resolves when the reader has taken everything. */
  flush(): Promise<void> {
    this.#reportLostMessages();
    return new Promise((resolve) => {
      this.#stream.write("", () => resolve());
    });
  }

  #reportLostMessages(): void {
    if (this.#lostMessages === 0) return;
    this.#stream.write(`aspen: messages that were lost because the reader is too slow: ${this.#lostMessages}\n`);
    this.#lostMessages = 0;
  }
}
