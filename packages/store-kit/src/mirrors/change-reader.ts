import type { AspenError } from "@aspenjs/runtime";
import { keepUnproxied } from "@aspenjs/runtime/internal";
import type { MirrorChange } from "./mirror.ts";

const EXACT_CHANGES_MAX = 10_000;
const EXACT_BYTES_MAX = 16 * 1_048_576;
const END = { done: true, value: undefined } as const;

export interface AppliedChange<Value> {
  readonly change: MirrorChange<Value>;
  /** Whether the key was absent before. `previous` cannot tell, because a codec may decode a value as `undefined`. */
  readonly isNew: boolean;
  readonly bytes: number;
}

/**
 * Buffers the changes of a mirror that one reader has not read yet. Beyond a limit, it keeps only one combined change
 * for each key, so that it takes no more memory than the content that the reader saw last plus the current content.
 */
export class ChangeReader<Value> implements AsyncIterableIterator<MirrorChange<Value>, undefined> {
  static {
    keepUnproxied(this.prototype);
  }

  readonly #onEnded: () => void;
  /** The changes that are being handed to the reader, in reverse order so that `pop` returns the next one. */
  #reading: AppliedChange<Value>[] = [];
  #exact: AppliedChange<Value>[] = [];
  #exactBytes = 0;
  /**
   * One combined change for each key, in revision order. They all happened after the changes in `#exact`. If the key's
   * latest value is unreadable, that report follows under `reportKey`, so that it does not hide the last good value.
   */
  readonly #combined = new Map<string, AppliedChange<Value>>();
  readonly #waiting: (() => void)[] = [];
  #end: AspenError | "closed" | undefined;

  constructor(onEnded: () => void) {
    this.#onEnded = onEnded;
  }

  push(applied: AppliedChange<Value>): void {
    // `#exact` and `#combined` are only emptied together. So `#exact` stays full while there are combined changes, and
    // a later change cannot overtake them.
    if (this.#exact.length < EXACT_CHANGES_MAX && this.#exactBytes < EXACT_BYTES_MAX) {
      this.#exact.push(applied);
      this.#exactBytes += applied.bytes;
    } else {
      this.#combine(applied);
    }
    this.#wake();
  }

  /** Drops the combined report of an unreadable value that was deleted or replaced. */
  dropReport(key: string): void {
    this.#combined.delete(reportKey(key));
  }

  /** Ends the iteration, with an error or normally, after the reader has read the changes that are already buffered. */
  end(end: AspenError | "closed"): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    this.#onEnded();
    this.#wake();
  }

  /** Ends at once, without the unread changes. */
  close(): void {
    this.end("closed");
    this.#end = "closed";
    this.#reading = [];
    this.#exact = [];
    this.#combined.clear();
  }

  async next(): Promise<IteratorResult<MirrorChange<Value>, undefined>> {
    for (;;) {
      if (this.#reading.length === 0) this.#takeUnread();
      const applied = this.#reading.pop();
      if (applied !== undefined) return { done: false, value: applied.change };
      if (this.#end === "closed") return END;
      if (this.#end !== undefined) throw this.#end;
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  async return(): Promise<typeof END> {
    this.close();
    return END;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #takeUnread(): void {
    this.#reading = [...this.#exact, ...this.#combined.values()].reverse();
    this.#exact = [];
    this.#exactBytes = 0;
    this.#combined.clear();
  }

  #combine(applied: AppliedChange<Value>): void {
    const { key, kind } = applied.change;
    this.dropReport(key);
    if (kind === "unreadable") return void this.#combined.set(reportKey(key), applied);
    const { isNew, change } = this.#combined.get(key) ?? applied;
    this.#combined.delete(key);
    if (isNew && kind === "delete") return;
    const combined = { ...applied.change, previous: change.previous } as MirrorChange<Value>;
    this.#combined.set(key, { ...applied, isNew, change: combined });
  }

  #wake(): void {
    if (this.#waiting.length === 0) return;
    for (const resume of this.#waiting.splice(0)) resume();
  }
}

/** No key of a mirror starts with U+0000. */
function reportKey(key: string): string {
  return `\u0000${key}`;
}
