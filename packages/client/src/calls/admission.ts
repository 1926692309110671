/**
 * Decides which calls the client accepts, and how many it sends at once (CQ1 to CQ3 in SPEC.md). A call needs a slot to
 * be sent. It asks for the slot only when it has nothing else to wait for, so a call that waits for earlier calls holds
 * nothing that those calls need (CO11).
 */
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";

/**
 * Calls are divided into lanes, each with its own slots and its own limit, so that calls that wait for a leader do not
 * block other calls. A read with `fallback` is only counted in its own lane. Its first request is sent in `leader`, and
 * its second in `anyNode`.
 */
export type LaneName = "leader" | "anyNode" | "fallback";

/**
 * The unfinished calls that are queued behind one call, directly or indirectly. For example, 500 concurrent puts of one
 * key form a backlog of 499.
 */
export interface Backlog {
  size: number;
  /**
   * Whether the latest call to join belongs to a burst. Later sub-requests of the backlog's calls then queue with that
   * burst.
   */
  isInBurst?: boolean;
}

/** The keys of a backlog with at least this many calls count as hot. */
const HOT_BACKLOG_SIZE_MIN = 100;
/** When the application adds calls to a full lane without yielding, the calls beyond this number count as a burst. */
const BURST_SIZE_MIN = 250;

/** The record of one accepted call. While its state is `running`, the call is one of those that its lane may send. */
export interface Slot {
  readonly lane: Lane;
  /**
   * Which limit the call counts towards: the limit of its `lane`, or the limit on calls that wait for earlier calls
   * (`order`). The sub-requests of an accepted call count towards `none`.
   */
  readonly bound: "lane" | "order" | "none";
  readonly backlog: Backlog | undefined;
  readonly isInBurst: boolean;
  state: "behind" | "accepted" | "queued" | "running" | "released";
  start: (() => void) | undefined;
}

interface Lane {
  acceptedCount: number;
  runningCount: number;
  /** Whether an attempt has failed since the latest response. */
  isFailing: boolean;
  /** Calls on hot keys and calls of bursts wait in the second queue. The two queues get free slots alternately. */
  readonly queues: readonly [others: SlotQueue, hot: SlotQueue];
  isHotNext: boolean;
  isStarting: boolean;
}

export class Admission {
  readonly #runningMax: number;
  readonly #queuedMax: number;
  readonly #lanes = { leader: createLane(), anyNode: createLane(), fallback: createLane() };
  /**
   * `#backlogCount` counts the unfinished calls that had to wait for another call, and `#behindCount` those that still
   * wait.
   */
  #backlogCount = 0;
  #behindCount = 0;
  /** How many calls the application has made without a pause while their lane was full. */
  #burstSize = 0;

  constructor(runningMax: number, queuedMax: number) {
    this.#runningMax = runningMax;
    this.#queuedMax = queuedMax;
  }

  /** How many calls wait for an earlier call or for a leader. They cause no load, so adapters may start others instead. */
  get heldCount(): number {
    const { isFailing, acceptedCount } = this.#lanes.leader;
    return isFailing ? acceptedCount + this.#backlogCount : this.#behindCount;
  }

  /** @throws AspenError `resource_exhausted` */
  accept(name: LaneName, bound: Slot["bound"], backlog?: Backlog): Slot {
    const lane = this.#lanes[name];
    const callsMax = this.#runningMax + this.#queuedMax;
    if (bound === "lane") {
      if (lane.acceptedCount >= callsMax) throw this.#refusal("the client has too many calls in flight");
      lane.acceptedCount += 1;
    } else if (bound === "order") {
      assert(backlog !== undefined, "a call that follows another belongs to its backlog");
      // Hot keys are rejected at `callsMax`. That leaves a reserve of the same size for calls on other keys.
      if (this.#backlogCount >= (isHot(backlog) ? callsMax : 2 * callsMax)) {
        throw this.#refusal("too many calls of the client wait for earlier ones on the same keys");
      }
      backlog.size += 1;
      this.#backlogCount += 1;
      this.#behindCount += 1;
    }
    const isInBurst = bound === "none" ? backlog?.isInBurst === true : this.#continuesBurst(lane);
    if (backlog !== undefined) backlog.isInBurst = isInBurst;
    return { lane, bound, backlog, isInBurst, state: bound === "order" ? "behind" : "accepted", start: undefined };
  }

  /** Notes that the call no longer waits for earlier calls. */
  noteReached(slot: Slot): void {
    if (slot.state !== "behind") return;
    slot.state = "accepted";
    this.#behindCount -= 1;
  }

  /** Returns whether the call may be sent now. If not, the caller uses `queue`. */
  take(slot: Slot): boolean {
    if (slot.state === "running") return true;
    this.noteReached(slot);
    assert(slot.state === "accepted", "a call asks for one slot, and only before its end");
    if (slot.lane.runningCount >= this.#runningMax) return false;
    slot.state = "running";
    slot.lane.runningCount += 1;
    return true;
  }

  queue(slot: Slot, start: () => void): void {
    slot.state = "queued";
    slot.start = start;
    slot.lane.queues[isHot(slot.backlog) || slot.isInBurst ? 1 : 0].push(slot);
  }

  release(slot: Slot): void {
    this.noteReached(slot);
    const { lane, state, bound, backlog } = slot;
    assert(state !== "released", "a slot is released once");
    slot.state = "released";
    slot.start = undefined;
    if (bound === "lane") lane.acceptedCount -= 1;
    if (bound === "order" && backlog !== undefined) {
      backlog.size -= 1;
      this.#backlogCount -= 1;
    }
    if (state !== "running") return;
    lane.runningCount -= 1;
    this.#startNext(lane);
  }

  /**
   * Starts queued calls while there is room. A call that ends synchronously re-enters this method through `release`.
   * The nested invocation returns at once and the outer loop continues, so that the stack does not grow.
   */
  #startNext(lane: Lane): void {
    if (lane.isStarting) return;
    lane.isStarting = true;
    const [others, hot] = lane.queues;
    while (lane.runningCount < this.#runningMax) {
      const slot = (lane.isHotNext ? hot.shift() : undefined) ?? others.shift() ?? hot.shift();
      if (slot === undefined) break;
      lane.isHotNext = !lane.isHotNext;
      lane.runningCount += 1;
      slot.state = "running";
      slot.start?.();
    }
    lane.isStarting = false;
  }

  #continuesBurst(lane: Lane): boolean {
    if (lane.runningCount < this.#runningMax) return false;
    if (this.#burstSize === 0) queueMicrotask(() => (this.#burstSize = 0));
    this.#burstSize += 1;
    return this.#burstSize > BURST_SIZE_MIN;
  }

  #refusal(reason: string): AspenError {
    const details = { max: this.#queuedMax, outcome: "not_applied" };
    return new AspenError("resource_exhausted", `${reason}; wait for some to end`, { details });
  }
}

function isHot(backlog: Backlog | undefined): boolean {
  return backlog !== undefined && backlog.size >= HOT_BACKLOG_SIZE_MIN;
}

function createLane(): Lane {
  const queues = [new SlotQueue(), new SlotQueue()] as const;
  return { acceptedCount: 0, runningCount: 0, isFailing: false, queues, isHotNext: false, isStarting: false };
}

const COMPACTION_LENGTH_MIN = 1_024;

/**
 * A FIFO queue of slots. The slot of a call that ends while it is queued stays in the array, until it reaches the head
 * or the array has doubled.
 */
class SlotQueue {
  #slots: Slot[] = [];
  #head = 0;
  #compactionLength = COMPACTION_LENGTH_MIN;

  push(slot: Slot): void {
    if (this.#slots.push(slot) < this.#compactionLength) return;
    this.#slots = this.#slots.filter(({ state }) => state === "queued");
    this.#head = 0;
    this.#compactionLength = COMPACTION_LENGTH_MIN + 2 * this.#slots.length;
  }

  shift(): Slot | undefined {
    while (this.#head < this.#slots.length) {
      const slot = this.#slots[this.#head++];
      if (slot?.state === "queued") return slot;
    }
    if (this.#head > 0) this.#head = this.#slots.length = 0;
    return undefined;
  }
}
