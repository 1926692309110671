/**
 * Keeps the unfinished calls of a client: it limits how many run at once, and ends them.
 *
 * CD2  A call ends immediately at its deadline, when its signal aborts and when the client is closed, even while an
 *      attempt is pending.
 */
import type { CallOptions, ReadOptions } from "@aspenjs/kv";
import type { Repeatability } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { abandonedError, DeadlineTimer, NumberMap } from "@aspenjs/runtime/internal";
import { detailsOf, isClusterReplaced, withDetails } from "@aspenjs/store-kit/internal";
import type { ConnectionGate } from "../connections/connection-gate.ts";
import type { Candidates } from "../connections/endpoint-selector.ts";
import { limits } from "../limits.ts";
import { Admission, type LaneName, type Slot } from "./admission.ts";
import { Closing } from "./closing.ts";
import { LargeRequests } from "./large-requests.ts";
import { deadlineOf, PendingCall, sharedCallOf } from "./pending-call.ts";
import { Behind, noteEnd, type CallPlace } from "./progress.ts";

export interface CallTableOptions {
  readonly clock: Clock;
  readonly deadlineMsDefault: number;
  readonly obstacle?: (() => AspenError | undefined) | undefined;
  readonly currentEpoch?: (() => AbortSignal) | undefined;
  readonly gate?: ConnectionGate | undefined;
}

export interface RunOptions extends CallOptions {
  readonly repeatability: Repeatability;
  /**
   * Whether the call bypasses the limit on concurrent calls. The client's own calls do, because other calls wait for
   * them.
   */
  readonly isInternal?: boolean;
  /**
   * Whether the call needs a leader, which decides the limit on concurrent calls that it counts towards. Default:
   * `leader`.
   */
  readonly lane?: LaneName;
  /** Whether the call only serves a stream of changes, so that `close` does not wait for it. */
  readonly isBackground?: boolean;
  /**
   * Whether the call is the last stage of a lazy client's start. Such a call does not wait for the start to end, and
   * does not keep the process alive.
   */
  readonly isStart?: boolean;
  /** Which nodes the call may try. The default, `responsive`, skips nodes that have recently stopped answering. */
  readonly candidates?: Candidates;
}

/** Checking the deadlines takes time for each unfinished call. So the timer pauses for 1 ms per this many calls. */
const CALLS_PER_RESTING_MS = 1_000;

export function laneOf({ consistency, fallback }: ReadOptions): LaneName {
  if (consistency === "stale") return "anyNode";
  return fallback === undefined ? "leader" : "fallback";
}

/** Marks a request as a sub-request of a call that the client has accepted. Neither a limit nor `close` rejects it. */
export function asSubRequest<Options extends CallOptions>(options: Options | undefined): Options {
  return withDetails(options, { parent: detailsOf(options).parent ?? {} });
}

export class CallTable {
  readonly closing: Closing;
  readonly #options: CallTableOptions;
  readonly admission = new Admission(limits.callsInFlightMax, limits.callsQueuedMax);
  readonly #calls = new NumberMap<PendingCall>();
  #lastNumber = 0;
  #hasLastBegunAlone = false;
  readonly #deadlines: DeadlineTimer;
  readonly #largeRequests = new LargeRequests<PendingCall>(limits.largeRequestsBytesMax);
  /** A client that is `finishing` accepts only what its unfinished calls need. */
  #state: "open" | "finishing" | "closed" = "open";
  #failure: AspenError | undefined;

  constructor(options: CallTableOptions) {
    this.closing = new Closing(options.clock);
    this.#options = options;
    this.#deadlines = new DeadlineTimer(options.clock, (nowMs) => this.#expire(nowMs));
  }

  /** Aborts when the client leaves its cluster for one that has replaced it. See `StoreEnvironment.epoch`. */
  get epoch(): AbortSignal | undefined {
    return this.#options.currentEpoch?.();
  }

  get callCount(): number {
    return this.#calls.size;
  }

  /**
   * Whether the application makes one call at a time: no call is pending, and no other was pending when the last call
   * began.
   */
  get isSequential(): boolean {
    return this.#hasLastBegunAlone && this.#calls.size === 0;
  }

  /** @throws AspenError if the client takes no new calls */
  assertOpen(): void {
    if (this.#state === "open") return;
    throw (
      this.#failure ?? new AspenError("shutting_down", "the client is closed", { details: { outcome: "not_applied" } })
    );
  }

  /**
   * Runs the body as one call, once the earlier calls on its keys have ended and it has a slot. The call ends with the
   * body's result, unless it has ended before. A body that returns no promise must end the call itself.
   */
  run<Result>(
    options: RunOptions,
    body: (call: PendingCall) => Promise<Result> | undefined,
    place?: CallPlace,
  ): Promise<Result> {
    // If a read through the log was rejected, its retry as an ordinary read needs no slot. Later writes may hold all
    // slots while they wait for that read, which would be a deadlock.
    const needsSlot =
      options.isInternal !== true && options.lane !== "fallback" && detailsOf(options).parent?.place?.isSent !== true;
    const start = (call: PendingCall<Result>): void => {
      if (call.isEnded) return;
      if (place?.blocker() !== undefined) return void place.reached().then(() => start(call));
      if (needsSlot && !this.admission.take(call.slot)) return this.admission.queue(call.slot, () => start(call));
      if (place !== undefined) place.note.call = call;
      try {
        const response = body(call);
        if (response !== undefined) call.endWith(response);
      } catch (error) {
        call.fail(error);
      }
    };
    return new Promise((resolve, reject) => this.begin(options, resolve, reject, start, place));
  }

  /**
   * Accepts a call, which from then on has its deadline and its signal, but no slot. This method never throws, and the
   * call ends with exactly one of `resolve` and `reject`.
   * @param start must ensure that the call eventually completes or fails
   */
  begin<Result>(
    options: RunOptions,
    resolve: (response: Result) => void,
    reject: (error: unknown) => void,
    start: (call: PendingCall<Result>) => void,
    place?: CallPlace,
  ): void {
    let made: PendingCall<Result> | undefined;
    try {
      const { parent, borrowsValues = false } = detailsOf(options);
      const isNew = options.isInternal !== true && parent === undefined;
      if (isNew || this.#state === "closed") this.assertOpen();
      const closing = options.isInternal === true || options.isBackground === true ? undefined : this.closing;
      const { repeatability, candidates = "responsive", lane = "leader" } = options;
      // A JavaScript caller may pass `null` for no signal.
      const signal = options.signal ?? undefined;
      const deadlineMs = deadlineOf(options, this.#options.deadlineMsDefault);
      if (signal?.aborted === true) throw abandonedError(signal, { outcome: "not_applied" });
      const outer = parent?.place as CallPlace | undefined;
      const effectivePlace = outer ?? place;
      const slot = this.#accept(lane, isNew, effectivePlace);
      const { clock, obstacle } = this.#options;
      const number = this.#lastNumber + 1;
      this.#lastNumber = number;
      const gate = options.isStart === true ? undefined : this.#options.gate;
      const release = (): void => {
        if (effectivePlace?.note.backlog !== undefined) noteEnd(effectivePlace.note.backlog, call);
        this.#calls.delete(number);
        this.#largeRequests.release(call);
        this.admission.release(slot);
        gate?.endWork();
        closing?.noteEnded();
      };
      const given = { clock, deadlineMs, signal, repeatability, candidates, slot, obstacle, resolve, reject };
      const call = new PendingCall(given, release);
      made = call;
      gate?.beginWork();
      closing?.noteBegun();
      call.expiresAtMs -= parent?.waitedMs ?? 0;
      call.sharesBytes = borrowsValues;
      if (effectivePlace?.note.backlog !== undefined) call.blockedBy = new Behind(effectivePlace);
      if (outer !== undefined) outer.note.call = call;
      this.#hasLastBegunAlone = this.#calls.size === 0;
      this.#calls.set(number, call);
      this.#deadlines.ensure(call.expiresAtMs);
      startAfter(gate, call, start);
    } catch (error) {
      if (made === undefined) reject(error);
      else made.fail(error);
    }
  }

  #accept(lane: LaneName, isNew: boolean, place: CallPlace | undefined): Slot {
    const blocker = place?.blocker();
    if (place !== undefined && blocker !== undefined) place.note.backlog ??= blocker.note.backlog ??= { size: 0 };
    const bound = blocker === undefined ? "lane" : "order";
    return this.admission.accept(lane, isNew ? bound : "none", place?.note.backlog);
  }

  /**
   * Notes that a call with sub-requests may begin, and leaves its deadline and signal to those sub-requests. Returns
   * how many milliseconds the call has waited.
   */
  handOver(call: PendingCall): number {
    this.admission.noteReached(call.slot);
    return call.handOver();
  }

  /** Whether the request may be sent now: it is small, or it has room among the large ones. */
  takeRoom(call: PendingCall, requestBytes: number): boolean {
    return requestBytes <= limits.smallRequestBytesMax || this.#largeRequests.take(call, requestBytes);
  }

  /** Resolves when a request that `takeRoom` has held back may be sent. */
  waitForRoom(call: PendingCall, requestBytes: number): Promise<void> {
    call.blockedBy = sharedCallOf(this.#largeRequests.running);
    return this.#largeRequests.wait(call, requestBytes);
  }

  /** Rejects new calls, and returns a promise if there are earlier ones to wait for (CD3). */
  finish(): Promise<void> | undefined {
    if (this.#state !== "open") return undefined;
    this.#state = "finishing";
    return this.closing.finish();
  }

  /** Ends all pending calls, and rejects new ones, with `shutting_down` or this failure. */
  close(failure?: AspenError): void {
    this.#failure ??= failure;
    this.#state = "closed";
    this.#deadlines.stop();
    this.failAll(failure);
  }

  /** Ends all pending calls with this failure, or else with `shutting_down`. */
  failAll(failure?: AspenError): void {
    // The newest calls are failed first, so that a slot that a running call releases does not start a call that still
    // waits.
    for (const call of this.#calls.values().toReversed()) {
      if (failure === undefined) call.shutDown();
      else if (isClusterReplaced(failure)) call.interrupt(failure);
      else call.fail(failure);
    }
  }

  #expire(nowMs: number): number | undefined {
    let nextMs: number | undefined;
    for (const call of this.#calls.values()) {
      if (call.expiresAtMs <= nowMs) call.expire();
      else if (call.expiresAtMs < (nextMs ?? Infinity)) nextMs = call.expiresAtMs;
    }
    return nextMs && Math.max(nextMs, nowMs + Math.floor(this.#calls.size / CALLS_PER_RESTING_MS));
  }
}

/** Starts a call at once, unless the client is lazy and has not started yet. The call then waits for that. */
function startAfter<Result>(
  gate: ConnectionGate | undefined,
  call: PendingCall<Result>,
  start: (call: PendingCall<Result>) => void,
): void {
  if (gate === undefined || gate.isOpen) return start(call);
  const { blockedBy } = call;
  call.blockedBy = gate;
  call.onEnd = gate.wait(() => {
    call.blockedBy = blockedBy;
    call.onEnd = undefined;
    start(call);
  });
}
