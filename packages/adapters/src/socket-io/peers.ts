import type { CancelTimer, Clock } from "@aspenjs/runtime";

/** A server of release 0.4.0 writes to each of its namespaces every five seconds, and forgets others after this time. */
const SILENCE_MS_MAX = 10_000;
const SWEEP_MS = 1_000;

/** The other servers. Current ones are registered under a lease. Those of release 0.4.0 are known by their messages. */
export class Peers {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly #onGone: (id: string) => void;
  readonly #registered = new Set<string>();
  /** By namespace and id: when each server of release 0.4.0 was last heard. */
  readonly #heardAtMs = new Map<string, Map<string, number>>();
  #cancelSweep: CancelTimer | undefined;

  constructor(clock: Pick<Clock, "nowMs" | "setTimer">, onGone: (id: string) => void) {
    this.#clock = clock;
    this.#onGone = onGone;
  }

  get hasEarlierRelease(): boolean {
    return this.#heardAtMs.size > 0;
  }

  /** The servers that answer a request in the namespace. */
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
