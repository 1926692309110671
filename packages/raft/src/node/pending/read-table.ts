import { AspenError, type Clock, type LogIndex } from "@aspenjs/api";
import { NumberMap } from "@aspenjs/runtime/internal";
import type { Token } from "../../core/event.ts";
import { limits } from "../limits.ts";

/** How a leader confirms that it still leads: by asking a quorum, or by its lease, which relies on clocks. */
export type ReadMode = "quorum" | "lease";

/** Reads of one turn that share a promise. */
interface ReadGroup {
  readonly outcome: PromiseWithResolvers<void>;
  count: number;
}

interface Ready {
  readonly readIndex: LogIndex;
  readonly groups: readonly ReadGroup[];
}

/** Reads that wait for the next turn, for their round, or for their index to be applied. Reads of one turn share a token. */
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
   * Clients handle the first half of the answers while this node prepares the second. With all answers in one write, node and
   * clients would wait for each other in turn.
   */
  #resolveInHalves(groups: readonly ReadGroup[]): void {
    if (groups.length === 1) return this.#resolve(groups);
    const half = Math.floor(groups.length / 2);
    this.#resolve(groups.slice(0, half));
    this.#postponed.push(groups.slice(half));
    // The transport sends the first half in the next turn.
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
