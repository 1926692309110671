import type { LogIndex, StateMachine } from "@aspenjs/api";
import { termToWitness } from "../../core/reads/witnessed-reads.ts";
import type { RaftView } from "../../core/view.ts";
import { limits } from "../limits.ts";

/**
 * Reads that need no step of the core. A leader that is the only voter is a quorum by itself, so it is the only witness that
 * a read needs (R14). That ends as soon as the leader appends a membership with another voter.
 */
export class LoneReads {
  readonly #stateMachine: Pick<StateMachine<unknown>, "damage" | "fault">;
  #countSinceStep = 0;

  constructor(stateMachine: Pick<StateMachine<unknown>, "damage" | "fault">) {
    this.#stateMachine = stateMachine;
  }

  /** Whether the next read must wait for the event loop. A caller that reads in a loop would otherwise starve timers and I/O. */
  get isTurnDue(): boolean {
    return this.#countSinceStep >= limits.loneReadsMax;
  }

  /** Whether the state is fresh enough for a linearizable read now. */
  admit(view: RaftView, applied: LogIndex): boolean {
    if (view.membership.membership.voters.length !== 1 || this.isTurnDue) return false;
    // The node reacts to damage and faults in its next step.
    if (this.#stateMachine.damage !== undefined || this.#stateMachine.fault !== undefined) return false;
    if (termToWitness(view, applied, []) === undefined) return false;
    this.#countSinceStep += 1;
    return true;
  }

  noteStep(): void {
    this.#countSinceStep = 0;
  }
}
