import { assert } from "@aspenjs/runtime/internal";
import type { FrameBuffer } from "./frame-buffer.ts";
import type { FrameKind } from "./frame-kind.ts";

/** A body that is sent in fragments: the last one is a frame of `finalKind`, those before it are of `partKind`. */
export interface LaneItem {
  readonly partKind: FrameKind;
  readonly finalKind: FrameKind;
  readonly id: number;
  readonly body: Uint8Array;
}

/**
 * A queue of bodies that must leave in order and may be large: the rest of one large request or response, the messages
 * of one protocol after a large one, or the chunks of one stream. `OutgoingQueue` sends one fragment of each lane in
 * turn.
 */
export class OutgoingLane {
  readonly #items: LaneItem[] = [];
  readonly #onFilled: (lane: OutgoingLane, addedBytes: number) => void;
  #headOffset = 0;
  #byteLength = 0;
  /** Whether the lane is in the round-robin list of its `OutgoingQueue`. Only that queue sets this. */
  isScheduled = false;
  /** Called after each fragment of this lane has been written. The callback may push the next item. */
  onSent: (() => void) | undefined;

  constructor(onFilled: (lane: OutgoingLane, addedBytes: number) => void) {
    this.#onFilled = onFilled;
  }

  get byteLength(): number {
    return this.#byteLength;
  }

  get isEmpty(): boolean {
    return this.#items.length === 0;
  }

  /** Queues a body without copying it, so the caller must not change it until it has been sent. */
  push(item: LaneItem): void {
    this.#items.push(item);
    this.#byteLength += item.body.byteLength;
    this.#onFilled(this, item.body.byteLength);
  }

  /** Moves one fragment into the buffer and returns its length. */
  writeFragment(buffer: FrameBuffer, fragmentBytesMax: number): number {
    const item = this.#items[0];
    assert(item !== undefined, "an empty lane has no fragment to write");
    const end = Math.min(this.#headOffset + fragmentBytesMax, item.body.byteLength);
    const isLast = end === item.body.byteLength;
    const fragment = item.body.subarray(this.#headOffset, end);
    buffer.writeFrame(isLast ? item.finalKind : item.partKind, item.id, fragment);
    this.#byteLength -= fragment.byteLength;
    this.#headOffset = isLast ? 0 : end;
    if (isLast) this.#items.shift();
    return fragment.byteLength;
  }

  /** Drops what was not sent and returns its length. */
  clear(): number {
    const byteLength = this.#byteLength;
    this.#items.length = 0;
    this.#headOffset = 0;
    this.#byteLength = 0;
    return byteLength;
  }
}
