/**
 * Batches the writes that create and remove claims (see `claims.ts`). Concurrent calls share a transaction, which costs
 * the cluster far less than one transaction for each call. For example, 50 calls for 50 different locks can share one
 * write, but 50 calls for the same lock take 50 writes.
 *
 * Unlike a `TransactionBatch`, it keeps many transactions in flight, so that a release never waits for a slow write.
 *
 * COT1  A transaction creates at most one claim in each wait queue, because a claim's revision is its fencing token.
 * COT2  New claims are first sent in the order of their calls. Removals are sent before new claims, and never wait for
 *       other writes.
 */
import type { KeyValueStore, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { outsideContext } from "@aspenjs/runtime/internal";
import { type BatchedCall, type Context, sendTogether } from "@aspenjs/store-kit/internal/primitives";

/**
 * How many writes may be in flight before new claims have to wait. This is enough to fill a node's batches. A larger
 * burst would take all of a client's 1,000 concurrent calls and delay the renewals of its lease, and on a slow cluster
 * its writes would all time out together.
 */
const WRITES_AT_A_TIME_MAX = 128;
/**
 * The most calls in one transaction. Each call contains at most seven compares and steps and reads at most 65 entries,
 * so this many calls stay within the limits of a transaction.
 */
const CALLS_PER_WRITE_MAX = 64;
/**
 * How long a new claim waits for an expected release of the lock, so that both share one write. The wait is shorter
 * than a write takes, so other clients can hardly get ahead meanwhile.
 */
const RELEASE_WAIT_MS_MAX = 2;

export interface ClaimWrite {
  /** The key prefix of the claim's wait queue. */
  readonly waitQueue: string;
  readonly command: TransactionCommand;
  /**
   * Is set only for a command that creates a claim, and is called just before the command is sent. If it throws, the
   * call fails and nothing is sent.
   */
  readonly assertWanted?: (() => void) | undefined;
  /**
   * Whether the new claim has to wait for the current holder's release in any case, so that a short delay costs
   * nothing.
   */
  readonly waitsForHolder?: boolean | undefined;
}

type Call = ClaimWrite & BatchedCall;

export function writeClaims(context: Context, write: ClaimWrite): Promise<TransactionResult> {
  const { promise, resolve, reject } = Promise.withResolvers<TransactionResult>();
  const { waitQueue, command, assertWanted, waitsForHolder } = write;
  context.keyspace.state
    .get(ClaimWriter)
    .add({ waitQueue, command, assertWanted, waitsForHolder, resolve, reject }, context.retryClock);
  return promise;
}

/**
 * Notes that a lock has just passed to another call of this client, which will probably release it soon. The next new
 * claim for that lock then waits a moment to share a write with the release. Sent separately, the release would wait in
 * the cluster until the claim's write is complete.
 */
export function expectRelease(context: Context, waitQueue: string): void {
  context.keyspace.state.get(ClaimWriter).expectedReleaseQueue = waitQueue;
}

class ClaimWriter {
  expectedReleaseQueue: string | undefined;
  readonly #store: KeyValueStore;
  readonly #removals = new Set<Call>();
  readonly #joins = new Set<Call>();
  readonly #rejectedJoins = new Set<Call>();
  #writeCount = 0;
  #lastWaitQueue: string | undefined;
  #isScheduled = false;
  #cancelWait: CancelTimer | undefined;

  constructor(store: KeyValueStore) {
    this.#store = store;
  }

  add(call: Call, clock: Clock): void {
    (call.assertWanted === undefined ? this.#removals : this.#joins).add(call);
    const isOnlyCall = this.#removals.size + this.#joins.size === 1;
    const mayWait = call.waitsForHolder === true && call.waitQueue === this.expectedReleaseQueue && isOnlyCall;
    if (call.waitQueue === this.expectedReleaseQueue) this.expectedReleaseQueue = undefined;
    // A transaction takes only one new claim for each wait queue. So waiting for the other calls of this tick of the
    // event loop pays off only while several wait queues are in use.
    const isAlone = this.#writeCount === 0 || call.waitQueue === this.#lastWaitQueue;
    this.#lastWaitQueue = call.waitQueue;
    if (mayWait) {
      this.#cancelWait = clock.setTimer(RELEASE_WAIT_MS_MAX, () => this.#sendShared());
      return;
    }
    if (isAlone) return isOnlyCall ? this.#sendWaiting() : this.#sendShared();
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    clock.defer(() => {
      this.#isScheduled = false;
      this.#sendShared();
    });
  }

  /** Sends the waiting calls outside the caller's asynchronous context, because they may belong to other requests. */
  #sendShared(): void {
    outsideContext(() => this.#sendWaiting());
  }

  #sendWaiting(): void {
    this.#cancelWait?.();
    this.#cancelWait = undefined;
    for (let calls = this.#take(); calls.length > 0; calls = this.#take()) void this.#send(calls);
  }

  /**
   * Takes the calls for the next transaction: first removals, then new claims in the order of their calls (COT2), and
   * at most one new claim for each wait queue (COT1).
   */
  #take(): Call[] {
    const calls: Call[] = [];
    for (const call of this.#removals) {
      if (calls.length === CALLS_PER_WRITE_MAX) return calls;
      this.#removals.delete(call);
      calls.push(call);
    }
    if (this.#writeCount >= WRITES_AT_A_TIME_MAX) return calls;
    const [rejected] = this.#rejectedJoins;
    if (rejected !== undefined) return calls.length === 0 && this.#rejectedJoins.delete(rejected) ? [rejected] : calls;
    const waitQueues = new Set<string>();
    for (const call of this.#joins) {
      if (calls.length === CALLS_PER_WRITE_MAX || waitQueues.has(call.waitQueue)) break;
      this.#joins.delete(call);
      try {
        call.assertWanted?.();
        waitQueues.add(call.waitQueue);
        calls.push(call);
      } catch (error) {
        call.reject(error);
      }
    }
    return calls;
  }

  async #send(calls: readonly Call[]): Promise<void> {
    this.#writeCount += 1;
    if ((await sendTogether(this.#store, calls)) === "rejected") {
      // Send each call again alone (QB2). New claims are queued for that, so that they stay within
      // `WRITES_AT_A_TIME_MAX`.
      for (const call of calls) {
        if (call.assertWanted === undefined) void outsideContext(() => this.#send([call]));
        else this.#rejectedJoins.add(call);
      }
    }
    this.#writeCount -= 1;
    this.#sendShared();
  }
}
