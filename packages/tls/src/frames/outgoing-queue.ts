/**
 * Frames that wait to be written to one link. Keeps the invariants TQ1 to TQ7 of SPEC.md: many frames in one
 * write, fair turns for large bodies, bounded memory, and a short queue on the link.
 */
import type { Clock } from "@aspenjs/runtime";
import { BatchScheduler } from "@aspenjs/runtime/internal";
import type { TransportLimits } from "../limits.ts";
import type { SessionLink } from "../session-backend.ts";
import { FrameBuffer } from "./frame-buffer.ts";
import { FRAME_KINDS, type FrameKind } from "./frame-kind.ts";
import { LinkBudget } from "./link-budget.ts";
import { OutgoingLane } from "./outgoing-lane.ts";

/**
 * Once the queue holds this fraction of `outgoingBytesMax`, streams queue only their next few fragments, and their
 * writers wait.
 */
const CROWDED_SHARE = 1 / 2;
/** Room for the frame headers of the fragments in one write, and for the pings between them. */
const HEADS_BYTES = 256;

export class OutgoingQueue {
  readonly #link: SessionLink;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #onOverflow: () => void;
  readonly #buffer = new FrameBuffer();
  readonly #budget: LinkBudget;
  readonly #flushes: BatchScheduler;
  readonly #round: OutgoingLane[] = [];
  #laneBytes = 0;
  #heldBytes = 0;
  #frameCount = 0;
  #isWritable = true;
  #isClosed = false;

  constructor(link: SessionLink, clock: Clock, limits: TransportLimits, onOverflow: () => void) {
    this.#link = link;
    this.#clock = clock;
    this.#limits = limits;
    this.#onOverflow = onOverflow;
    this.#budget = new LinkBudget(limits);
    this.#flushes = new BatchScheduler(clock, () => this.#flush());
  }

  get queuedBytes(): number {
    return this.#buffer.byteLength + this.#laneBytes + this.#heldBytes;
  }

  hasRoom(byteLength: number): boolean {
    return !this.#isClosed && this.queuedBytes + byteLength <= this.#limits.outgoingBytesMax;
  }

  /** Queues a frame and copies its body. The caller has checked `hasRoom`. */
  write(kind: FrameKind, id: number, body?: Uint8Array, first?: number, second?: number): void {
    if (this.#isClosed) return;
    this.#buffer.writeFrame(kind, id, body, first, second);
    // Credit frames always wait for the end of the event loop's turn, so that they share one write. A stream may grant
    // credit for each chunk that it reads.
    if (kind === FRAME_KINDS.credit) this.#planFlush();
    else if (this.#isWritable) this.#flushes.schedule();
    this.#frameCount += 1;
    if (this.#frameCount === this.#limits.writeFramesMax) this.flushEarly();
  }

  /**
   * Writes the queued frames now instead of at the end of the event loop's turn. It does nothing while a lane has
   * fragments, because sending those calls `onSent`, which could re-enter the caller.
   */
  flushEarly(): void {
    if (this.#round.length === 0) this.#flush();
  }

  /**
   * Queues a control frame (an error, pong, credit, cancel or abort), which may use a reserve beyond the limit of
   * `hasRoom`. If even the reserve is full, the peer is not reading, and `onOverflow` ends the session.
   */
  writeControl(kind: FrameKind, id: number, body?: Uint8Array, first?: number): void {
    if (this.queuedBytes > this.#limits.outgoingBytesMax + this.#limits.controlBytesMax) {
      if (!this.#isClosed) this.#onOverflow();
      return;
    }
    this.write(kind, id, body, first);
  }

  /**
   * Whether a stream may add another chunk to its lane now. When the queue is half full, each stream queues only about
   * one write's worth, so that many streams on a slow link leave room for other traffic (TS5).
   */
  hasRoomInLane(lane: OutgoingLane): boolean {
    const { outgoingBytesMax, writeBytesTarget } = this.#limits;
    return lane.byteLength < writeBytesTarget || this.queuedBytes < outgoingBytesMax * CROWDED_SHARE;
  }

  /** Counts bytes that wait outside this queue, such as chunks without credit, against its bound. */
  hold(byteLength: number): void {
    this.#heldBytes += byteLength;
  }

  release(byteLength: number): void {
    this.#heldBytes -= byteLength;
  }

  openLane(): OutgoingLane {
    return new OutgoingLane(this.#onLaneFilled);
  }

  clearLane(lane: OutgoingLane): void {
    this.#laneBytes -= lane.clear();
  }

  onWritable(): void {
    if (this.#isClosed) return;
    this.#isWritable = true;
    this.#flush();
  }

  /** Sends a first ping, which measures the delay of the link before any fragments are on it. */
  measureLink(): void {
    this.#writeMark();
    this.#planFlush();
  }

  onPing(id: number): void {
    this.#budget.onPing(this.#clock.nowMs());
    this.writeControl(FRAME_KINDS.pong, id);
  }

  /** A pong confirms that earlier fragments have arrived, so fragments that were held back may be sent now (TQ6). */
  onPong(id: number): void {
    this.#budget.onPong(id, this.#clock.nowMs());
    if (this.#hasSendableFragment) this.#planFlush();
  }

  /**
   * Writes the small frames that wait, as far as the link accepts them, then this last frame. Every write ends with a
   * whole frame, so the peer can read the last one even when frames before it were dropped.
   */
  close(kind: FrameKind, body: Uint8Array): void {
    if (this.#isClosed) return;
    while (this.#isWritable) {
      const waiting = this.#buffer.take();
      if (waiting === undefined) break;
      this.#isWritable = this.#link.write(waiting);
    }
    this.#buffer.clear();
    this.#buffer.writeFrame(kind, 0, body);
    const last = this.#buffer.take();
    this.discard();
    if (last !== undefined) this.#link.write(last);
  }

  discard(): void {
    this.#isClosed = true;
    this.#buffer.clear();
    for (const lane of this.#round) lane.clear();
    this.#round.length = 0;
    this.#laneBytes = 0;
  }

  readonly #onLaneFilled = (lane: OutgoingLane, addedBytes: number): void => {
    if (this.#isClosed) {
      lane.clear();
      return;
    }
    this.#laneBytes += addedBytes;
    if (!lane.isScheduled) {
      lane.isScheduled = true;
      this.#round.push(lane);
    }
    this.#planFlush();
  };

  #planFlush(): void {
    if (this.#isWritable) this.#flushes.scheduleDeferred();
  }

  #flush(): void {
    if (this.#isClosed || !this.#isWritable) return;
    this.#frameCount = 0;
    this.#fillFromLanes();
    const bytes = this.#buffer.take();
    if (bytes === undefined) return;
    this.#isWritable = this.#link.write(bytes, this.#buffer.isLastOfSlab(bytes));
    // The remaining frames wait for the next turn of the event loop, so that new small frames can get ahead of
    // fragments.
    if (this.#buffer.byteLength > 0 || this.#hasSendableFragment) this.#planFlush();
  }

  get #hasSendableFragment(): boolean {
    return this.#round.length > 0 && !this.#budget.isSpent;
  }

  /**
   * Moves fragments into the next write, one from each lane in turn. It adds at least one, however many small frames
   * there are (TQ3), unless too many bytes are in flight on the link already (TQ6).
   */
  #fillFromLanes(): void {
    if (this.#round.length === 0) return;
    const budget = this.#budget;
    if (budget.isFirstMarkDue(this.#laneBytes)) this.#writeMark();
    if (budget.isSpent) return;
    const fragmentBytes = Math.min(this.#laneBytes, this.#limits.writeBytesTarget + budget.fragmentBytesMax);
    this.#buffer.expect(fragmentBytes + HEADS_BYTES);
    do {
      if (budget.isSpent) return;
      const lane = this.#round.shift();
      if (lane === undefined) return;
      if (!lane.isEmpty) {
        const sentBytes = lane.writeFragment(this.#buffer, budget.fragmentBytesMax);
        this.#laneBytes -= sentBytes;
        budget.onSent(sentBytes);
        lane.onSent?.();
      }
      if (lane.isEmpty) lane.isScheduled = false;
      else this.#round.push(lane);
      if (budget.isMarkDue) this.#writeMark();
    } while (this.#buffer.headByteLength < this.#limits.writeBytesTarget);
  }

  #writeMark(): void {
    this.#buffer.writeFrame(FRAME_KINDS.ping, this.#budget.mark(this.#clock.nowMs()));
  }
}
