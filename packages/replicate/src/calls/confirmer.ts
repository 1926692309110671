import type { Clock, Random } from "@aspenjs/api";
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
 * Gets outcomes into the log. A leader writes its own in place of those that a follower sends. A leader of release 0.3.0
 * writes the follower's, so two followers may overtake each other, and then wait for a random time.
 */
export class Confirmer {
  readonly #deps: ConfirmerDeps;
  readonly #stopping = new AbortController();
  #attempt: Promise<void> | undefined;

  constructor(deps: ConfirmerDeps) {
    this.#deps = deps;
  }

  /**
   * @param through by default, all that this node has applied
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
