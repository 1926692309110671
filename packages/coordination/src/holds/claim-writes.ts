/**
 * Sends the writes that create and remove claims. Concurrent calls share a transaction, which costs the cluster far
 * less than one for each.
 *
 * COT1  A transaction creates at most one claim in a line, because a claim's revision is its token.
 * COT2  Claims are first sent in the order of their calls. Removals come before them, and never wait for other writes.
 * COT3  A call fails for its own steps only: after a refusal, the calls of a transaction are sent one by one.
 */
import type { KeyValueStore, TransactionCommand, TransactionResult } from "@aspenjs/api";
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { outsideContext } from "@aspenjs/runtime/internal";
import type { Context } from "../context.ts";
import { stateOfStore } from "../lazy-state.ts";
import { sendTogether, type BatchedCall } from "../transactions/write-batcher.ts";

/**
 * Enough to fill the batches of a node. A larger burst would take all of a client's 1,000 calls, so that the renewals of
 * its lease would wait behind it, and on a slow cluster its writes would pass their deadlines together.
 */
const WRITES_AT_A_TIME_MAX = 128;
/** A call has at most seven compares and steps, and reads at most 65 entries. */
const CALLS_PER_WRITE_MAX = 64;
/** Less than a write takes, so other clients can hardly get ahead meanwhile. */
const RELEASE_WAIT_MS_MAX = 2;

export interface ClaimWrite {
  readonly line: string;
  readonly command: TransactionCommand;
  /** Only for a command that creates a claim. Runs at its turn; if it throws, the call fails and sends nothing. */
  readonly assertWanted?: (() => void) | undefined;
  /** The new claim cannot hold, and its call cannot end, before the current holder has released. */
  readonly waitsForHolder?: boolean | undefined;
}

type Call = ClaimWrite & BatchedCall;

export function writeClaims(context: Context, write: ClaimWrite): Promise<TransactionResult> {
  const { promise, resolve, reject } = Promise.withResolvers<TransactionResult>();
  const { line, command, assertWanted, waitsForHolder } = write;
  stateOfStore(context.origin)
    .get(ClaimWriter)
    .add({ line, command, assertWanted, waitsForHolder, resolve, reject }, context.retryClock);
  return promise;
}

/**
 * Tells that the lock has passed to another call of this client. The next claim in the line then waits a moment to share
 * a write with the release, which would otherwise wait in the cluster until the claim's write is complete.
 */
export function expectRelease(context: Context, line: string): void {
  stateOfStore(context.origin).get(ClaimWriter).releaseLine = line;
}

class ClaimWriter {
  releaseLine: string | undefined;
  readonly #store: KeyValueStore;
  readonly #removals = new Set<Call>();
  readonly #joins = new Set<Call>();
  readonly #refusedJoins = new Set<Call>();
  #writeCount = 0;
  #lastLine: string | undefined;
  #isScheduled = false;
  #cancelWait: CancelTimer | undefined;

  constructor(store: KeyValueStore) {
    this.#store = store;
  }

  add(call: Call, clock: Clock): void {
    (call.assertWanted === undefined ? this.#removals : this.#joins).add(call);
    const isOnlyCall = this.#removals.size + this.#joins.size === 1;
    const mayWait = call.waitsForHolder === true && call.line === this.releaseLine && isOnlyCall;
    if (call.line === this.releaseLine) this.releaseLine = undefined;
    // Only while several lines are in use is it worth waiting for the other calls of this turn of the event loop.
    const isAlone = this.#writeCount === 0 || call.line === this.#lastLine;
    this.#lastLine = call.line;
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

  /** The waiting calls may be those of other requests than the current one. */
  #sendShared(): void {
    outsideContext(() => this.#sendWaiting());
  }

  #sendWaiting(): void {
    this.#cancelWait?.();
    this.#cancelWait = undefined;
    for (let calls = this.#take(); calls.length > 0; calls = this.#take()) void this.#send(calls);
  }

  /** COT1, COT2 */
  #take(): Call[] {
    const calls: Call[] = [];
    for (const call of this.#removals) {
      if (calls.length === CALLS_PER_WRITE_MAX) return calls;
      this.#removals.delete(call);
      calls.push(call);
    }
    if (this.#writeCount >= WRITES_AT_A_TIME_MAX) return calls;
    const [refused] = this.#refusedJoins;
    if (refused !== undefined) return calls.length === 0 && this.#refusedJoins.delete(refused) ? [refused] : calls;
    const lines = new Set<string>();
    for (const call of this.#joins) {
      if (calls.length === CALLS_PER_WRITE_MAX || lines.has(call.line)) break;
      this.#joins.delete(call);
      try {
        call.assertWanted?.();
        lines.add(call.line);
        calls.push(call);
      } catch (error) {
        call.reject(error);
      }
    }
    return calls;
  }

  async #send(calls: readonly Call[]): Promise<void> {
    this.#writeCount += 1;
    if ((await sendTogether(this.#store, calls)) === "refused") {
      // COT3
      for (const call of calls) {
        if (call.assertWanted === undefined) void outsideContext(() => this.#send([call]));
        else this.#refusedJoins.add(call);
      }
    }
    this.#writeCount -= 1;
    this.#sendShared();
  }
}
