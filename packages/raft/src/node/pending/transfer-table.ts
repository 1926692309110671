import { AspenError, type NodeId } from "@aspenjs/api";
import type { RaftEvent, Token } from "../../core/event.ts";

interface Waiter {
  readonly target: NodeId | undefined;
  readonly resolve: (leader: NodeId) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Callers that wait for leadership to move. A new leader answers the requests of earlier steps only: it was not elected
 * because of a request that the core takes in the same step.
 */
export class TransferTable {
  #waiting: Waiter[] = [];
  /** Taken by the core in the current step, by token. */
  #fresh = new Map<Token, Waiter>();
  /** Taken by the core in an earlier step. */
  readonly #underWay = new Map<Token, Waiter>();

  add(target: NodeId | undefined): Promise<NodeId> {
    return new Promise((resolve, reject) => this.#waiting.push({ target, resolve, reject }));
  }

  /** Call it once per step, and put the events after all others: what those change happened before. */
  takeEvents(nextToken: () => Token): readonly RaftEvent[] {
    if (this.#fresh.size === 0 && this.#waiting.length === 0) return [];
    for (const [token, waiter] of this.#fresh) this.#underWay.set(token, waiter);
    this.#fresh = new Map(this.#waiting.map((waiter) => [nextToken(), waiter]));
    this.#waiting = [];
    return [...this.#fresh].map(([token, { target }]) => ({ kind: "transferLeadership", token, target }));
  }

  refuse(token: Token, error: Error): void {
    for (const waiters of [this.#fresh, this.#underWay]) {
      waiters.get(token)?.reject(error);
      waiters.delete(token);
    }
  }

  noteLeader(leader: NodeId, self: NodeId): void {
    for (const waiter of this.#underWay.values()) {
      if (leader !== self) waiter.resolve(leader);
      else waiter.reject(new AspenError("unavailable", "the transfer failed: this node was elected again"));
    }
    this.#underWay.clear();
  }

  rejectAll(error: Error): void {
    for (const waiter of [...this.#waiting, ...this.#fresh.values(), ...this.#underWay.values()]) waiter.reject(error);
    this.#waiting = [];
    this.#fresh.clear();
    this.#underWay.clear();
  }
}
