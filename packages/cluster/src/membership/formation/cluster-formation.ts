import { limits as apiLimits } from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { ReleaseCheck } from "../../core/network/release-check.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import type { BootstrapAgreement } from "../bootstrap/bootstrap-agreement.ts";
import type { BootstrapGuard } from "../bootstrap/bootstrap-guard.ts";
import { ListAgreement } from "../bootstrap/list-agreement.ts";
import type { LocalController } from "../changes/local-controller.ts";
import type { MemberContent } from "../changes/member-content.ts";
import { memberCount } from "./address-reports.ts";
import { ContentFetch, type ContentState } from "./content-fetch.ts";
import { bootstrapPeers, unlistedMembers, type FormationPlan } from "./formation-plan.ts";
import type { FormationView } from "./formation-view.ts";
import { bootstrapRoleOf, planGuardedFormation } from "./guarded-plan.ts";
import { instanceStateOf, type InstanceState } from "./instance-state.ts";
import type { LeaderResponse, LeaderCalls } from "./leader-calls.ts";
import type { MemberSurvey } from "./member-survey.ts";
import type { OtherClusters } from "./other-clusters.ts";
import { AGREED, type Announcement } from "./voter-plan.ts";

export interface ClusterFormationDeps extends Needs<"raft" | "nextApply" | "config" | "clock" | "logger"> {
  readonly pollScheduler?: Pick<Clock, "setTimer">;
  readonly releases?: Pick<ReleaseCheck, "problem">;
  readonly time?: { readonly waitingFor: () => string | undefined };
  readonly survey: MemberSurvey;
  readonly view: () => FormationView;
  readonly calls: Pick<LeaderCalls, "announce">;
  readonly controller: Pick<LocalController, "init">;
  readonly agreement: BootstrapAgreement;
  readonly guard?: BootstrapGuard | undefined;
  readonly content: Pick<MemberContent, "fetch">;
  readonly otherClusters: Pick<OtherClusters, "askStrangers" | "watch">;
}

const TWO_VOTERS =
  "this cluster has two voters and survives no failure: it stops when either of them does. Run three instances";

/** Takes this node through the states of `InstanceState`, and keeps it a member for as long as it runs. */
export class ClusterFormation {
  /** The current state. It is `undefined` until `run` has taken its first step. */
  state: InstanceState | undefined;
  /**
   * What the user should know about the cluster, such as that it has only two voters. It is set when the node becomes
   * ready.
   */
  warning: string | undefined;
  /** Whether the node has started with an empty log, and is not ready yet. */
  isNew = false;
  readonly #deps: ClusterFormationDeps;
  readonly #stopping = new AbortController();
  readonly #fetch: ContentFetch;
  #ready: Promise<void> | undefined;
  /** Whether `run` was called. `#ready` cannot tell, because the first step runs before it is assigned. */
  #isForming = false;

  constructor(deps: ClusterFormationDeps) {
    this.#deps = deps;
    this.#fetch = new ContentFetch({ ...deps, signal: this.#stopping.signal });
  }

  /**
   * Whether this node is an instance whose membership the leader manages: it runs `formCluster` with a list of members
   * or with discovery.
   */
  get isInstance(): boolean {
    return this.#isForming && this.#deps.view().reports.length > 0;
  }

  /**
   * Whether this node has its content and votes or could take over a vote, so that a deploy may stop the next node. A
   * learner that does not run `formCluster` does not count, because no leader would give it a vote by itself.
   */
  isDependable(): boolean {
    this.#fetch.start({ mayFail: !this.isNew });
    if (this.#fetch.state.kind !== "complete") return false;
    return this.#isForming ? this.state?.kind === "ready" : this.#deps.raft.metrics().role !== "learner";
  }

  /** Whether `run` was called, and the node still lacks its cluster, enough voters, or its content. */
  get isWaiting(): boolean {
    return this.#isForming && this.state?.kind !== "ready" && this.state?.kind !== "confirming";
  }

  /** What keeps this node from being ready, or `undefined` if it is ready, or `run` was not called. */
  get waitingFor(): string | undefined {
    const { state } = this;
    const problem = this.#problem;
    if (problem !== undefined) return problem;
    if (state === undefined) return this.#isForming ? "it has only just started" : undefined;
    if (state.kind === "ready") return undefined;
    if (state.kind !== "refused") return state.reason;
    // The attempt to form or join a cluster was refused and is not repeated, so the state stays "refused". An operator
    // can still add this node to a cluster by hand. The node then has a list of members, and the old error is not reported.
    return this.#deps.view().membership === undefined ? state.error.message : undefined;
  }

  /**
   * Says which node is too old, while this node has no leader (KRC1), or that clocks disagree after a restore. No other
   * reason to wait matters then.
   */
  get #problem(): string | undefined {
    const problem = this.#deps.releases?.problem;
    return problem !== undefined && this.#deps.raft.view.leader === undefined ? problem : this.#deps.time?.waitingFor();
  }

  /** Resolves when the node can be used. Only the first call starts anything. */
  run(onWaiting: (reason: string) => void): Promise<void> {
    this.#isForming = true;
    this.#ready ??= this.#becomeReady(onWaiting).finally(() => (this.#deps.survey.isUrgent = false));
    return this.#ready;
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Reports this instance and its phase to the leader. After `stop`, the report asks whether it may leave. */
  announce(): Promise<LeaderResponse> {
    const { calls, config } = this.#deps;
    const view = this.#deps.view();
    return calls.announce({
      kind: "announceCopy",
      node: view.self,
      phase: this.#phaseIn(view),
      voters: view.voters ?? (config.isPromotingLearners ? apiLimits.peersMax : undefined),
      unlisted: unlistedMembers(view),
      isNew: this.isNew,
      // The request to leave lacks `isPermanentLearner`, because the leader must not wait to record the mark then.
      ...(view.isPermanentLearner === true && !this.#stopping.signal.aborted && { isPermanentLearner: true }),
    });
  }

  #phaseIn({ membership }: FormationView): Announcement["phase"] {
    if (this.#stopping.signal.aborted) return "leaving";
    if (membership === undefined) return "empty";
    return this.#fetch.state.kind === "complete" ? "complete" : "fetching";
  }

  async #becomeReady(onWaiting: (reason: string) => void): Promise<void> {
    const { view, survey, agreement, guard, raft, nextApply, clock, logger } = this.#deps;
    const { signal } = this.#stopping;
    survey.isUrgent = true;
    this.isNew = view().membership === undefined;
    // A node that has voted in an election agrees to no bootstrap, because it belongs to that cluster even before it
    // has a log entry.
    const mayAgree = (): boolean => raft.view.hardState.term === 0 && guard?.blockingReason === undefined;
    agreement.list = new ListAgreement(clock, () => (mayAgree() ? bootstrapPeers(view()) : undefined));
    guard?.start(() => bootstrapRoleOf(view()));
    for (let lastReason: string | undefined; !signal.aborted;) {
      const state = await this.#step();
      if (signal.aborted) break;
      this.state = state;
      if (state.kind === "ready") return this.#noteReady();
      if (state.kind === "refused") {
        onWaiting(state.error.message);
        // Keep running for a moment, because the other nodes can tell their operators what is wrong only if they have
        // met this one.
        await sleep(clock, limits.refusalLingerMs, signal);
        throw state.error;
      }
      const reason = this.#problem ?? state.reason;
      if (reason !== lastReason) {
        logger.log("info", "waiting for the cluster", { reason });
        onWaiting(reason);
      }
      lastReason = reason;
      const isAskingAll = state.kind === "bootstrapping" || state.kind === "joining";
      // A lone node waits only for its own election, which ends with an applied entry. A node with peers only polls,
      // because it would otherwise ask the leader again after every entry.
      const applied = this.isInstance ? undefined : nextApply.wait();
      await waitAtMost(clock, isAskingAll ? limits.formationPeriodMs : limits.pollMs, applied, signal);
    }
    throw new AspenError("shutting_down", "the node has stopped");
  }

  async #step(): Promise<InstanceState> {
    const { otherClusters } = this.#deps;
    if (this.isInstance) await otherClusters.askStrangers();
    const view = this.#deps.view();
    const plan = planGuardedFormation(view, this.#deps.guard?.blockingReason);
    // Read the state of the content before asking the leader, because its response holds for what was announced.
    // Content that completes meanwhile must not make the instance ready while a voter is missing (MF5).
    const content: ContentState = this.isInstance ? this.#fetch.state : { kind: "complete" };
    const response = await this.#carryOut(plan, view);
    return plan.kind === "bootstrap" && response.kind === "agreed"
      ? this.#step()
      : instanceStateOf(view, plan, content, response);
  }

  async #carryOut(plan: FormationPlan, { membership }: FormationView): Promise<LeaderResponse> {
    if (plan.kind === "bootstrap") return this.#bootstrap(plan.members);
    // The leader is not asked if it does not manage this node, if the node is rejected anyway, or if the node is still
    // looking for a cluster.
    if (!this.isInstance || plan.kind === "reject" || (plan.kind === "wait" && membership === undefined)) return AGREED;
    if (plan.kind === "ready") this.#fetch.start({ mayFail: !this.isNew });
    return this.announce();
  }

  async #bootstrap(members: readonly NodeRecord[]): Promise<LeaderResponse> {
    const { controller, config, logger } = this.#deps;
    try {
      const initialized = await controller.init(members, { signal: this.#stopping.signal }, config.voters);
      logger.log("info", "founded the cluster", { voters: initialized.membership.voters.join(", ") });
      return AGREED;
    } catch (error) {
      // A node without a list of members fails at once, because no other node could make a retry succeed.
      if (!(error instanceof AspenError) || !this.isInstance) throw error;
      return { kind: "failed", error };
    }
  }

  #noteReady(): void {
    const { view, otherClusters, logger } = this.#deps;
    const { reports, membership, own, voters = memberCount(reports) } = view();
    const warnings = [...(own?.sourceFailures ?? [])];
    this.isNew = false;
    if (membership?.voters.length === 2 && Math.min(voters, memberCount(reports)) <= 2) {
      warnings.push(TWO_VOTERS);
      logger.log("warn", TWO_VOTERS);
    }
    if (warnings.length > 0) this.warning = warnings.join("; ");
    if (!this.isInstance) return;
    void this.#keepAnnouncing();
    void otherClusters.watch(this.#stopping.signal);
  }

  /**
   * Repeats the announcement while the node runs, because each new leader has to learn of this instance. A leader that
   * has removed it during a partition then adds it again.
   */
  async #keepAnnouncing(): Promise<void> {
    const { raft, clock, pollScheduler: polls = clock, logger } = this.#deps;
    const { signal } = this.#stopping;
    for (let last = { text: "", untilMs: 0 }; !signal.aborted; await sleep(polls, limits.formationPeriodMs, signal)) {
      const { leader, hardState } = raft.view;
      const text = `${leader} ${hardState.term} ${this.#fetch.state.kind}`;
      if (text === last.text && clock.nowMs() < last.untilMs) continue;
      const response = await this.announce();
      if (response.kind === "failed") {
        logger.log("debug", "no leader has heard this instance", { reason: response.error.message });
      }
      const pauseMs =
        leader === undefined ? limits.surveyPeriodMs : response.kind === "failed" ? 0 : limits.announcementPeriodMs;
      last = { text, untilMs: clock.nowMs() + pauseMs };
    }
  }
}
