/**
 * Congestion control for large bodies: decides how many bytes of fragments may be in flight on one link (the budget),
 * so that small frames do not wait long behind them. Keeps the invariants TQ6 and TQ7 of SPEC.md.
 *
 * Writing as fast as the socket accepts does not work: what the link cannot carry yet queues in the buffers of the
 * system and of routers, and every later frame waits behind it. So the sender puts pings, called marks, between the
 * fragments. Their pongs show how much has arrived and how long it took, as in TCP's BBR. The budget grows while
 * fragments do not queue. Once they do, it is what the link carries within its own delay plus `linkQueueMs`.
 *
 * A pong also waits behind fragments that the peer sends. While the peer sends fragments, a longer round trip therefore
 * does not shrink the budget. Otherwise the side that began later would never get its share.
 */
import type { TransportLimits } from "../limits.ts";

/** A ping sent between fragments. Its pong confirms that all bytes before it have arrived. */
interface Mark {
  readonly id: number;
  readonly sentAtMs: number;
  /** The total bytes of the fragments that the session had sent before this ping. */
  readonly endByte: number;
  /** Whether no fragments were queued ahead of this ping, so that its round trip is the delay of the link itself. */
  readonly isOnEmptyLink: boolean;
}

/**
 * An interval over which the delivery rate and the shortest round trip are measured. It lasts at least one round trip.
 */
interface Period {
  readonly startMs: number;
  readonly startByte: number;
  readonly endByteMin: number;
  shortestRoundTripMs: number;
}

/**
 * The first id of the pings that measure the link (marks). The pings that check whether the peer is alive have lower
 * ids.
 */
const MARK_ID_FIRST = 1_000;
const BUDGET_BYTES_FIRST = 256 * 1_024;
const BUDGET_BYTES_MIN = 16 * 1_024;
/** How many measuring pings (marks) are in flight when the whole budget of bytes is in flight. */
const MARKS_PER_BUDGET = 4;
const PERIOD_MS = 100;
/** The estimate of the link's rate falls at most to this fraction from one measuring period to the next. */
const RATE_MEMORY_SHARE = 3 / 4;
/** If fragments wait for less than this part of `linkQueueMs`, the link has room for more. */
const SHORT_QUEUE_SHARE = 1 / 4;
/**
 * If fragments queue for longer than this multiple of `linkQueueMs` plus the link's delay, the link itself may have
 * changed, so the earlier estimate of its rate is dropped.
 */
const LONG_QUEUE_SHARE = 3;
/**
 * On a link with a long delay, fragments arrive in bursts. Waiting for this fraction of the delay only keeps the link
 * busy, and does not count as queueing.
 */
const BURST_SHARE = 1 / 4;
/**
 * On a link that is always busy, sending pauses this often, so that the delay of the empty link can be measured again.
 * The interval grows with the link's round trip.
 */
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
  /** The round-trip time of the link when no fragments are queued on it. */
  #emptyLinkMs = Number.POSITIVE_INFINITY;
  #emptyLinkAtMs = 0;
  #lastEmptyLinkMs = Number.POSITIVE_INFINITY;
  /**
   * Whether new fragments are held back until all earlier ones have arrived, to measure the delay of the empty link.
   */
  #isEmptying = false;
  #period: Period;
  /** The estimated rate of the link. It falls slowly, so that a paused process is not mistaken for a slow link. */
  #bytesPerMs = 0;
  #peerPingAtMs = Number.NEGATIVE_INFINITY;

  constructor(limits: TransportLimits) {
    this.#limits = limits;
    this.#period = this.#startPeriod(0);
  }

  /**
   * Whether the budget is used up, so that further fragments must wait. This is true only while a ping is unanswered,
   * so a pong will come and end the wait (TQ7).
   */
  get isSpent(): boolean {
    if (this.#marks.length === 0) return false;
    return this.#isEmptying || this.#sentBytes - this.#confirmedBytes >= this.#budgetBytes;
  }

  /**
   * The largest fragment to send now. It shrinks with the budget, so that on a slow link small frames get their turn
   * sooner.
   */
  get fragmentBytesMax(): number {
    return Math.min(this.#limits.fragmentBytesMax, this.#markBytes);
  }

  /** Whether to send a ping (a mark) ahead of the waiting fragments, to measure the link's delay while it is empty. */
  isFirstMarkDue(waitingBytes: number): boolean {
    return this.#marks.length === 0 && waitingBytes >= this.#markBytes;
  }

  /** Whether enough fragments have been sent since the last measuring ping (mark) that the next one is due. */
  get isMarkDue(): boolean {
    return this.#sentBytes - this.#markedBytes >= this.#markBytes;
  }

  onSent(byteLength: number): void {
    this.#sentBytes += byteLength;
  }

  /** Records a measuring ping at the current position in the sent bytes. Returns the id with which to send it now. */
  mark(nowMs: number): number {
    const id = this.#nextMarkId;
    this.#nextMarkId += 1;
    if (this.#marks.length === 0) this.#isEmptying = false;
    const isOnEmptyLink = this.#marks.length === 0 && !this.isMarkDue;
    this.#marks.push({ id, sentAtMs: nowMs, endByte: this.#sentBytes, isOnEmptyLink });
    this.#markedBytes = this.#sentBytes;
    return id;
  }

  /** Notes a ping from the peer, which is taken as a sign that the peer is sending fragments too. */
  onPing(nowMs: number): void {
    this.#peerPingAtMs = nowMs;
  }

  /**
   * Counts the bytes before the answered ping as delivered, and adapts the budget at the end of a measuring period.
   * Pongs that do not answer the oldest mark, such as those of liveness pings, are ignored.
   */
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

  /**
   * Takes the shorter of the last two measurements as the link's delay, because a single one may be too long if a
   * process was paused.
   */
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
