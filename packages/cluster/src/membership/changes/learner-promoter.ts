import type { ClusterController } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import { RepeatingTask } from "../../tasks/repeating-task.ts";

export interface LearnerPromoterDeps {
  readonly controller: Pick<ClusterController, "promoteLearner">;
  readonly clock: Pick<Clock, "setTimer">;
  readonly logger: Logger;
  /** The learners of the cluster while this node leads; none on other nodes. */
  readonly learners: () => readonly NodeId[];
}

/**
 * Promotes learners that have caught up, one at a time, while this node leads. The checks are those of a manual
 * promotion.
 */
export class LearnerPromoter {
  readonly #deps: LearnerPromoterDeps;
  readonly #rounds = new RepeatingTask();

  constructor(deps: LearnerPromoterDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#rounds.start(this.#deps.clock, limits.promotionPollMs, () => this.#promoteNext());
  }

  stop(): void {
    void this.#rounds.stop();
  }

  async #promoteNext(): Promise<void> {
    for (const nodeId of this.#deps.learners()) {
      try {
        await this.#deps.controller.promoteLearner(nodeId);
        this.#deps.logger.log("info", "a learner has caught up and is now a voter", { nodeId });
        return;
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        // The learner lags, or another change of the membership is running. The next round tries again.
        this.#deps.logger.log("debug", "a learner cannot be promoted yet", { nodeId, reason: error.message });
      }
    }
  }
}
