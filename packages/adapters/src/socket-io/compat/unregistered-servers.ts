import type { CancelTimer, Clock } from "@aspenjs/runtime";

/**
 * A server of release 0.4.0 counts as gone after this much silence, as it does among the servers of that release. It
 * writes to each of its namespaces every five seconds.
 */
const SILENCE_MS_MAX = 10_000;
const SWEEP_MS = 1_000;

/**
 * Tracks the other Socket.IO servers. Those of this release register under a lease, and those of 0.4.0 are known only
 * by their messages.
 */
export class Peers {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly #onGone: (id: string) => void;
  readonly #registered = new Set<string>();
  /** When each server of release 0.4.0 was last heard, by namespace and then by the server's id. */
  readonly #heardAtMs = new Map<string, Map<string, number>>();
  #cancelSweep: CancelTimer | undefined;

  constructor(clock: Pick<Clock, "nowMs" | "setTimer">, onGone: (id: string) => void) {
    this.#clock = clock;
    this.#onGone = onGone;
  }

  get hasEarlierRelease(): boolean {
    return this.#heardAtMs.size > 0;
  }

  /** Returns the ids of the other servers that will answer a request in the namespace. */
  of(namespaceName: string): Set<string> {
    return new Set([...this.#registered, ...(this.#heardAtMs.get(namespaceName)?.keys() ?? [])]);
  }

  setRegistered(id: string, isRegistered: boolean): void {
    if (isRegistered) this.#registered.add(id);
    else if (this.#registered.delete(id)) this.#onGone(id);
  }

  replaceRegistered(ids: readonly string[]): void {
    for (const id of new Set([...this.#registered, ...ids])) this.setRegistered(id, ids.includes(id));
  }

  noteEarlier(namespaceName: string, id: string): void {
    const servers = this.#heardAtMs.get(namespaceName) ?? new Map<string, number>();
    this.#heardAtMs.set(namespaceName, servers.set(id, this.#clock.nowMs()));
    this.#cancelSweep ??= this.#clock.setTimer(SWEEP_MS, () => this.#sweep());
  }

  forgetEarlier(namespaceName: string, id: string): void {
    const servers = this.#heardAtMs.get(namespaceName);
    if (servers?.delete(id) !== true) return;
    if (servers.size === 0) this.#heardAtMs.delete(namespaceName);
    this.#onGone(id);
  }

  clear(): void {
    this.#cancelSweep?.();
    this.#heardAtMs.clear();
    this.#registered.clear();
  }

  #sweep(): void {
    const silentSinceMs = this.#clock.nowMs() - SILENCE_MS_MAX;
    for (const [namespaceName, servers] of this.#heardAtMs) {
      for (const [id, heardAtMs] of servers) if (heardAtMs < silentSinceMs) this.forgetEarlier(namespaceName, id);
    }
    this.#cancelSweep = this.hasEarlierRelease ? this.#clock.setTimer(SWEEP_MS, () => this.#sweep()) : undefined;
  }
}
