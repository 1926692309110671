import type { LogIndex } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { NumberMap } from "@aspenjs/runtime/internal";
import type { Token } from "../../core/event.ts";
import { limits } from "../limits.ts";

/** How a leader confirms that it still leads: by asking a quorum, or by its lease, which relies on clocks. */
export type ReadMode = "quorum" | "lease";

/** Reads from the same turn of the event loop, which share one promise. */
interface ReadGroup {
  readonly outcome: PromiseWithResolvers<void>;
  count: number;
}

interface Ready {
  readonly readIndex: LogIndex;
  readonly groups: readonly ReadGroup[];
}

/**
 * Holds linearizable reads while they wait: for the core's next step, for the leader's confirmation, and for their
 * index to be applied. The reads of one step share a token.
 */
export class ReadTable {
  readonly #sizeMax: number;
  readonly #clock: Pick<Clock, "defer">;
  readonly #gathering: Record<ReadMode, ReadGroup[]> = { quorum: [], lease: [] };
  readonly #asked = new NumberMap<readonly ReadGroup[]>();
  #ready: Ready[] = [];
  /** Reads whose index is applied, and that wait until the answers to earlier reads are sent. */
  readonly #postponed: (readonly ReadGroup[])[] = [];
  #size = 0;

  constructor(sizeMax: number, clock: Pick<Clock, "defer">) {
    this.#sizeMax = sizeMax;
    this.#clock = clock;
  }

  get size(): number {
    return this.#size;
  }

  /** @throws AspenError `resource_exhausted` */
  add(mode: ReadMode): Promise<void> {
    if (this.#size >= this.#sizeMax) {
      throw new AspenError("resource_exhausted", "too many reads wait", { details: { max: this.#sizeMax } });
    }
    this.#size += 1;
    const groups = this.#gathering[mode];
    let group = groups.at(-1);
    if (group === undefined || group.count === limits.groupReadsMax) {
      group = { outcome: Promise.withResolvers(), count: 0 };
      groups.push(group);
    }
    group.count += 1;
    return group.outcome.promise;
  }

  /** Gives the reads that came since the last call a common token; `undefined` when there are none. */
  ask(mode: ReadMode, nextToken: () => Token): Token | undefined {
    const groups = this.#gathering[mode];
    if (groups.length === 0) return undefined;
    const token = nextToken();
    this.#asked.set(token, groups);
    this.#gathering[mode] = [];
    return token;
  }

  ready(token: Token, readIndex: LogIndex, applied: LogIndex): void {
    const groups = this.#asked.get(token);
    if (groups === undefined) return;
    this.#asked.delete(token);
    this.#ready.push({ readIndex, groups });
    this.noteApplied(applied);
  }

  refuse(token: Token, error: Error): boolean {
    const groups = this.#asked.get(token);
    if (groups === undefined) return false;
    this.#asked.delete(token);
    this.#reject(groups, error);
    return true;
  }

  noteApplied(applied: LogIndex): void {
    if (this.#ready.length === 0) return;
    const due = this.#ready.filter((ready) => ready.readIndex <= applied);
    if (due.length === 0) return;
    this.#ready = this.#ready.filter((ready) => ready.readIndex > applied);
    for (const { groups } of due) this.#resolveInHalves(groups);
  }

  rejectAll(error: Error): void {
    const groups = [
      ...this.#gathering.quorum.splice(0),
      ...this.#gathering.lease.splice(0),
      ...this.#asked.values().flat(),
      ...this.#ready.splice(0).flatMap((ready) => ready.groups),
      ...this.#postponed.splice(0).flat(),
    ];
    this.#asked.clear();
    this.#reject(groups, error);
  }

  /**
   * Answers many reads in two halves, so that clients handle the first half while this node prepares the second. With
   * all answers in one write, node and clients would wait for each other in turn.
   */
  #resolveInHalves(groups: readonly ReadGroup[]): void {
    if (groups.length === 1) return this.#resolve(groups);
    const half = Math.floor(groups.length / 2);
    this.#resolve(groups.slice(0, half));
    this.#postponed.push(groups.slice(half));
    // The second half waits two turns of the event loop, because the transport sends the first half in the next one.
    this.#clock.defer(() => this.#clock.defer(() => this.#resolve(this.#postponed.shift() ?? [])));
  }

  #resolve(groups: readonly ReadGroup[]): void {
    for (const { outcome, count } of groups) {
      this.#size -= count;
      outcome.resolve();
    }
  }

  #reject(groups: readonly ReadGroup[], error: Error): void {
    for (const { outcome, count } of groups) {
      this.#size -= count;
      outcome.reject(error);
    }
  }
}
