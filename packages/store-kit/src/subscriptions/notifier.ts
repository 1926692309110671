import { wrongCall } from "@aspenjs/kv/internal";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { bindToContext } from "@aspenjs/runtime/internal";
import { warn } from "../environment/platform.ts";
import type { Subscribable } from "./subscribable.ts";

/** The least time that a round of listener calls counts as for rate limiting, which is about one display frame. */
const PERIOD_MS = 16;
/** How many rounds of listener calls may follow each other without a pause, before the rate limit applies. */
const PROMPT_ROUNDS = 8;
/** A round counts as three times its real duration, so that slow listeners take at most a third of the time. */
const PERIODS_PER_COST = 3;
/**
 * The least time that a round caused by user input counts as. Real input events are rarer than this, so they are never
 * delayed. Writes in a loop are more frequent, and soon share rounds.
 */
const INPUT_PERIOD_MS = 0.5;
/**
 * How far input rounds may run ahead of their rate limit, so that one long task in the page does not delay the next
 * keystroke.
 */
const INPUT_CREDIT_MS = 500;

interface ObservedView {
  readonly read: () => object;
  readonly listeners: Set<() => void>;
  /** The snapshot at the last call of the listeners. */
  lastNotified: object | undefined;
  /** The last snapshot that was taken while there were no listeners. */
  lastUnobserved: WeakRef<object> | undefined;
}

/**
 * Calls the listeners of all views of one source together, in one "round", so that they all show the same moment. The
 * rate of rounds is limited, because a listener usually takes a snapshot, which copies the view.
 */
export class Notifier {
  readonly #clock: Clock;
  /** The views that currently have listeners. */
  readonly #observedViews = new Set<ObservedView>();
  /**
   * The state of the rate limit: the time at which the rounds so far would have ended if each had taken its full
   * period.
   */
  #paidUntilMs = Number.NEGATIVE_INFINITY;
  /**
   * A separate rate limit for the rounds of `changedByUser`, so that changes from elsewhere do not delay user input.
   */
  #inputPaidUntilMs = Number.NEGATIVE_INFINITY;
  #isInRound = false;
  #isQueued = false;
  #cancelTimer: CancelTimer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns `subscribe` and `getSnapshot` for one view.
   * @param read returns the same object until the state changes, and does not throw
   */
  subscribable<Snapshot extends object>(read: () => Snapshot): Subscribable<Snapshot> {
    const view: ObservedView = { read, listeners: new Set(), lastNotified: undefined, lastUnobserved: undefined };
    return {
      subscribe: (listener) => this.#subscribe(view, listener),
      getSnapshot: () => {
        const snapshot = read();
        if (view.listeners.size === 0) {
          view.lastUnobserved = new WeakRef(snapshot);
        } else if (snapshot !== view.lastNotified) {
          // The caller is about to show a newer snapshot than the listeners have seen, so they must run before the next
          // frame.
          this.#schedule(2 * PROMPT_ROUNDS);
        }
        return snapshot;
      },
    };
  }

  /**
   * Schedules a round of listener calls. Call it when a snapshot may have changed. No listener runs before it returns.
   */
  changed(): void {
    if (this.#observedViews.size > 0 && this.#cancelTimer === undefined) this.#schedule(PROMPT_ROUNDS);
  }

  /**
   * Runs the listeners synchronously, unless the rate limit forbids it, because React resets an input field whose state
   * has not changed by the end of its input event.
   */
  changedByUser(): void {
    if (this.#observedViews.size === 0) return;
    const startMs = this.#clock.nowMs();
    if (this.#isInRound || this.#inputPaidUntilMs - INPUT_CREDIT_MS > startMs) {
      this.changed();
      return;
    }
    this.#callListeners();
    const costMs = this.#clock.nowMs() - startMs;
    this.#inputPaidUntilMs =
      Math.max(this.#inputPaidUntilMs, startMs) + Math.max(INPUT_PERIOD_MS, PERIODS_PER_COST * costMs);
  }

  #subscribe(view: ObservedView, listener: () => void): () => void {
    if (typeof listener !== "function") throw wrongCall("the listener is not a function", "subscribe(() => …)");
    if (view.listeners.size === 0) {
      const snapshot = view.read();
      // React renders first and subscribes later, and does not always check for a change in between. So the listener is
      // called if the state has changed since the last snapshot was taken.
      view.lastNotified = view.lastUnobserved?.deref() ?? snapshot;
      view.lastUnobserved = undefined;
      if (view.lastNotified !== snapshot) this.#schedule(2 * PROMPT_ROUNDS);
    }
    // The wrapper gives each subscription its own identity, because the same function may be subscribed twice.
    const subscribed = bindToContext(() => listener());
    view.listeners.add(subscribed);
    this.#observedViews.add(view);
    return () => {
      if (!view.listeners.delete(subscribed) || view.listeners.size > 0) return;
      view.lastNotified = undefined;
      this.#observedViews.delete(view);
      if (this.#observedViews.size === 0) this.#stopTimer();
    };
  }

  #schedule(promptRounds: number): void {
    if (this.#isQueued) return;
    const delayMs = this.#paidUntilMs - promptRounds * PERIOD_MS - this.#clock.nowMs();
    if (delayMs > 0) {
      this.#cancelTimer ??= this.#clock.setTimer(delayMs, () => this.#runRound());
      return;
    }
    this.#isQueued = true;
    queueMicrotask(() => this.#runRound());
  }

  #stopTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #runRound(): void {
    this.#isQueued = false;
    this.#stopTimer();
    const startMs = this.#clock.nowMs();
    if (!this.#callListeners()) return;
    const costMs = this.#clock.nowMs() - startMs;
    this.#paidUntilMs = Math.max(this.#paidUntilMs, startMs) + Math.max(PERIOD_MS, PERIODS_PER_COST * costMs);
  }

  /** @returns whether a view had changed */
  #callListeners(): boolean {
    const changed = [...this.#observedViews].filter((view) => {
      const { lastNotified } = view;
      view.lastNotified = view.read();
      return view.lastNotified !== lastNotified;
    });
    this.#isInRound = true;
    for (const { listeners } of changed) {
      for (const listener of [...listeners]) if (listeners.has(listener)) void call(listener);
    }
    this.#isInRound = false;
    return changed.length > 0;
  }
}

async function call(listener: () => unknown): Promise<void> {
  try {
    await listener();
  } catch (cause) {
    warn(new AspenError("internal", `a listener of subscribe() failed with ${String(cause)}`, { cause }));
  }
}
