/**
 * Finds clusters that have the secret of this one, and tells the application and the health check of them. A stranger
 * is a connected node that has proved the secret and is not a member. Most strangers are instances that are about to
 * join.
 *
 * Invariant
 * MF7  An instance asks each stranger for its founding id for as long as it runs. It reports a stranger with another
 *      id, and does not become ready while its list leads to such a stranger that has a leader.
 */
import type { NodeRecord, PeerId } from "@aspenjs/ports";
import { OTHER_CLUSTER_TASK, shortAddress } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import type { Needs } from "../../foundation/feature.ts";
import type { NodeWarnings } from "../../foundation/node-warnings.ts";
import { limits } from "../../limits.ts";
import { addressOf } from "./address-reports.ts";
import type { Stranger } from "./formation-view.ts";
import type { FoundingId } from "../bootstrap/founding-id.ts";
import type { MemberSurvey } from "./member-survey.ts";
import { NEVER_MERGED } from "./refusals.ts";
import { timing } from "./timing.ts";

export interface OtherClustersDeps extends Needs<"transport" | "directory" | "peers" | "faults" | "clock" | "logger"> {
  readonly foundingId: Pick<FoundingId, "value">;
  readonly survey: Pick<MemberSurvey, "reports">;
  readonly warnings: NodeWarnings;
}

interface StrangerResponse {
  readonly stranger: Stranger | undefined;
  readonly atMs: number;
  /** The founding id of this node at that time. */
  readonly ownId: string | undefined;
}

const ADDRESSES_IN_MESSAGE_MAX = 5;

export class OtherClusters {
  /**
   * The last stranger that was a permanent learner with a log. It is never forgotten, because an operator has to stop
   * that node to recover its data, and no cluster may be bootstrapped meanwhile (MF12).
   */
  survivor: NodeRecord | undefined;
  readonly #deps: OtherClustersDeps;
  /**
   * The latest response of each non-member. Responses stay for a while, so that a node that is restarted again and
   * again is reported only once.
   */
  readonly #responses = new Map<PeerId, StrangerResponse>();
  /** Since when each listed address rejects this node, as the nodes of a restored or recovered cluster do. */
  #rejectingSinceMs = new Map<string, number>();
  #isReported = false;

  constructor(deps: OtherClustersDeps) {
    this.#deps = deps;
  }

  /** The responses of the connected nodes that have the secret and are not members. */
  get strangers(): readonly Stranger[] {
    return this.#connectedStrangers.flatMap((peerId) => this.#responses.get(peerId)?.stranger ?? []);
  }

  /** Asks each connected non-member with the secret for its founding id, unless it has just responded. */
  async askStrangers(): Promise<void> {
    const { peers, foundingId, clock } = this.#deps;
    for (const [peerId, { atMs }] of this.#responses) {
      if (clock.nowMs() - atMs > timing.strangerMemoryMs) this.#responses.delete(peerId);
    }
    const ask = async (peerId: PeerId): Promise<void> => {
      const last = this.#responses.get(peerId);
      if (clock.nowMs() - (last?.atMs ?? -Infinity) < limits.formationPeriodMs) return;
      const stranger = await peers
        .request(peerId, { kind: "describeFounding" }, limits.featuresMs)
        .catch((error: unknown) => {
          // Keep the last response if the request fails: the node does not know the request, or does not respond at
          // the moment.
          if (error instanceof AspenError) return last?.stranger;
          throw error;
        });
      this.#responses.set(peerId, { stranger, atMs: clock.nowMs(), ownId: foundingId.value });
      if (stranger?.isPermanentLearner === true) this.survivor = stranger.node;
    };
    await Promise.all(this.#connectedStrangers.map(ask));
  }

  /** Keeps asking non-members for their founding ids, and reports any other cluster (MF7), until the signal aborts. */
  async watch(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await sleep(this.#deps.clock, limits.surveyPeriodMs, signal)) {
      await this.askStrangers();
      if (!signal.aborted) this.#report([...new Set([...this.#withOtherId(), ...this.#refusing()])]);
    }
  }

  get #connectedStrangers(): readonly PeerId[] {
    const { transport, directory } = this.#deps;
    return transport.connectedPeers.filter((peerId) => directory.isAdmitted(peerId) && !directory.isMember(peerId));
  }

  #withOtherId(): readonly string[] {
    const own = this.#deps.foundingId.value;
    if (own === undefined) return [];
    // A response from before this cluster may be that of the last member of a lost one, whose address a member has now.
    // A stranger that still runs is asked again.
    const strangers = [...this.#responses.values()].flatMap(({ stranger, ownId }) =>
      ownId === own ? (stranger ?? []) : [],
    );
    return strangers.filter(({ foundingId = own }) => foundingId !== own).map(({ node }) => addressOf(node));
  }

  #refusing(): readonly string[] {
    const nowMs = this.#deps.clock.nowMs();
    const addresses = this.#deps.survey.reports.flatMap(({ kind, address }) => (kind === "refusing" ? address : []));
    this.#rejectingSinceMs = new Map(
      addresses.map((address) => [address, this.#rejectingSinceMs.get(address) ?? nowMs]),
    );
    // Only a refusal that lasts two survey periods counts, because a single one may come from a node that is just
    // adopting the id of this cluster.
    const lasting = [...this.#rejectingSinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= 2 * limits.surveyPeriodMs);
    return lasting.map(([address]) => shortAddress(address));
  }

  #report(addresses: readonly string[]): void {
    const { faults, warnings, logger } = this.#deps;
    const wasReported = this.#isReported;
    this.#isReported = addresses.length > 0;
    if (!this.#isReported) {
      if (wasReported) logger.log("info", "the other cluster no longer answers");
      return faults.show(OTHER_CLUSTER_TASK, undefined);
    }
    const places = addresses.slice(0, ADDRESSES_IN_MESSAGE_MAX).join(", ");
    const problem = `another cluster with the same secret runs at ${places}: it has other data, and gives out the same locks`;
    faults.show(OTHER_CLUSTER_TASK, problem);
    if (wasReported) return;
    const message = `${problem}. ${NEVER_MERGED}`;
    logger.log("warn", message);
    warnings.emit({ code: "ASPEN_OTHER_CLUSTER", message });
  }
}
