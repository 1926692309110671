/**
 * Divides the missing content of a blob among its providers, the peers that have it.
 *
 * Giving each provider a fixed share would make the fetch as slow as the slowest one. Instead, the content is handed
 * out in "windows", short ranges of 16 KiB groups that are one request each. A provider takes the next window whenever
 * it has room for one, so a fast provider takes more. When none is left, it also requests the windows that others are
 * slow to deliver.
 */
import type { Clock } from "@aspenjs/runtime";
import { GroupRanges, type GroupRange } from "../tree/group-ranges.ts";

export interface Window extends GroupRange {
  readonly takenAtMs: number;
}

interface ActiveWindow {
  readonly window: Window;
  readonly providers: Set<string>;
}

/** The groups (16 KiB blocks) that a provider with a partial blob has, and when it was last asked. */
interface KnownParts {
  readonly groups: GroupRanges;
  askedAtMs: number;
}

export interface WindowPlanInit {
  readonly clock: Clock;
  /** The groups (16 KiB blocks) that the receiver has. The caller adds to this set as content arrives. */
  readonly present: GroupRanges;
  readonly wanted: Iterable<GroupRange>;
  readonly windowGroups: number;
  /** The group at which to begin. Receivers that begin at different groups soon have something for each other. */
  readonly firstGroup: number;
}

/** A provider also requests another's window once that has been outstanding this many times as long as its own take. */
const SLOW_FACTOR = 2;
const SLOW_MS_MIN = 30;
const TAKERS_MAX = 3;
/** A provider with a partial blob that has nothing useful is asked again after this time, as it may have more then. */
const PARTS_AGE_MS = 500;

export class WindowPlan {
  readonly #clock: Clock;
  readonly #present: GroupRanges;
  readonly #windowGroups: number;
  /** The missing groups (16 KiB blocks) that are not assigned to any provider. */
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

  /** Resolves when all wanted groups are present, or `end` was called. */
  get over(): Promise<void> {
    return this.#settled.promise;
  }

  /** Records which groups a provider has now. `undefined` means that it has the whole blob. */
  setParts(provider: string, groups: GroupRanges | undefined): void {
    if (groups === undefined) this.#parts.delete(provider);
    else this.#parts.set(provider, { groups, askedAtMs: this.#clock.nowMs() });
  }

  /** Waits for a range of groups that this provider should fetch. Returns `undefined` when none is needed any more. */
  async take(provider: string): Promise<Window | undefined> {
    for (;;) {
      if (this.#isOver) return undefined;
      const window = this.#takeWaiting(provider) ?? this.#takeOver(provider);
      if (window !== undefined) return window;
      await this.#change(provider);
    }
  }

  /**
   * Records that a provider's request for a window has ended. The groups that are still missing are handed out again.
   */
  finish(provider: string, window: Window): void {
    const missing = this.#present.missingIn(window);
    if (missing.length === 0) this.#addDuration(provider, this.#clock.nowMs() - window.takenAtMs);
    const active = [...this.#active].find(
      (other) => other.window.start === window.start && other.providers.delete(provider),
    );
    if (active === undefined) return;
    // Another provider has requested the same window, and may still deliver the rest.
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
    // Windows are aligned to multiples of their size, which keeps their proofs in the hash tree short.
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

  /**
   * Whether it is time to ask a provider with a partial blob again, and if so restarts the interval. Its response says
   * which groups it has by now.
   */
  #mayAskAgain(parts: KnownParts): boolean {
    const nowMs = this.#clock.nowMs();
    if (nowMs < parts.askedAtMs + PARTS_AGE_MS) return false;
    parts.askedAtMs = nowMs;
    return true;
  }

  #slowAtMs(provider: string, window: Window): number {
    return window.takenAtMs + Math.max(SLOW_MS_MIN, SLOW_FACTOR * (this.#averageMs.get(provider) ?? SLOW_MS_MIN));
  }

  /**
   * Resolves when the provider may have new work: a request has ended, another provider's window has become slow enough
   * to take over, or it is time to ask again which groups it has.
   */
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
