/** The calls of `step`, `sleep` and `queue.result` that a handler has made and that have not ended. */

/**
 * What a call is doing. A `busy` one reads or writes the journal, or is about to end. The function of a `running` step
 * has been called. A `waiting` call is a sleep or a step in its backoff, and an `outside` call waits for another job.
 */
export type CallState = "busy" | "running" | "waiting" | "outside";

export interface Call {
  readonly kind: "step" | "sleep" | "result";
  readonly name: string;
  /** How many calls with this name the run has made before. */
  readonly repeat: number;
  /** The step in whose function the call was made. */
  readonly parent: Call | undefined;
  readonly children: Call[];
  /** How many calls, and how many sleeps, had ended when this one began. */
  readonly endedBefore: { readonly calls: number; readonly sleeps: number };
  state: CallState;
  /** Whether the handler has awaited the call's promise, or has passed it to a function such as `Promise.race`. */
  isAwaited: boolean;
  isParallel: true | undefined;
}

export class OpenCalls {
  /** Whether two calls were ever open at the same time. */
  hasOverlapped = false;
  readonly #calls = new Set<Call>();
  readonly #repeats = new Map<string, number>();
  #ended = { calls: 0, sleeps: 0 };

  get size(): number {
    return this.#calls.size;
  }

  /** Whether a sleep has ended in this run. */
  get hasSlept(): boolean {
    return this.#ended.sleeps > 0;
  }

  get all(): Call[] {
    return [...this.#calls];
  }

  /** @param step the step in whose function the call is made. It becomes the parent unless it has already ended. */
  begin(kind: Call["kind"], name: string, step: object | undefined): Call {
    const repeat = this.#repeats.get(name) ?? 0;
    const parent = this.has(step) ? step : undefined;
    const endedBefore = this.#ended;
    const call: Call = {
      kind,
      name,
      repeat,
      parent,
      children: [],
      endedBefore,
      state: "busy",
      isAwaited: false,
      isParallel: undefined,
    };
    // Only the first open call can lack `isParallel`: if several calls are open, they all have it already.
    const [other] = this.#calls;
    if (other !== undefined) this.hasOverlapped = other.isParallel = call.isParallel = true;
    parent?.children.push(call);
    this.#repeats.set(name, repeat + 1);
    this.#calls.add(call);
    return call;
  }

  end(call: Call): void {
    const { calls, sleeps } = this.#ended;
    this.#calls.delete(call);
    this.#ended = { calls: calls + 1, sleeps: sleeps + Number(call.kind === "sleep") };
  }

  has(call: object | undefined): call is Call {
    return this.#calls.has(call as Call);
  }

  hasBegun(name: string): boolean {
    return this.#repeats.has(name);
  }

  some(test: (call: Call) => boolean): boolean {
    for (const call of this.#calls) if (test(call)) return true;
    return false;
  }

  /** Whether the call is executing, which prevents a suspension. A step that awaits a nested step or sleep is not. */
  isWorking({ state, children }: Call): boolean {
    return state === "busy" || (state === "running" && !children.some((child) => child.isAwaited && this.has(child)));
  }

  /** Whether the call may have lost a race, because another call or a sleep has ended while the handler awaited it. */
  isOvertaken({ isAwaited, endedBefore }: Call, by: "calls" | "sleeps"): boolean {
    return isAwaited && this.#ended[by] > endedBefore[by];
  }

  /** Returns the sleeps and backoffs that the handler awaits, or none while any call needs the worker. */
  awaitedWaits(): Call[] {
    if (this.some((call) => this.isWorking(call))) return [];
    return this.all.filter(({ state, isAwaited }) => state === "waiting" && isAwaited);
  }
}

/** Replaces the promise that `then`, `catch` or `finally` returns. */
type WrapChained = <Value>(chained: Promise<Value>) => Promise<Value>;

/**
 * A promise that tells when it is awaited. It is a subclass, because `await` does not call `then` of a plain promise.
 * Its rejection counts as handled, so that an unawaited call cannot end the process.
 */
export class WatchedPromise<Value> extends Promise<Value> {
  readonly #onAwaited: () => void;
  readonly #wrapChained: WrapChained | undefined;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  constructor(source: Promise<Value>, onAwaited: () => void, wrapChained?: WrapChained) {
    super((resolve, reject) => void source.then(resolve, reject));
    this.#onAwaited = onAwaited;
    this.#wrapChained = wrapChained;
    void super.then(undefined, () => undefined);
  }

  override then<Done = Value, Failed = never>(
    onDone?: ((value: Value) => Done | PromiseLike<Done>) | null,
    onFailed?: ((reason: unknown) => Failed | PromiseLike<Failed>) | null,
  ): Promise<Done | Failed> {
    this.#onAwaited();
    const chained = super.then(onDone, onFailed);
    return this.#wrapChained?.(chained) ?? chained;
  }
}

/** Returns a promise that never settles. Each is new, because a shared one would keep all its waiters in memory. */
export function never(): Promise<never> {
  return new Promise(() => undefined);
}
