import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { RaftEvent, Token } from "../../core/event.ts";

interface Waiter {
  readonly target: NodeId | undefined;
  readonly resolve: (leader: NodeId) => void;
  readonly reject: (error: Error) => void;
}

/**
 * The callers that wait for a transfer of leadership. A change of leader answers only the requests of earlier steps,
 * because a request that the core takes in the same step cannot have caused it.
 */
export class TransferTable {
  #waiting: Waiter[] = [];
  /** The requests that the core takes in the current step, by token. */
  #fresh = new Map<Token, Waiter>();
  /** The requests that the core has taken in an earlier step, by token. */
  readonly #underWay = new Map<Token, Waiter>();

  /** Whether `takeEvents` has anything to do. */
  get hasNew(): boolean {
    return this.#fresh.size > 0 || this.#waiting.length > 0;
  }

  add(target: NodeId | undefined): Promise<NodeId> {
    return new Promise((resolve, reject) => this.#waiting.push({ target, resolve, reject }));
  }

  /**
   * Returns the events for new requests. Call it once per step, and pass them last, so that a change of leader by the
   * step's other events is not mistaken for their result.
   */
  takeEvents(nextToken: () => Token): readonly RaftEvent[] {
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
