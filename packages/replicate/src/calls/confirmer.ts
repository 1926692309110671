import type { Clock, Random } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { Replica } from "../machine/replica.ts";
import { encodeEntry } from "../wire/entry.ts";
import type { Proposer } from "./proposer.ts";

export interface ConfirmerDeps {
  readonly nodeId: number;
  readonly session: string;
  readonly replica: Replica;
  readonly proposer: Pick<Proposer, "propose">;
  readonly readIndex: () => Promise<unknown>;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Writes confirmations into the log: entries with checksums of what the applied commands returned, by which nodes
 * detect a machine that is not deterministic (see `OutcomeCheck`). When a follower sends a confirmation, the leader
 * writes its own instead.
 */
export class Confirmer {
  readonly #deps: ConfirmerDeps;
  readonly #stopping = new AbortController();
  #attempt: Promise<void> | undefined;

  constructor(deps: ConfirmerDeps) {
    this.#deps = deps;
  }

  /**
   * Waits until a log entry has confirmed the outcomes of the applied commands, and proposes one if needed.
   * @param through the log index to confirm up to; by default, that of the last batch that this node has applied
   * @returns `false` if the node has stopped, or a snapshot has replaced the state
   */
  async confirm(through?: number): Promise<boolean> {
    const { replica } = this.#deps;
    const { check } = replica;
    const index = Math.min(through ?? check.neededThrough, replica.appliedState.lastApplied.index);
    while (check.confirmedThrough < index) {
      if (this.#stopping.signal.aborted || check !== replica.check) return false;
      await (this.#attempt ??= this.#propose().finally(() => (this.#attempt = undefined)));
    }
    return true;
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #propose(): Promise<void> {
    const { nodeId, session, replica, proposer, readIndex, clock, random } = this.#deps;
    const { checksums, confirmedThrough } = replica.check;
    const through = replica.appliedState.lastApplied.index;
    const isStuck = (): boolean => replica.check.confirmedThrough === confirmedThrough;
    await proposer.propose(encodeEntry({ kind: "confirm", nodeId, session, through, checksums }));
    if (isStuck()) await readIndex();
    if (isStuck()) await sleep(clock, limits.retryMs + random.below(4 * limits.retryMs), this.#stopping.signal);
  }
}
