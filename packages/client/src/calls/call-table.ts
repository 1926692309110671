/**
 * Keeps the unfinished calls of a client: it limits how many run at once, and ends them.
 *
 * CD2  A call ends immediately at its deadline, when its signal aborts and when the client is closed, even while an
 *      attempt is pending.
 */
import { AspenError, type CallOptions, type Clock } from "@aspenjs/api";
import { BORROWS_VALUES } from "@aspenjs/api/internal";
import type { Repeatability } from "@aspenjs/protocol/internal";
import { abandonedError, DeadlineTimer, NumberMap } from "@aspenjs/runtime/internal";
import { startAfter, type ConnectionGate } from "../connections/connection-gate.ts";
import type { Candidates } from "../connections/endpoint-selector.ts";
import { limits } from "../limits.ts";
import { CallSlots, type Slot } from "./call-slots.ts";
import { Closing } from "./closing.ts";
import { LargeRequests } from "./large-requests.ts";
import { deadlineOf, PendingCall, sharedCallOf } from "./pending-call.ts";
import { asStep, stepOf } from "./steps.ts";

export interface CallTableOptions {
  readonly clock: Clock;
  readonly deadlineMsDefault: number;
  readonly obstacle?: (() => AspenError | undefined) | undefined;
  readonly gate?: ConnectionGate | undefined;
}

export interface RunOptions extends CallOptions {
  readonly repeatability: Repeatability;
  /**
   * Whether the call bypasses the limit on concurrent calls. The client's own calls do, because other calls wait for
   * them.
   */
  readonly isInternal?: boolean;
  /** Whether the call only serves a stream of changes, so that `close` does not wait for it. */
  readonly isBackground?: boolean;
  /**
   * Whether the call is the last step of a lazy client's start. Such a call does not wait for the start to end, and
   * does not keep the process alive.
   */
  readonly isStart?: boolean;
  /** Which nodes the call may try. The default, `responsive`, skips nodes that have recently stopped answering. */
  readonly candidates?: Candidates;
}

export class CallTable {
  readonly closing: Closing;
  readonly #options: CallTableOptions;
  readonly #slots = new CallSlots(limits.callsInFlightMax, limits.callsQueuedMax);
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

  get callCount(): number {
    return this.#calls.size;
  }

  /** Whether the program makes one call at a time: none is under way, and none was when the last one began. */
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
   * Runs transfers and requests that `close` finishes as a whole. Each must be given the options that `steps` gets.
   * @throws AspenError if the client takes no new calls
   */
  runSteps<Options extends CallOptions, Result>(
    options: Options | undefined,
    steps: (options: Options) => Promise<Result>,
  ): Promise<Result> {
    const step = stepOf(options);
    if (step === undefined) this.assertOpen();
    const result = steps(asStep(options, step));
    this.closing.waitFor(result);
    return result;
  }

  /** Runs the body as one call. The call ends with the body's result, unless it has ended before. */
  run<Answer>(options: RunOptions, body: (call: PendingCall) => Promise<Answer>): Promise<Answer> {
    return new Promise((resolve, reject) => {
      this.begin(options, resolve, reject, (call: PendingCall<Answer>) => {
        body(call).then(
          (answer) => call.answer(answer),
          (error: unknown) => call.fail(error),
        );
      });
    });
  }

  /**
   * Creates a call, and starts it when the limit on concurrent calls allows. This method never throws, and the call
   * ends with exactly one of `resolve` and `reject`.
   * @param start must ensure that the call is eventually answered or fails
   */
  begin<Answer>(
    options: RunOptions,
    resolve: (answer: Answer) => void,
    reject: (error: unknown) => void,
    start: (call: PendingCall<Answer>) => void,
  ): void {
    let made: PendingCall<Answer> | undefined;
    try {
      const step = stepOf(options);
      const isInternal = options.isInternal === true || step !== undefined;
      if (!isInternal || this.#state === "closed") this.assertOpen();
      const closing = isInternal || options.isBackground === true ? undefined : this.closing;
      const { repeatability, candidates = "responsive" } = options;
      // A JavaScript caller may pass `null` for no signal.
      const signal = options.signal ?? undefined;
      const deadlineMs = deadlineOf(options, this.#options.deadlineMsDefault);
      if (signal?.aborted === true) throw abandonedError(signal, { outcome: "not_applied" });
      const { clock, obstacle } = this.#options;
      const number = this.#lastNumber + 1;
      this.#lastNumber = number;
      const gate = options.isStart === true ? undefined : this.#options.gate;
      let slot: Slot | undefined;
      const release = (): void => {
        this.#calls.delete(number);
        this.#largeRequests.release(call);
        if (slot !== undefined) this.#slots.release(slot);
        gate?.endWork();
        closing?.noteEnded();
      };
      const given = { clock, deadlineMs, signal, repeatability, candidates, obstacle, resolve, reject };
      const call = new PendingCall(given, release);
      made = call;
      gate?.beginWork();
      closing?.noteBegun();
      call.expiresAtMs -= step?.waitedMs ?? 0;
      call.blockedBy = step?.turn;
      call.sharesBytes = BORROWS_VALUES in options;
      this.#hasLastBegunAlone = this.#calls.size === 0;
      this.#calls.set(number, call);
      this.#deadlines.ensure(call.expiresAtMs);
      if (isInternal) startAfter(gate, call, start);
      else slot = this.#slots.take(() => startAfter(gate, call, start));
      // If the call ended synchronously in `start`, `release` ran before `slot` was assigned, so the slot is released
      // here.
      if (slot !== undefined && call.isEnded) this.#slots.release(slot);
    } catch (error) {
      if (made === undefined) reject(error);
      else made.fail(error);
    }
  }

  /** Whether the request may be sent now: it is small, or it has its turn among the large ones. */
  takeTurn(call: PendingCall, requestBytes: number): boolean {
    return requestBytes <= limits.smallRequestBytesMax || this.#largeRequests.take(call, requestBytes);
  }

  /** Resolves when a request that `takeTurn` has held back may be sent. */
  waitForTurn(call: PendingCall, requestBytes: number): Promise<void> {
    call.blockedBy = sharedCallOf(this.#largeRequests.running);
    return this.#largeRequests.wait(call, requestBytes);
  }

  /** Refuses new calls, and returns a promise if there are earlier ones to wait for (CD3). */
  finish(): Promise<void> | undefined {
    if (this.#state !== "open") return undefined;
    this.#state = "finishing";
    return this.closing.finish();
  }

  /** Ends all pending calls, and refuses new ones, with `shutting_down` or this failure. */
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
      else call.fail(failure);
    }
  }

  #expire(nowMs: number): number | undefined {
    let nextMs: number | undefined;
    for (const call of this.#calls.values()) {
      if (call.expiresAtMs <= nowMs) call.expire();
      else if (call.expiresAtMs < (nextMs ?? Infinity)) nextMs = call.expiresAtMs;
    }
    return nextMs;
  }
}
