import { AspenError } from "@aspenjs/runtime";
import { matches } from "./triggers.ts";

export interface Listener {
  readonly triggers: readonly string[];
  readonly isPattern: boolean;
  readonly onPayload: (payload: unknown) => void;
  /** Called when no more payloads follow, because the pub/sub engine or its client has closed. */
  readonly onEnd: () => void;
}

/** The listeners of one pub/sub engine, indexed by trigger, so that a message is compared only with the patterns. */
export class Listeners {
  readonly #byId = new Map<number, Listener>();
  readonly #byTrigger = new Map<string, Set<Listener>>();
  readonly #byPattern = new Map<string, Set<Listener>>();

  get size(): number {
    return this.#byId.size;
  }

  /** Registers the listener. @throws AspenError `invalid_request` for a pattern with unsupported characters */
  add(id: number, listener: Listener): void {
    if (listener.isPattern && listener.triggers.some((pattern) => /[[\\]/.test(pattern))) {
      throw new AspenError("invalid_request", "a pattern may have * and ?, but no [ or \\; list the triggers instead");
    }
    const index = this.#indexOf(listener);
    this.#byId.set(id, listener);
    for (const trigger of listener.triggers) index.set(trigger, (index.get(trigger) ?? new Set()).add(listener));
  }

  delete(id: number): void {
    const listener = this.#byId.get(id);
    if (listener === undefined) return;
    const index = this.#indexOf(listener);
    this.#byId.delete(id);
    for (const trigger of listener.triggers) {
      index.get(trigger)?.delete(listener);
      if (index.get(trigger)?.size === 0) index.delete(trigger);
    }
  }

  /** Returns the trigger's listeners as a new set, so that one that resubscribes does not get the message again. */
  of(trigger: string): Set<Listener> {
    const found = new Set(this.#byTrigger.get(trigger));
    for (const [pattern, listeners] of this.#byPattern) {
      if (matches(pattern, trigger)) for (const listener of listeners) found.add(listener);
    }
    return found;
  }

  endAll(): void {
    for (const [id, listener] of this.#byId) {
      this.delete(id);
      listener.onEnd();
    }
  }

  #indexOf({ isPattern }: Listener): Map<string, Set<Listener>> {
    return isPattern ? this.#byPattern : this.#byTrigger;
  }
}
