import type { ClusterController } from "@aspenjs/kv";
import type { NodeRecord, PeerAddress } from "@aspenjs/ports";
import { shortAddress, type NodeDescription } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import type { PeerClient } from "../../core/network/peer-client.ts";
import { limits } from "../../limits.ts";
import { RepeatingTask } from "../../tasks/repeating-task.ts";
import type { KnownPeers } from "../peers/known-peers.ts";
import { explainOwnAddresses } from "../peers/own-addresses.ts";
import { planBootstrap, type BootstrapPlan } from "./bootstrap-plan.ts";
import type { BootstrapGuard, BootstrapRole } from "./bootstrap-guard.ts";

export interface ClusterBootstrapDeps {
  readonly discoveredPeers: () => readonly PeerAddress[];
  /** Returns a reason to believe that a cluster exists although discovery has found no member, if there is one. */
  readonly blockingReason?: () => string | undefined;
  readonly guard?: BootstrapGuard | undefined;
  readonly knownPeers?: Pick<KnownPeers, "own"> | undefined;
  readonly peers: Pick<PeerClient, "describe" | "joinAsLearner" | "joinProblem">;
  readonly controller: Pick<ClusterController, "init">;
  readonly self: () => NodeRecord;
  readonly isInitialized: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Failures are logged as warnings only after this long. Even in a healthy start, an initial member may ask to join
 * before the first leader has reached it, and be rejected.
 */
const QUIET_FAILURES_MS = 10_000;
/** Discovery may find many peers of other clusters, so `waitingFor` names only this many that do not count. */
const UNCOUNTED_MAX = 8;

/**
 * Brings a node that knows only the cluster secret into a cluster: asks the discovered peers who they are, and joins
 * their cluster or bootstraps one with them if no cluster is in sight and exactly the expected number of new nodes has
 * met (KB1 to KB3). It ends as soon as the node belongs to a cluster.
 */
export class ClusterBootstrap {
  /** What the latest round has waited for or failed at, for operators. It is `undefined` before `start`. */
  waitingFor: string | undefined;
  readonly #deps: ClusterBootstrapDeps;
  readonly #rounds = new RepeatingTask();
  #hasStarted = false;
  #role: BootstrapRole = "undecided";
  /** The current plan as text, and since when it has been the same. */
  #plan = { text: "", sinceMs: 0 };
  #failingSinceMs: number | undefined;

  constructor(deps: ClusterBootstrapDeps) {
    this.#deps = deps;
  }

  /**
   * Starts looking for a cluster. Only the first call has an effect.
   * @param foundingNodeCount `undefined` if the node may only join a cluster
   */
  start(foundingNodeCount: number | undefined): void {
    if (this.#hasStarted) return;
    this.#hasStarted = true;
    this.waitingFor = "it searches for other nodes";
    if (foundingNodeCount !== undefined) this.#deps.guard?.start(() => this.#role);
    this.#rounds.start(this.#deps.clock, limits.bootstrapPeriodMs, () => this.#try(foundingNodeCount));
  }

  stop(): void {
    void this.#rounds.stop();
  }

  async #try(foundingNodeCount: number | undefined): Promise<void> {
    const { isInitialized, discoveredPeers, self, clock, logger } = this.#deps;
    if (isInitialized()) return this.stop();
    const uncounted: string[] = [];
    const descriptions = await Promise.all(discoveredPeers().map((peer) => this.#describe(peer, uncounted)));
    const others = descriptions.filter((description) => typeof description === "object");
    const refusals = descriptions.filter((description) => typeof description === "string");
    const unguarded = planBootstrap({
      self: self(),
      others,
      refusals,
      blockingReason: this.#deps.blockingReason?.(),
      foundingNodeCount,
    });
    this.#role = ({ bootstrap: "initiator", join: "none", wait: "undecided" } as const)[unguarded.kind];
    const reason = unguarded.kind === "bootstrap" ? this.#deps.guard?.blockingReason : undefined;
    const plan: BootstrapPlan = reason === undefined ? unguarded : { kind: "wait", reason };
    const settledMs = this.#note(plan);
    if (plan.kind === "wait") {
      this.waitingFor = [this.#plan.text, ...uncounted.toSorted().slice(0, UNCOUNTED_MAX)].join("; ");
    }
    try {
      await this.#follow(plan, settledMs);
      if (plan.kind !== "wait") this.waitingFor = "it has found the other nodes, and waits to hear from the leader";
      this.#failingSinceMs = undefined;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      const problem = plan.kind === "join" ? this.#deps.peers.joinProblem : undefined;
      this.waitingFor = problem ?? `the cluster is not founded yet: ${error.message}`;
      this.#failingSinceMs ??= clock.nowMs();
      const level = clock.nowMs() - this.#failingSinceMs < QUIET_FAILURES_MS ? "info" : "warn";
      logger.log(level, "this node is in no cluster yet, and tries again", {
        reason: `${error.code}: ${error.message}`,
      });
    }
  }

  async #follow(plan: BootstrapPlan, settledMs: number): Promise<void> {
    const { peers, controller, self, logger } = this.#deps;
    if (plan.kind === "join") {
      await peers.joinAsLearner(self(), plan.addresses);
      logger.log("info", "joined the cluster as a learner");
    } else if (plan.kind === "bootstrap" && settledMs >= limits.bootstrapSettleMs) {
      const { membership } = await controller.init(plan.members);
      logger.log("info", "founded the cluster", { voters: membership.voters.join(", ") });
    }
  }

  /**
   * Asks a peer to describe itself. Returns the reason as a string if the peer has the secret but rejects this node,
   * and `undefined` if it cannot be reached or lacks the secret, which it then adds to `uncounted`.
   */
  async #describe(peer: PeerAddress, uncounted: string[]): Promise<NodeDescription | string | undefined> {
    try {
      return await this.#deps.peers.describe(peer);
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (error.code === "forbidden") return error.message;
      const place = peer.addresses.map((address) => shortAddress(address.replace(/\/p2p\/[^/]+$/, ""))).join(" or ");
      const problem = error.code === "unauthorized" ? "has another secret" : `cannot be reached (${error.message})`;
      uncounted.push(`${place || peer.peerId} ${problem}`);
      const fields = { peerId: peer.peerId, reason: error.message };
      this.#deps.logger.log("debug", "a discovered peer is not counted", fields);
      return undefined;
    }
  }

  /**
   * Records the plan, and returns for how many milliseconds it has been the same. The bootstrap waits for a stable
   * plan, because nodes that start together are discovered one after the other.
   */
  #note(plan: BootstrapPlan): number {
    const { knownPeers, clock, logger } = this.#deps;
    const text =
      plan.kind === "wait" ? [plan.reason, ...explainOwnAddresses(knownPeers?.own)].join("; ") : JSON.stringify(plan);
    if (text !== this.#plan.text) {
      this.#plan = { text, sinceMs: clock.nowMs() };
      if (plan.kind === "wait") logger.log("info", "waiting for a cluster", { reason: text });
    }
    return clock.nowMs() - this.#plan.sinceMs;
  }
}
