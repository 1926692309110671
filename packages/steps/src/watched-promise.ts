/**
 * The promise of a step, a sleep or an awaited result. It records how the handler waits for it (see `core/waiters.ts`).
 *
 * JavaScript reads a promise's `constructor` before it awaits the promise or adds it to a combinator such as
 * `Promise.race`. If the constructor is `Promise`, `await` does nothing else that can be observed, whereas a combinator
 * at once calls `then` with two nameless native functions. An async function that returns the promise calls `then` with
 * such functions too, but does not read `constructor`.
 */
import type { Call, Callback, OpenCalls, Waiter } from "./core/open-calls.ts";

export interface Watcher {
  readonly open: OpenCalls;
  /** Is called whenever the handler begins to wait for the call, through this promise. */
  onAwaited(call: Call, promise: object): void;
  /** Receives the error of an unawaited promise, which would otherwise be an unhandled rejection. */
  onUnawaitedError(promise: object, error: unknown): void;
}

type Reaction<Given, Result> = ((given: Given) => Result | PromiseLike<Result>) | null | undefined;

const callbacks = new WeakMap<object, Callback>();

export class WatchedPromise<Value> extends Promise<Value> {
  static {
    void Object.defineProperty(this.prototype, "constructor", {
      get(this: object) {
        if (#call in this && this.#isBuilt) this.#lastRead = this.#add({ kind: "await", ...this.#place });
        return Promise;
      },
    });
  }

  readonly #source: Promise<Value>;
  readonly #call: Call;
  readonly #watcher: Watcher;
  /**
   * For a promise that `then` has returned, this is the record of that `then`. It is replaced once the promise is
   * awaited.
   */
  readonly #origin: Waiter | undefined;
  readonly #isBuilt: boolean = false;
  #lastRead: Waiter | undefined;
  #isAwaited = false;

  constructor(source: Promise<Value>, call: Call, watcher: Watcher, origin?: Waiter) {
    super((resolve, reject) => void source.then(resolve, reject));
    this.#source = source;
    this.#call = call;
    this.#watcher = watcher;
    this.#origin = origin;
    void super.then(undefined, (error: unknown) => this.#isAwaited || watcher.onUnawaitedError(this, error));
    this.#isBuilt = true;
  }

  override then<Done = Value, Failed = never>(
    onDone?: Reaction<Value, Done>,
    onFailed?: Reaction<unknown, Failed>,
  ): Promise<Done | Failed> {
    const read = this.#lastRead;
    this.#lastRead = undefined;
    if (!isFromLanguage(onDone) || !isFromLanguage(onFailed)) return this.#chain(this.#source.then(onDone, onFailed));
    if (read === undefined) {
      this.#add({ kind: "await", ...this.#place });
      return this.#source.then(onDone, onFailed);
    }
    const member = { kind: "member", onDone: this.#join(onDone), onFailed: this.#join(onFailed) } as const;
    this.#call.waiters.delete(read);
    this.#add({ ...member, ...this.#place });
    void this.#source.then(
      () => (member.onDone.isCalled = true),
      () => (member.onFailed.isCalled = true),
    );
    return this.#source.then(onDone, onFailed);
  }

  override finally(onSettled?: (() => void) | null): Promise<Value> {
    return this.#chain(this.#source.finally(onSettled));
  }

  get #place(): Pick<Waiter, "endedBefore" | "isChained"> {
    return { endedBefore: this.#watcher.open.endedCount, isChained: this.#origin !== undefined };
  }

  #chain<Next>(chained: Promise<Next>): Promise<Next> {
    return new WatchedPromise(chained, this.#call, this.#watcher, this.#add({ kind: "callback", ...this.#place }));
  }

  #join(reaction: object): Callback {
    const callback = callbacks.get(reaction) ?? { calls: new Set(), isCalled: false };
    callbacks.set(reaction, callback);
    callback.calls.add(this.#call);
    return callback;
  }

  #add(waiter: Waiter): Waiter {
    const { waiters } = this.#call;
    this.#isAwaited = true;
    this.#watcher.onAwaited(this.#call, this);
    if (this.#origin !== undefined) waiters.delete(this.#origin);
    waiters.add(waiter);
    return waiter;
  }
}

/** Whether the engine has made this function, as it does for a combinator. A bound function has a name. */
function isFromLanguage(reaction: unknown): reaction is object {
  return typeof reaction === "function" && reaction.name === "" && String(reaction).includes("[native code]");
}

/** Returns a promise that never settles. Each is new, because a shared one would keep all its waiters in memory. */
export function never(): Promise<never> {
  return new Promise(() => undefined);
}
