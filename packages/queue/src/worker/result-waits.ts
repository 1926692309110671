/**
 * The calls of `queue.result` that one run of a handler makes. While the handler awaits such a call and runs no step, it
 * gives up its slot, so that the awaited job can run even with a concurrency of 1 (QS5). The result reaches the handler
 * when that has a slot again.
 *
 * Unlike a sleep, this wait does not suspend the job. The job stays active, and its time limit goes on.
 */
import type { Clock } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import {
  type Call,
  currentStep,
  type DurableRun,
  isAwaited,
  isWorking,
  OpenCalls,
  WatchedPromise,
} from "@aspenjs/steps/internal";
import { AnySignal, type HandlerScope, type ResultRequest } from "@aspenjs/store-kit/internal/primitives";
import type { HandlerSlot } from "./handler-slot.ts";

/** What the waits need of the handler's run. */
export interface ResultsHost {
  readonly link: HandlerScope["link"];
  readonly slot: HandlerSlot;
  /** The steps of the run, if it has any so far. */
  readonly durable: DurableRun | undefined;
  /** Whether the handler has neither ended nor been suspended, and its attempt is not over. */
  readonly isRunning: boolean;
  report(error: unknown): void;
}

export class ResultWaits {
  /** The calls whose results are not stored in the journal. `DurableRun` has the others. */
  readonly open: OpenCalls = new OpenCalls();
  readonly #host: ResultsHost;
  readonly #clock: Clock;
  /** The attempt of the step inside which each of these calls was made. */
  readonly #steps = new WeakMap<Call, ReturnType<typeof currentStep>>();
  /** The requests whose jobs were found not to have ended. */
  readonly #pending = new Set<ResultRequest>();
  #isCheckPlanned = false;

  constructor(host: ResultsHost, clock: Clock) {
    this.#host = host;
    this.#clock = clock;
  }

  /** Whether the handler waits for a job of the queue with this prefix. */
  awaitsJobOf(prefix: string): boolean {
    return [...this.#pending].some(({ name }) => name.startsWith(prefix));
  }

  /** @param journaled is given if the handler can have steps. It then stores the results that are awaited outside of them. */
  result(request: ResultRequest, journaled: DurableRun | undefined): Promise<unknown> {
    const wait = (signal?: AbortSignal): Promise<unknown> => this.#wait(request, signal);
    const step = currentStep(this.#host.link);
    if (journaled !== undefined && step === undefined) return journaled.result({ ...request, wait });
    const call = this.open.begin("result", request.name);
    this.#steps.set(call, step);
    return new WatchedPromise(
      wait().finally(() => this.open.end(call, false)),
      call,
      this,
    );
  }

  /** Gives the slot up, or asks for it again, once the handler has reacted to what has happened so far. */
  check(): void {
    if (this.#isCheckPlanned || (this.#pending.size === 0 && this.#host.slot.isHeld)) return;
    this.#isCheckPlanned = true;
    this.#clock.defer(() => {
      const { isRunning, slot } = this.#host;
      this.#isCheckPlanned = false;
      if (!isRunning) return;
      if (this.#onlyAwaitsResults()) slot.giveUp();
      else void slot.regain();
    });
  }

  onAwaited(): void {
    this.check();
  }

  onUnawaitedError(_promise: object, error: unknown): void {
    this.#host.report(error);
  }

  async #wait(request: ResultRequest, signal: AbortSignal | undefined): Promise<unknown> {
    const { slot } = this.#host;
    const any = new AnySignal(signal, slot.lost);
    let isSettled = false;
    const onPending = (): void => {
      if (!isSettled) this.#pending.add(request);
      this.check();
    };
    const waiting = request.wait(any.signal, onPending);
    await Promise.allSettled([waiting]);
    isSettled = true;
    any.detach();
    this.#pending.delete(request);
    await slot.regain();
    this.check();
    // The job will run again elsewhere, so this run must not act on the result too.
    throwIfAborted(slot.lost);
    return waiting;
  }

  #onlyAwaitsResults(): boolean {
    const { durable } = this.#host;
    // A handler keeps its slot while it holds a lock. The next handler could otherwise take the slot and wait for that lock.
    if (this.#pending.size === 0 || durable?.hasLocks === true) return false;
    const awaited = this.open.all.filter((call) => isNeeded(call) && this.#steps.get(call)?.isTimedOut !== true);
    if (durable === undefined) return awaited.length > 0;
    const { open } = durable;
    const waitingSteps = new Set(awaited.map((call) => this.#steps.get(call)?.call));
    if (open.some((call) => isWorking(open, call) && !waitingSteps.has(call))) return false;
    return (
      [...waitingSteps].some((step) => step === undefined || open.has(step)) ||
      open.some((call) => call.state === "outside" && isNeeded(call))
    );
  }
}

/** Whether the handler cannot go on without the call. That is not so if it has only attached a callback with `then`. */
function isNeeded(call: Call): boolean {
  return isAwaited(call) && [...call.waiters].some(({ kind }) => kind !== "callback");
}
