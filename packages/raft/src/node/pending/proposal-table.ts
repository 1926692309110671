import { LOG_ID_ZERO, type LogId, type LogIndex } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { assert, NumberMap } from "@aspenjs/runtime/internal";
import type { Token } from "../../core/event.ts";
import { limits } from "../limits.ts";
import { supersededError, unknownOutcomeError } from "./refusal-error.ts";

interface Waiter<Result> {
  readonly byteLength: number;
  readonly resolve: (result: Result | undefined) => void;
  readonly reject: (error: Error) => void;
  /** The term of the proposal's log entry. It is 0 until the entry is appended. */
  term: number;
}

/** Callers that wait for their entry to be applied, by log index. Bounded in count and bytes. */
export class ProposalTable<Result> {
  readonly #sizeMax: number;
  readonly #unplaced = new NumberMap<Waiter<Result>>();
  readonly #placed = new NumberMap<Waiter<Result>>();
  #byteLength = 0;

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  get size(): number {
    return this.#unplaced.size + this.#placed.size;
  }

  /** @throws AspenError `resource_exhausted` */
  add(token: Token, byteLength: number): Promise<Result | undefined> {
    if (this.size >= this.#sizeMax || this.#byteLength + byteLength > limits.proposalBytesMax) {
      throw new AspenError("resource_exhausted", "too many writes wait for consensus", {
        details: { waiting: this.size, max: this.#sizeMax },
      });
    }
    this.#byteLength += byteLength;
    return new Promise((resolve, reject) => this.#unplaced.set(token, { byteLength, resolve, reject, term: 0 }));
  }

  /**
   * Notes that the core has appended the proposal at `logId`. An earlier proposal at this index was overwritten, and is
   * rejected.
   */
  place(token: Token, logId: LogId): void {
    const waiter = this.#unplaced.get(token);
    if (waiter === undefined) return;
    this.#unplaced.delete(token);
    this.#take(logId.index)?.reject(supersededError());
    waiter.term = logId.term;
    this.#placed.set(logId.index, waiter);
  }

  refuse(token: Token, error: Error): boolean {
    const waiter = this.#unplaced.get(token);
    if (waiter === undefined) return false;
    this.#unplaced.delete(token);
    this.#byteLength -= waiter.byteLength;
    waiter.reject(error);
    return true;
  }

  isAwaited(index: LogIndex): boolean {
    return this.#placed.get(index) !== undefined;
  }

  reject(index: LogIndex, error: Error): void {
    this.#take(index)?.reject(error);
  }

  /** Answers the callers of entries that were applied. `results` has each entry's result at the same position. */
  settle(entries: readonly LogId[], results: readonly (Result | undefined)[]): void {
    for (let position = 0; position < entries.length && this.#placed.size > 0; position += 1) {
      const { term, index } = entries[position] ?? LOG_ID_ZERO;
      const waiter = this.#take(index);
      if (waiter === undefined) continue;
      if (waiter.term === term) waiter.resolve(results[position]);
      else waiter.reject(supersededError());
    }
  }

  /**
   * Rejects the callers of entries up to `index` with an unknown outcome, because a snapshot has replaced those
   * entries.
   */
  skipThrough(index: LogIndex): void {
    this.#loseTrack((placed) => placed <= index);
  }

  /**
   * Rejects the callers of uncommitted entries with an unknown outcome, because this node has stopped leading and
   * another leader decides about them. The first entry of a cluster has term 0 and is in the log of every leader, so
   * its caller keeps waiting.
   */
  abandonBehind(committed: LogIndex): void {
    this.#loseTrack((placed, term) => placed > committed && term > 0);
  }

  rejectAll(error: Error): void {
    for (const waiter of [...this.#unplaced.values(), ...this.#placed.values()]) waiter.reject(error);
    this.#unplaced.clear();
    this.#placed.clear();
    this.#byteLength = 0;
  }

  #loseTrack(isLost: (index: LogIndex, term: number) => boolean): void {
    for (const [index, { term }] of this.#placed.entries()) {
      if (isLost(index, term)) this.#take(index)?.reject(unknownOutcomeError());
    }
  }

  #take(index: LogIndex): Waiter<Result> | undefined {
    const waiter = this.#placed.get(index);
    if (waiter === undefined) return undefined;
    this.#placed.delete(index);
    this.#byteLength -= waiter.byteLength;
    assert(this.#byteLength >= 0, "bytes are given back once (R12)");
    return waiter;
  }
}
