/**
 * Divides the missing groups of a blob among its providers. Each takes the next window when it has room for one, so that
 * a fast provider takes more. When nothing is left, it takes over windows that others are slow to deliver.
 */
import type { Clock } from "@aspenjs/api";
import { GroupRanges, type GroupRange } from "../tree/group-ranges.ts";

export interface Window extends GroupRange {
  readonly takenAtMs: number;
}

interface ActiveWindow {
  readonly window: Window;
  readonly providers: Set<string>;
}

/** What a provider has of the blob, if not all. */
interface KnownParts {
  readonly groups: GroupRanges;
  askedAtMs: number;
}

export interface WindowPlanInit {
  readonly clock: Clock;
  /** Grows while groups arrive. */
  readonly present: GroupRanges;
  readonly wanted: Iterable<GroupRange>;
  readonly windowGroups: number;
  /** Where to begin. Receivers that begin at different groups soon have something for each other. */
  readonly firstGroup: number;
}

/** A window is slow when it takes this many times as long as those of the provider that could take it over. */
const SLOW_FACTOR = 2;
const SLOW_MS_MIN = 30;
const TAKERS_MAX = 3;
/** A provider that has nothing more that is needed is asked again after this time. */
const PARTS_AGE_MS = 500;

export class WindowPlan {
  readonly #clock: Clock;
  readonly #present: GroupRanges;
  readonly #windowGroups: number;
  /** Not given to a provider. */
  readonly #waiting = new GroupRanges();
  #nextGroup: number;
  readonly #active = new Set<ActiveWindow>();
  readonly #averageMs = new Map<string, number>();
  readonly #parts = new Map<string, KnownParts>();
  readonly #wakeUps = new Set<() => void>();
  readonly #settled = Promise.withResolvers<void>();
  #isOver = false;

  constructor({ clock, present, wanted, windowGroups, firstGroup }: WindowPlanInit) {
    this.#clock = clock;
    this.#present = present;
    this.#windowGroups = windowGroups;
    this.#nextGroup = firstGroup - (firstGroup % windowGroups);
    for (const range of wanted) this.#waiting.addAll(present.missingIn(range));
    this.#checkOver();
  }

  /** Whether all groups are present, or the plan was ended. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** Resolves when the plan is over. */
  get over(): Promise<void> {
    return this.#settled.promise;
  }

  /** @param groups what the provider has at this moment, or `undefined` if it has the whole blob */
  setParts(provider: string, groups: GroupRanges | undefined): void {
    if (groups === undefined) this.#parts.delete(provider);
    else this.#parts.set(provider, { groups, askedAtMs: this.#clock.nowMs() });
  }

  /** Waits for a window that this provider can take. Returns `undefined` when all groups are present, or after `end`. */
  async take(provider: string): Promise<Window | undefined> {
    for (;;) {
      if (this.#isOver) return undefined;
      const window = this.#takeWaiting(provider) ?? this.#takeOver(provider);
      if (window !== undefined) return window;
      await this.#change(provider);
    }
  }

  /** The answer to a window is over. What it did not bring is given to another provider. */
  finish(provider: string, window: Window): void {
    const missing = this.#present.missingIn(window);
    if (missing.length === 0) this.#addDuration(provider, this.#clock.nowMs() - window.takenAtMs);
    const active = [...this.#active].find(
      (other) => other.window.start === window.start && other.providers.delete(provider),
    );
    if (active === undefined) return;
    // Another provider may still bring the rest.
    if (missing.length > 0 && active.providers.size > 0) return;
    this.#active.delete(active);
    this.#waiting.addAll(missing);
    this.#checkOver();
    this.#wake();
  }

  end(): void {
    this.#isOver = true;
    this.#settled.resolve();
    this.#wake();
  }

  #checkOver(): void {
    if (this.#waiting.rangeCount === 0 && this.#active.size === 0) this.end();
  }

  #addDuration(provider: string, durationMs: number): void {
    const averageMs = this.#averageMs.get(provider) ?? durationMs;
    this.#averageMs.set(provider, averageMs + (durationMs - averageMs) / 4);
  }

  #takeWaiting(provider: string): Window | undefined {
    const parts = this.#parts.get(provider);
    const next = parts === undefined ? this.#nextWaiting() : this.#nextWaitingIn(parts);
    if (next === undefined) return undefined;
    // Windows begin at multiples of their size, which keeps the paths to them short.
    const end = Math.min(next.end, next.start + this.#windowGroups - (next.start % this.#windowGroups));
    const window = { start: next.start, end, takenAtMs: this.#clock.nowMs() };
    this.#waiting.remove(window);
    if (parts === undefined) this.#nextGroup = end;
    this.#active.add({ window, providers: new Set([provider]) });
    return window;
  }

  #nextWaiting(): GroupRange | undefined {
    const behind = this.#waiting.heldIn({ start: this.#nextGroup, end: Number.MAX_SAFE_INTEGER }).next();
    return behind.done === true ? [...this.#waiting][0] : behind.value;
  }

  #nextWaitingIn(parts: KnownParts): GroupRange | undefined {
    const [known] = this.#waiting.common(parts.groups);
    return known ?? (this.#mayAskAgain(parts) ? this.#nextWaiting() : undefined);
  }

  #takeOver(provider: string): Window | undefined {
    const parts = this.#parts.get(provider);
    for (const { window, providers } of this.#active) {
      if (
        providers.has(provider) ||
        providers.size >= TAKERS_MAX ||
        this.#slowAtMs(provider, window) > this.#clock.nowMs() ||
        (parts !== undefined && !parts.groups.covers(window) && !this.#mayAskAgain(parts))
      ) {
        continue;
      }
      providers.add(provider);
      return { ...window, takenAtMs: this.#clock.nowMs() };
    }
    return undefined;
  }

  /** Whether the provider may have more by now. Its answer says what it has. */
  #mayAskAgain(parts: KnownParts): boolean {
    const nowMs = this.#clock.nowMs();
    if (nowMs < parts.askedAtMs + PARTS_AGE_MS) return false;
    parts.askedAtMs = nowMs;
    return true;
  }

  #slowAtMs(provider: string, window: Window): number {
    return window.takenAtMs + Math.max(SLOW_MS_MIN, SLOW_FACTOR * (this.#averageMs.get(provider) ?? SLOW_MS_MIN));
  }

  /** Resolves when a window has ended, or has become slow for this provider, or the provider may have more. */
  #change(provider: string): Promise<void> {
    const nowMs = this.#clock.nowMs();
    const parts = this.#parts.get(provider);
    const changesAtMs = [...this.#active]
      .filter(({ providers }) => !providers.has(provider) && providers.size < TAKERS_MAX)
      .map(({ window }) => this.#slowAtMs(provider, window))
      .filter((slowAtMs) => parts === undefined || slowAtMs > nowMs);
    if (parts !== undefined) changesAtMs.push(parts.askedAtMs + PARTS_AGE_MS);
    return new Promise((resolve) => {
      const wakeUp = (): void => {
        cancelTimer?.();
        this.#wakeUps.delete(wakeUp);
        resolve();
      };
      const delayMs = Math.max(1, Math.min(...changesAtMs) - nowMs);
      const cancelTimer = changesAtMs.length === 0 ? undefined : this.#clock.setTimer(delayMs, wakeUp);
      this.#wakeUps.add(wakeUp);
    });
  }

  #wake(): void {
    for (const wakeUp of [...this.#wakeUps]) wakeUp();
  }
}
