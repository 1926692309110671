import { AspenError, limits as apiLimits } from "@aspenjs/api";
import { deniesMembership } from "@aspenjs/protocol/internal";
import { sleep } from "@aspenjs/runtime/internal";
import { asAspenError } from "../background-faults.ts";
import type { FoundingAgreement } from "../bootstrap/founding-agreement.ts";
import { limits } from "../limits.ts";
import type { LocalController } from "../membership/local-controller.ts";
import type { MemberContent } from "../membership/member-content.ts";
import { withinDeadline } from "../membership/waiting.ts";
import type { Needs } from "../node/feature.ts";
import {
  foundingPeers,
  memberCount,
  missingMajority,
  planFormation,
  REMOVED,
  unlistedMembers,
  type FormationPlan,
  type FormationView,
} from "./formation-plan.ts";
import type { LeaderCalls } from "./leader-calls.ts";
import { ListAgreement } from "./list-agreement.ts";
import type { MemberSurvey } from "./member-survey.ts";
import type { Announcement } from "./voter-plan.ts";

export interface ClusterFormationDeps extends Needs<"raft" | "config" | "clock" | "logger"> {
  readonly survey: MemberSurvey;
  readonly view: () => FormationView;
  readonly calls: Pick<LeaderCalls, "announce">;
  readonly controller: Pick<LocalController, "init">;
  readonly founding: FoundingAgreement;
  readonly content: Pick<MemberContent, "fetch">;
}

const FETCHING = "this node fetches large values and documents";
const TWO_COPIES =
  "this cluster has two voters and survives no failure: it stops when either of them does. Run three copies";
/** A member whose disk is full or damaged must still open, so that its program can do something about that. */
const FETCH_FAILURES_MAX = 10;

/** Makes this node a member of the cluster that its list describes, and keeps it one for as long as it runs. */
export class ClusterFormation {
  /** Known once the node is ready. */
  warning: string | undefined;
  readonly #deps: ClusterFormationDeps;
  readonly #stopping = new AbortController();
  #ready: Promise<void> | undefined;
  #isReady = false;
  #isNew = false;
  #hasBegunFetching = false;
  /** `undefined` once this node has its content. */
  #lack: string | undefined = FETCHING;
  #fetchFailures = 0;

  constructor(deps: ClusterFormationDeps) {
    this.#deps = deps;
  }

  /** Whether a deploy may stop the next node. A learner that no leader manages would be taken for a voter. */
  isDependable(): boolean {
    void this.#fetchOnce();
    if (this.#lack !== undefined) return false;
    return this.#ready === undefined ? this.#deps.raft.metrics().role !== "learner" : this.#isReady;
  }

  /** Resolves when the node can be used. Only the first call starts anything. */
  run(onWaiting: (reason: string) => void): Promise<void> {
    this.#ready ??= this.#becomeReady(onWaiting).finally(() => (this.#deps.survey.isUrgent = false));
    return this.#ready;
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Call it after `stop`. Resolves when another copy has the vote of this one, or none can take it. */
  async handOverVote(signal: AbortSignal): Promise<void> {
    const { view, calls, clock } = this.#deps;
    if (this.#ready === undefined || view().reports.length === 0) return;
    for (let contactMs = clock.nowMs(); !signal.aborted; await sleep(clock, limits.pollMs)) {
      const { membership } = view();
      if (membership === undefined) return;
      // Where votes can move, a broken connection or a busy leader must not end the attempt.
      const canMove = membership.nodes.length > membership.voters.length;
      if (missingMajority(view()) === undefined) contactMs = clock.nowMs();
      else if (!canMove || clock.nowMs() - contactMs > limits.departureContactMs) return;
      const deadlineMs = canMove ? limits.departureContactMs : limits.farewellMs;
      const announce = () => calls.announce(this.#announcement());
      const answer = await withinDeadline(clock, { deadlineMs }, "leaving", announce).catch(asAspenError);
      if (typeof answer === "string") contactMs = clock.nowMs();
      else if (answer === undefined || !canMove) return;
    }
  }

  async #becomeReady(onWaiting: (reason: string) => void): Promise<void> {
    const { view, survey, founding, raft, clock, logger } = this.#deps;
    const { signal } = this.#stopping;
    survey.isUrgent = true;
    this.#isNew = view().membership === undefined;
    // A node that has voted belongs to the cluster of that vote, even before it has an entry.
    founding.list = new ListAgreement(clock, () => (raft.view.hardState.term > 0 ? undefined : foundingPeers(view())));
    for (let lastReason = ""; !signal.aborted;) {
      const plan = planFormation(view());
      if (plan.kind === "refuse") {
        onWaiting(plan.error.message);
        // The other nodes can tell their operators what is wrong only if they have met this one.
        await sleep(clock, limits.refusalLingerMs, signal);
        throw plan.error;
      }
      const reason = await this.#follow(plan);
      if (signal.aborted) break;
      if (reason === undefined) return this.#noteReady();
      if (reason !== lastReason && reason !== "") {
        logger.log("info", "waiting for the cluster", { reason });
        onWaiting(reason);
      }
      lastReason = reason;
      const isAskingAll = plan.kind === "found" || plan.kind === "join";
      await sleep(clock, isAskingAll && reason !== "" ? limits.formationPeriodMs : limits.pollMs, signal);
    }
    throw new AspenError("shutting_down", "the node has stopped");
  }

  /** @returns what the node waits for; empty if it has just founded the cluster; `undefined` if it is ready */
  async #follow(plan: Exclude<FormationPlan, { kind: "refuse" }>): Promise<string | undefined> {
    const { view, controller, calls, config, logger } = this.#deps;
    const { membership, reports, hasLeader } = view();
    const reason = plan.kind === "wait" ? plan.reason : plan.kind === "join" ? "this node is catching up" : undefined;
    try {
      if (plan.kind === "found") {
        const founded = await controller.init(plan.members, { signal: this.#stopping.signal }, config.voters);
        logger.log("info", "founded the cluster", { voters: founded.membership.voters.join(", ") });
        return "";
      }
      if (reports.length === 0 || (membership === undefined && plan.kind === "wait")) return reason;
      if (plan.kind === "ready") void this.#fetchOnce();
      const lack = !this.#isNew && this.#fetchFailures >= FETCH_FAILURES_MAX ? undefined : this.#lack;
      const obstacle = await calls.announce(this.#announcement());
      return hasLeader ? (reason ?? lack ?? obstacle) : "this node waits to hear from the leader";
    } catch (error) {
      // Without a list, nobody else can change the outcome.
      if (!(error instanceof AspenError) || reports.length === 0) throw error;
      if (deniesMembership(error)) throw new AspenError("forbidden", REMOVED, { cause: error });
      if (plan.kind === "wait") return plan.reason;
      const states = { found: "is not founded yet", join: "has not added this node", ready: "does not answer" };
      return `the cluster ${states[plan.kind]}: ${error.message}`;
    }
  }

  #noteReady(): undefined {
    const { view, logger } = this.#deps;
    const { reports, membership, voters = memberCount(reports) } = view();
    [this.#isReady, this.#isNew] = [true, false];
    if (membership?.voters.length === 2 && Math.min(voters, memberCount(reports)) <= 2) {
      this.warning = TWO_COPIES;
      logger.log("warn", TWO_COPIES);
    }
    if (reports.length > 0) void this.#keepAnnouncing();
  }

  /** Each new leader has to learn of this copy. One that has forgotten it during a partition adds it again. */
  async #keepAnnouncing(): Promise<void> {
    const { raft, calls, clock, logger } = this.#deps;
    const { signal } = this.#stopping;
    for (let last = { text: "", untilMs: 0 }; !signal.aborted; await sleep(clock, limits.formationPeriodMs, signal)) {
      const { leader, hardState } = raft.view;
      const text = `${leader} ${hardState.term} ${this.#lack === undefined}`;
      if (text === last.text && clock.nowMs() < last.untilMs) continue;
      const answer = await calls.announce(this.#announcement()).catch(asAspenError);
      if (answer instanceof AspenError) {
        logger.log("debug", "no leader has heard this copy", { reason: answer.message });
      }
      const pauseMs =
        leader === undefined ? limits.surveyPeriodMs : answer instanceof AspenError ? 0 : limits.announcementPeriodMs;
      last = { text, untilMs: clock.nowMs() + pauseMs };
    }
  }

  async #fetchOnce(): Promise<void> {
    if (this.#hasBegunFetching) return;
    this.#hasBegunFetching = true;
    const { content, raft, clock, logger } = this.#deps;
    const { signal } = this.#stopping;
    const onLeft = (count: number): void =>
      void (this.#lack = `${FETCHING}: about ${Number(count.toPrecision(1))} values are left`);
    for (let pauseMs = 2 * limits.pollMs; !signal.aborted; pauseMs = Math.min(2 * pauseMs, limits.blobKeepMs)) {
      const failure = await content.fetch({ signal, onLeft }).then(() => undefined, asAspenError);
      this.#lack = failure && `${FETCHING}: ${failure.message}`;
      if (failure === undefined) return;
      if (raft.view.leader !== undefined && (this.#fetchFailures += 1) === FETCH_FAILURES_MAX) {
        logger.log("warn", "this node lacks large values or documents", { reason: failure.message });
      }
      await sleep(clock, pauseMs, signal);
    }
  }

  #announcement(): Announcement {
    const view = this.#deps.view();
    const running = view.membership === undefined ? "empty" : this.#lack === undefined ? "complete" : "fetching";
    return {
      kind: "announceCopy",
      node: view.self,
      phase: this.#stopping.signal.aborted ? "leaving" : running,
      voters: view.voters ?? (this.#deps.config.isPromotingLearners ? apiLimits.peersMax : undefined),
      unlisted: unlistedMembers(view),
      isNew: this.#isNew,
    };
  }
}
