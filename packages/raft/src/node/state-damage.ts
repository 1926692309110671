import type { Membership, StateMachine } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import type { RaftEvent } from "../core/event.ts";
import type { UncheckedCore } from "../core/raft-core.ts";

/** Tells the core when the state machine has found its state damaged, and when a snapshot has replaced that state. */
export class StateDamage {
  readonly #stateMachine: Pick<StateMachine<unknown>, "damage">;
  readonly #logger: Logger;
  readonly #isBehindLog: () => boolean;
  #isReported = false;

  constructor(stateMachine: Pick<StateMachine<unknown>, "damage">, logger: Logger, isBehindLog: () => boolean) {
    this.#isBehindLog = isBehindLog;
    this.#stateMachine = stateMachine;
    this.#logger = logger;
  }

  addEvent(events: RaftEvent[], core: Pick<UncheckedCore, "view">): void {
    const { damage } = this.#stateMachine;
    const isDamaged = damage !== undefined;
    if (isDamaged === this.#isReported) return;
    this.#isReported = isDamaged;
    if (isDamaged) {
      const message =
        core.view.membership.membership.nodes.length === 1
          ? loneDamageError("calls that need the damaged part fail").message
          : "the state of this node is damaged, so it leaves leading to the other voters until a snapshot replaces the state; " +
            "check its disk";
      this.#logger.log("error", message, { reason: damage.message });
    } else this.#logger.log("info", "a snapshot has replaced the damaged state");
    events.push({ kind: "stateDamaged", isDamaged, isBehindLog: this.#isBehindLog() });
  }
}

/** Returns the error for a call on a node whose damaged state can apply no more entries. The call had no effect. */
export function stuckStateError({ nodes }: Membership): AspenError {
  const problem = "the state of this node is damaged, and cannot follow the log any more";
  const details = { outcome: "not_applied" };
  if (nodes.length > 1) return new AspenError("unavailable", problem, { details });
  // A lone node reports `corrupt`, because retrying would not help: no other member can answer, or send a snapshot.
  return loneDamageError("cannot follow the log any more");
}

/** Returns the error for damage on the only member of a cluster. Its message says how to recover the data. */
export function loneDamageError(consequence: string): AspenError {
  const remedy =
    'Stop the node, and run "aspen-node recover --new-cluster --data-dir DIR", which saves all that is readable ' +
    "and lists what is lost";
  const message = `the state of this node is damaged, and ${consequence}. ${remedy}`;
  return new AspenError("corrupt", message, { details: { outcome: "not_applied", reason: "needsRecovery" } });
}
