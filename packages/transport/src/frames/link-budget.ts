/**
 * How many bytes of fragments may be on their way over one link at a time. Keeps the invariants TQ6 and TQ7 of SPEC.md.
 *
 * What a link cannot carry yet waits in buffers of the system and of routers, and every later frame waits behind it. So
 * pings between the fragments measure what arrives and how long it takes, as BBR does for TCP. The budget grows while
 * fragments do not wait. If they do, it is what the link carries within its own delay and `linkQueueMs`.
 *
 * A pong also waits behind fragments that the peer sends. While there are such, a delay is no reason for a smaller
 * budget. Otherwise the side that began later would never get its share.
 */
import type { TransportLimits } from "../limits.ts";

/** A ping between the fragments. Its pong confirms everything before it. */
interface Mark {
  readonly id: number;
  readonly sentAtMs: number;
  /** Bytes of all fragments before it, since the session began. */
  readonly endByte: number;
  /** Whether it waits behind no fragments, so that it measures the delay of the link itself. */
  readonly isOnEmptyLink: boolean;
}

/** Deliveries that are measured together: at least one round trip. */
interface Period {
  readonly startMs: number;
  readonly startByte: number;
  readonly endByteMin: number;
  shortestRoundTripMs: number;
}

/** The pings with which a session checks that its peer is alive have lower ids. */
const MARK_ID_FIRST = 1_000;
const BUDGET_BYTES_FIRST = 256 * 1_024;
const BUDGET_BYTES_MIN = 16 * 1_024;
/** Marks while the whole budget is on its way. */
const MARKS_PER_BUDGET = 4;
const PERIOD_MS = 100;
/** How much of a measured rate is left in the next period. */
const RATE_MEMORY_SHARE = 3 / 4;
/** If fragments wait for less than this part of `linkQueueMs`, the link has room for more. */
const SHORT_QUEUE_SHARE = 1 / 4;
/** If fragments wait for more than this many times `linkQueueMs` and the delay, the link itself may have changed. */
const LONG_QUEUE_SHARE = 3;
/** Over a long link, fragments arrive in bursts. This much beyond its delay keeps it busy, and is not a queue. */
const BURST_SHARE = 1 / 4;
/** A link that is always busy is emptied this often to measure its delay, and less often if that takes long. */
const EMPTY_LINK_AGE_MS = 2_000;
const EMPTY_LINK_AGE_ROUND_TRIPS = 50;

export class LinkBudget {
  readonly #limits: TransportLimits;
  readonly #marks: Mark[] = [];
  #nextMarkId = MARK_ID_FIRST;
  #budgetBytes = BUDGET_BYTES_FIRST;
  #sentBytes = 0;
  #confirmedBytes = 0;
  #markedBytes = 0;
  /** The round trip of a mark that waits behind no fragments. */
  #emptyLinkMs = Number.POSITIVE_INFINITY;
  #emptyLinkAtMs = 0;
  #lastEmptyLinkMs = Number.POSITIVE_INFINITY;
  /** Whether fragments wait until all earlier ones have arrived. */
  #isEmptying = false;
  #period: Period;
  /** What the link carries. Falls slowly, because a suspended process is not a slow link. */
  #bytesPerMs = 0;
  #peerPingAtMs = Number.NEGATIVE_INFINITY;

  constructor(limits: TransportLimits) {
    this.#limits = limits;
    this.#period = this.#startPeriod(0);
  }

  /** Whether fragments have to wait. If so, the pong of a mark will come (TQ7). */
  get isSpent(): boolean {
    if (this.#marks.length === 0) return false;
    return this.#isEmptying || this.#sentBytes - this.#confirmedBytes >= this.#budgetBytes;
  }

  /** On a slow link, smaller fragments let small frames pass sooner. */
  get fragmentBytesMax(): number {
    return Math.min(this.#limits.fragmentBytesMax, this.#markBytes);
  }

  /** Whether a mark belongs before the next fragments, to measure the empty link. */
  isFirstMarkDue(waitingBytes: number): boolean {
    return this.#marks.length === 0 && waitingBytes >= this.#markBytes;
  }

  /** Whether a mark belongs after the last fragment. */
  get isMarkDue(): boolean {
    return this.#sentBytes - this.#markedBytes >= this.#markBytes;
  }

  onSent(byteLength: number): void {
    this.#sentBytes += byteLength;
  }

  /** Returns the id of the ping to send now. */
  mark(nowMs: number): number {
    const id = this.#nextMarkId;
    this.#nextMarkId += 1;
    if (this.#marks.length === 0) this.#isEmptying = false;
    const isOnEmptyLink = this.#marks.length === 0 && !this.isMarkDue;
    this.#marks.push({ id, sentAtMs: nowMs, endByte: this.#sentBytes, isOnEmptyLink });
    this.#markedBytes = this.#sentBytes;
    return id;
  }

  /** The peer sends fragments too. */
  onPing(nowMs: number): void {
    this.#peerPingAtMs = nowMs;
  }

  /** Ignores the answers to other pings of the session. */
  onPong(id: number, nowMs: number): void {
    const mark = this.#marks[0];
    if (mark?.id !== id) return;
    this.#marks.shift();
    this.#confirmedBytes = mark.endByte;
    const roundTripMs = nowMs - mark.sentAtMs;
    const period = this.#period;
    if (mark.isOnEmptyLink) this.#onEmptyLink(roundTripMs, nowMs);
    else {
      this.#emptyLinkMs = Math.min(this.#emptyLinkMs, roundTripMs);
      period.shortestRoundTripMs = Math.min(period.shortestRoundTripMs, roundTripMs);
    }
    if (nowMs - period.startMs < PERIOD_MS || mark.endByte < period.endByteMin) return;
    this.#period = this.#startPeriod(mark.isOnEmptyLink ? mark.sentAtMs : nowMs);
    if (period.shortestRoundTripMs === Number.POSITIVE_INFINITY) return;
    this.#adapt(period, nowMs, this.#peerPingAtMs >= mark.sentAtMs);
  }

  get #markBytes(): number {
    return Math.floor(this.#budgetBytes / MARKS_PER_BUDGET);
  }

  /** One measurement may be too long, because a process was suspended. */
  #onEmptyLink(roundTripMs: number, nowMs: number): void {
    this.#emptyLinkMs = Math.min(this.#lastEmptyLinkMs, roundTripMs);
    this.#lastEmptyLinkMs = roundTripMs;
    this.#emptyLinkAtMs = nowMs;
  }

  #startPeriod(startMs: number): Period {
    return {
      startMs,
      startByte: this.#confirmedBytes,
      endByteMin: this.#sentBytes,
      shortestRoundTripMs: Number.POSITIVE_INFINITY,
    };
  }

  #adapt({ startMs, startByte, shortestRoundTripMs }: Period, nowMs: number, isPeerSending: boolean): void {
    const { linkQueueMs } = this.#limits;
    const queueMs = shortestRoundTripMs - this.#emptyLinkMs;
    const hasRoom = queueMs < linkQueueMs * SHORT_QUEUE_SHARE + this.#emptyLinkMs * BURST_SHARE;
    const isLong = queueMs > linkQueueMs * LONG_QUEUE_SHARE + this.#emptyLinkMs;
    const bytesPerMs = (this.#confirmedBytes - startByte) / (nowMs - startMs);
    this.#bytesPerMs = isLong ? bytesPerMs : Math.max(bytesPerMs, this.#bytesPerMs * RATE_MEMORY_SHARE);
    const wantedMs = this.#emptyLinkMs * (hasRoom ? 2 : 1 + BURST_SHARE) + linkQueueMs * (isPeerSending ? 2 : 1);
    const mayShrink = isLong || !(hasRoom || isPeerSending);
    const leastBytes = mayShrink ? Math.max(BUDGET_BYTES_MIN, this.#budgetBytes / 2) : this.#budgetBytes;
    this.#budgetBytes = Math.max(leastBytes, this.#bytesPerMs * wantedMs);
    if (hasRoom) this.#emptyLinkAtMs = nowMs;
    const ageMsMax = EMPTY_LINK_AGE_MS + EMPTY_LINK_AGE_ROUND_TRIPS * this.#emptyLinkMs;
    const isOld = nowMs - this.#emptyLinkAtMs > ageMsMax && !isPeerSending;
    this.#isEmptying = isOld || (isLong && this.#budgetBytes > BUDGET_BYTES_MIN);
  }
}
