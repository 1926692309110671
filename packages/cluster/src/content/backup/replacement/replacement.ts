/**
 * Makes a cluster read-only when its destination shows that a restore or a recovery has replaced it, until an operator
 * chooses it again. Every node has this part, because the mark also binds a leader without a destination.
 *
 * Invariant
 * KRP1  The leader rejects the writes of clients from the moment at which it reads of a successor, and commits a mark
 *       that binds every later leader.
 */
import type { Term } from "@aspenjs/ports";
import { BACKUP_TASKS, notLeaderError, READ_ONLY_REASON } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { SystemValue } from "../../../core/replication/system-value.ts";
import type { FenceVerdict } from "../../../core/replication/write-fence.ts";
import type { Needs } from "../../../foundation/feature.ts";
import type { NodeWarnings } from "../../../foundation/node-warnings.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { ReplacementPort } from "../automatic/backup-maker.ts";
import { seriesIdOfCluster, type Standing } from "../automatic/backup-plan.ts";
import { replacedMarkOf, SUCCESSORS_MAX, type ReplacedMark } from "./replaced-mark.ts";

export interface ReplacementDeps extends Needs<"identity" | "backups" | "raft" | "state" | "faults" | "logger"> {
  readonly fence: Pick<Needs<"fence">["fence"], "setRule" | "reconsider">;
  readonly warnings: Pick<NodeWarnings, "emit">;
  /** Sends `resumeWrites` to the leader, which may be another node. */
  readonly askToResume: () => Promise<unknown>;
}

const OPEN: FenceVerdict = { kind: "open" };
const PROBLEM = "this cluster is read-only, because a restore or a recovery has replaced it";
const CHOICE =
  'If the other cluster is the right one, stop this one. To go on with this one instead, run "aspen cluster ' +
  'resume-writes" against it: the other cluster then becomes read-only, and its writes are not merged';

export class Replacement implements ReplacementPort {
  /** Returns a promise for which writes must wait, until the node's first poll of the destination has ended (KRP2). */
  firstPoll: (() => Promise<unknown> | undefined) | undefined;
  onResumed: (() => void) | undefined;
  readonly #deps: ReplacementDeps;
  readonly #mark: SystemValue<ReplacedMark>;
  /** The series that this leader has seen replaced, until it has applied a mark or its term ends (KRP1). */
  #seen: { readonly seriesId: string; readonly term: Term } | undefined;
  readonly #recorded = Promise.withResolvers<void>();
  #isWarned = false;

  constructor(deps: ReplacementDeps) {
    this.#deps = deps;
    this.#mark = replacedMarkOf(deps.state, () => this.#noteMark());
    deps.fence.setRule(() => this.#verdict());
  }

  get isReplaced(): boolean {
    this.refresh();
    return this.#ownMark?.kind === "replaced" || this.#seenSeriesId !== undefined;
  }

  /** Resolves when the leader has written the record of its series, or has found that it cannot yet. */
  get recorded(): Promise<void> {
    return this.#recorded.promise;
  }

  noteRecorded(): void {
    this.#recorded.resolve();
  }

  standingOf(seriesId: string | undefined): Standing {
    if (this.isReplaced) return "replaced";
    return seriesId !== undefined && this.#ownMark?.seriesId === seriesId ? "resumed" : "serving";
  }

  /** Reads the mark that this node has applied. */
  refresh(): void {
    try {
      this.#mark.refresh();
    } catch (error) {
      // A state that is damaged, or is being replaced by a snapshot, is reported elsewhere. The last mark still counts.
      this.#deps.logger.log("debug", "the mark of a replaced cluster cannot be read", {
        reason: asAspenError(error).message,
      });
    }
  }

  /**
   * Commits the successors that the destination shows, if this node leads.
   * @throws AspenError as `RaftNode.propose`
   */
  async noteSuccessors(seriesId: string, ids: readonly string[]): Promise<void> {
    const { identity, raft, fence } = this.#deps;
    this.refresh();
    if (ids.length === 0 || raft.view.role !== "leader" || this.#ownMark?.seriesId === seriesId) return;
    const successorIds = ids.slice(0, SUCCESSORS_MAX);
    const kind = this.#areUndone(ids) ? "resumed" : "replaced";
    if (kind === "replaced") this.#seen = { seriesId, term: raft.view.hardState.term };
    fence.reconsider();
    const mark = { kind, clusterId: identity.clusterId, seriesId, successorIds } as const;
    await this.#mark.update(() => (this.#ownMark?.seriesId === seriesId ? undefined : mark));
  }

  /**
   * Lets the cluster accept writes again. Its next round of backups begins a series that replaces the successors.
   * @returns whether it was read-only
   * @throws AspenError as `RaftNode.propose`
   */
  async resume(): Promise<boolean> {
    const { state, raft, identity } = this.#deps;
    if (raft.view.role !== "leader") throw notLeaderError(raft.view.leader);
    await this.firstPoll?.();
    await state.freshen("linearizable");
    return this.#mark.update(() => {
      if (!this.isReplaced) return undefined;
      const seriesId = this.#seenSeriesId ?? this.#ownMark?.seriesId ?? "";
      return { kind: "resumed", clusterId: identity.clusterId, seriesId, successorIds: [] };
    });
  }

  get #seenSeriesId(): string | undefined {
    const seen = this.#seen;
    return seen !== undefined && seen.term === this.#deps.raft.view.hardState.term ? seen.seriesId : undefined;
  }

  get #ownMark(): ReplacedMark | undefined {
    const mark = this.#mark.value;
    return mark !== undefined && mark.clusterId === this.#deps.identity.clusterId ? mark : undefined;
  }

  #verdict(): FenceVerdict {
    if (this.isReplaced) {
      // The error is retryable, so that workers and lock holders wait as in an outage, even if they ignore its reason.
      const details = { reason: READ_ONLY_REASON, outcome: "not_applied" };
      return {
        kind: "reject",
        error: new AspenError("conflict", `${PROBLEM}. ${CHOICE}`, { details, retryable: true }),
      };
    }
    const until = this.firstPoll?.();
    return until === undefined ? OPEN : { kind: "wait", until };
  }

  /** Whether all these series are of recoveries that were undone in this node's directory. */
  #areUndone(ids: readonly string[]): boolean {
    const undoneIds = this.#deps.backups?.undoneClusterIds?.map(seriesIdOfCluster) ?? [];
    return ids.every((id) => undoneIds.includes(id));
  }

  #noteMark(): void {
    const { fence, faults, logger } = this.#deps;
    const mark = this.#ownMark;
    fence.reconsider();
    if (mark?.seriesId === this.#seen?.seriesId) this.#seen = undefined;
    if (mark?.kind !== "replaced") {
      if (this.#isWarned) logger.log("info", "the cluster accepts writes again");
      this.#isWarned = false;
      if (mark !== undefined) this.onResumed?.();
      return faults.show(BACKUP_TASKS.replaced, undefined);
    }
    const problem = `${PROBLEM}; the other cluster has the backups aspen-${mark.successorIds[0]}*`;
    faults.show(BACKUP_TASKS.replaced, problem);
    if (this.#areUndone(mark.successorIds)) void this.#resumeAfterUndo(problem);
    else this.#warn(problem);
  }

  #warn(problem: string): void {
    const { warnings, logger } = this.#deps;
    if (this.#isWarned) return;
    this.#isWarned = true;
    const message = `${problem}. This one keeps its data and serves reads, but runs no jobs. ${CHOICE}`;
    logger.log("warn", message);
    warnings.emit({ code: "ASPEN_OTHER_CLUSTER", message, detail: READ_ONLY_REASON });
  }

  async #resumeAfterUndo(problem: string): Promise<void> {
    const { askToResume, logger } = this.#deps;
    try {
      await askToResume();
    } catch (error) {
      logger.log("warn", "the recovery was undone, but the leader cannot be told", {
        reason: asAspenError(error).message,
      });
      if (this.isReplaced) this.#warn(problem);
    }
  }
}
