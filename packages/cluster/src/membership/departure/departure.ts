import { AspenError } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { Needs } from "../../foundation/feature.ts";
import { handOverMsOf } from "../../foundation/node-config.ts";
import type { NodeWarnings } from "../../foundation/node-warnings.ts";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import { transferLeadershipBeforeStop } from "../changes/leadership-transfer.ts";
import type { MemberContent } from "../changes/member-content.ts";
import type { ClusterFormation } from "../formation/cluster-formation.ts";
import type { LeaderResponse } from "../formation/leader-calls.ts";
import { timing } from "../formation/timing.ts";
import {
  isVoteNeeded,
  membersThatAre,
  planDeparture,
  remainingMs,
  stepMs,
  type ContentHandOver,
  type DepartureState,
  type DepartureView,
} from "./departure-plan.ts";
import { leftoversText } from "./leftovers.ts";
import type { MemberStandings } from "./member-standings.ts";

export interface DepartureDeps extends Needs<
  "nodeId" | "raft" | "transport" | "directory" | "config" | "clock" | "logger"
> {
  readonly formation: Pick<ClusterFormation, "isInstance" | "isNew" | "state" | "announce" | "stop">;
  readonly content: MemberContent;
  readonly standings: MemberStandings;
  readonly onWaiting: (reason: string) => void;
  /** Asks whether another process will run this node next, and so takes on the duty to hand over. */
  readonly willBeTakenOver?: (() => Promise<boolean>) | undefined;
  readonly warnings: NodeWarnings;
}

type Ending = Extract<DepartureState, { kind: "handedOver" | "allStop" | "failed" }>;

/**
 * Takes a node that closes through the states of `DepartureState`, so that the cluster loses nothing if it never comes
 * back.
 */
export class Departure {
  readonly #deps: DepartureDeps;
  readonly #startMs: number;
  readonly #ending = new AbortController();
  #leader: DepartureView["leader"];
  #content: ContentHandOver = { kind: "pending", reason: "the members that stay fetch large values and documents" };
  #copying: Promise<void> | undefined;

  /** @param startMs when `close` was called */
  constructor(deps: DepartureDeps, startMs = deps.clock.nowMs()) {
    this.#deps = deps;
    this.#startMs = startMs;
    // A node that is not a managed instance does not ask for the leader's consent, because an operator looks after its
    // vote.
    if (!deps.formation.isInstance) this.#leader = { response: { kind: "agreed" }, sinceMs: 0 };
  }

  async run(): Promise<void> {
    const { formation, raft, standings } = this.#deps;
    formation.stop();
    // An instance that never reached its cluster has nothing to hand over, and must not delay the error of `open`.
    const isOutside =
      formation.isInstance &&
      formation.state?.kind !== "ready" &&
      (raft.view.leader === undefined || formation.state?.kind === "refused");
    if (formation.isInstance || this.#hasContent) await standings.exchange();
    await transferLeadershipBeforeStop(this.#deps);
    if (isOutside) return;
    if (formation.isInstance) await standings.findForgotten(stepMs(this.#view, limits.voterAwayMs));
    const { term } = raft.view.hardState;
    const ending = await this.#handOver();
    this.#ending.abort(new AspenError("shutting_down", "the node stops"));
    // Transfer the leadership again, because another stopping node may have passed it to this one meanwhile.
    const transfer = raft.view.hardState.term > term ? transferLeadershipBeforeStop(this.#deps) : undefined;
    await Promise.all([this.#conclude(ending), transfer]);
  }

  /**
   * Whether this node may have large values or documents to hand over. An instance that never became ready has none,
   * because no application has written through it. If the state cannot be read, the response is yes.
   */
  get #hasContent(): boolean {
    try {
      return !this.#deps.formation.isNew && this.#deps.content.isShared;
    } catch (error) {
      if (error instanceof AspenError) return true;
      throw error;
    }
  }

  get #view(): DepartureView {
    const { nodeId, directory, standings, config, clock } = this.#deps;
    return {
      nodeId,
      membership: directory.membership,
      standings: standings.current(this.#startMs),
      elapsedMs: clock.nowMs() - this.#startMs,
      handOverMs: handOverMsOf(config),
      leader: this.#leader,
      content: this.#hasContent ? this.#content : { kind: "done", asOfMs: Infinity },
    };
  }

  async #handOver(): Promise<Ending> {
    const { standings, clock, logger, onWaiting, willBeTakenOver } = this.#deps;
    for (let lastReason: string | undefined; ;) {
      // The leader is asked in every round, even after it has consented, because the node may leave only on a fresh
      // consent.
      const { kind } = planDeparture(this.#view);
      if (kind !== "deferring" && kind !== "allStop" && kind !== "failed") await this.#askLeader();
      const state = planDeparture(this.#view);
      if (state.kind === "handedOver" || state.kind === "allStop") return state;
      const isHeldUp = state.kind === "failed" || this.#view.elapsedMs >= timing.takeoverDeferralMs;
      if (isHeldUp && willBeTakenOver !== undefined && (await willBeTakenOver())) return { kind: "handedOver" };
      if (state.kind === "failed") return state;
      if (state.reason !== lastReason && this.#view.elapsedMs >= timing.voteDeferralMs) {
        logger.log("info", "waiting before the stop", { reason: state.reason });
        onWaiting(state.reason);
        lastReason = state.reason;
      }
      const needsCopy = state.kind === "handingOverContent" || this.#view.content.kind === "pending";
      if (needsCopy) this.#copying ??= this.#copyContent().finally(() => (this.#copying = undefined));
      await (this.#copying
        ? waitAtMost(clock, timing.departurePollMs, this.#copying)
        : sleep(clock, timing.departurePollMs));
      void standings.exchange();
    }
  }

  async #askLeader(): Promise<void> {
    const { formation, clock } = this.#deps;
    if (!formation.isInstance) return;
    const timeoutMs = Math.min(limits.departureContactMs, remainingMs(this.#view));
    const response: LeaderResponse = (await waitAtMost(clock, Math.max(1, timeoutMs), formation.announce())) ?? {
      kind: "failed",
      error: new AspenError("timeout", "its answer is late"),
    };
    const last = this.#leader;
    this.#leader = { response, sinceMs: last?.response.kind === response.kind ? last.sinceMs : this.#view.elapsedMs };
  }

  async #copyContent(): Promise<void> {
    const { content, clock } = this.#deps;
    const { signal } = this.#ending;
    const { elapsedMs: asOfMs, handOverMs: deadlineMs } = this.#view;
    try {
      await content.handOver({ staying: () => membersThatAre(this.#view, "staying"), signal, deadlineMs });
      this.#content = { kind: "done", asOfMs };
    } catch (error) {
      this.#content = { kind: "pending", reason: `content cannot be copied: ${asAspenError(error).message}` };
      await sleep(clock, limits.formationPeriodMs, signal);
    }
  }

  async #conclude(ending: Ending): Promise<void> {
    const { content, standings, logger } = this.#deps;
    if (ending.kind === "handedOver") return;
    // Tell the members once more that this node is closing. One that has connected since the last time would otherwise
    // think that it has crashed.
    const farewell = standings.exchange();
    if (ending.kind === "failed") await this.#reportFailure(ending.reason);
    else {
      logger.log("info", "all instances stop, so their directories have the only data");
      // The next start may have fewer instances, so the latest changes of documents are sent to all that still run.
      if (this.#hasContent) await content.sendDocuments(stepMs(this.#view, timing.censusMs));
    }
    await farewell;
  }

  async #reportFailure(reason: string): Promise<void> {
    const { formation, content, logger, warnings } = this.#deps;
    const view = this.#view;
    const staying = membersThatAre(view, "staying");
    const census = this.#hasContent
      ? await content.census(staying, stepMs(view, timing.censusMs)).catch(asAspenError)
      : undefined;
    const stays = leftoversText(formation.isInstance && isVoteNeeded(view), census);
    if (stays === undefined) {
      return logger.log("info", "the hand-over is incomplete, but the members that stay have all data", { reason });
    }
    logger.log("warn", "this node stops without a complete hand-over; keep its directory", { reason, stays });
    const message = `the hand-over has failed: ${reason}. Keep this disk, and start the instance on it again. It has ${stays}`;
    warnings.emit({ code: "ASPEN_HAND_OVER", message });
  }
}
