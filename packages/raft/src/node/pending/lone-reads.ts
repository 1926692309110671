import type { LogIndex, StateMachine } from "@aspenjs/ports";
import { termToWitness } from "../../core/reads/witnessed-reads.ts";
import type { RaftView } from "../../core/view.ts";
import { limits } from "../limits.ts";

/**
 * Admits reads without a step of the core on a leader that is the only voter. Such a leader is a quorum by itself, so
 * no other node has to confirm that it leads (R14). That ends as soon as it appends a membership with another voter.
 */
export class LoneReads {
  readonly #stateMachine: Pick<StateMachine<unknown>, "damage" | "fault">;
  #countSinceStep = 0;

  constructor(stateMachine: Pick<StateMachine<unknown>, "damage" | "fault">) {
    this.#stateMachine = stateMachine;
  }

  /** Whether the next read must wait for the event loop. A caller that reads in a loop would otherwise starve timers and I/O. */
  get mustYield(): boolean {
    return this.#countSinceStep >= limits.loneReadsMax;
  }

  /** Whether the state is fresh enough for a linearizable read now. */
  admit(view: RaftView, applied: LogIndex): boolean {
    if (view.membership.membership.voters.length !== 1 || this.mustYield) return false;
    // After damage or a fault the read takes the normal path, because the node reacts to those in its next step.
    if (this.#stateMachine.damage !== undefined || this.#stateMachine.fault !== undefined) return false;
    if (termToWitness(view, applied, []) === undefined) return false;
    this.#countSinceStep += 1;
    return true;
  }

  noteStep(): void {
    this.#countSinceStep = 0;
  }
}
