import type { PeerAddress, PeerId } from "@aspenjs/ports";
import {
  deniesMembership,
  notLeaderError,
  type ClusterMessageAnswerOf,
  type JoinAsLearnerMessage,
  type NodeDescription,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { ReleaseCheck } from "../../core/network/release-check.ts";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import type { PeerRecords } from "../peers/peer-records.ts";
import { addressOf, respondingNodes } from "./address-reports.ts";
import { kinshipOf, learnersWithLeader, missingMajority } from "./formation-plan.ts";
import type { FormationView } from "./formation-view.ts";
import type { VoterKeeper } from "./voter-keeper.ts";
import { AGREED, wait, type Announcement, type Verdict } from "./voter-plan.ts";

export type LeaderResponse =
  | Verdict
  /** No leader was reached. */
  | { readonly kind: "failed"; readonly error: AspenError }
  /** The leader that was reached through the address `by` does not have this node as a member, and does not add it. */
  | { readonly kind: "denied"; readonly isOwnCluster: boolean; readonly by: string };

export interface LeaderCallsDeps
  extends Needs<"raft" | "directory" | "transport" | "peers" | "clock">, Pick<PeerRecords, "knownPeers"> {
  readonly view: () => FormationView;
  readonly keeper: () => VoterKeeper | undefined;
  /** Says which connected node is too old, if there is one. That may be why there is no leader. */
  readonly releases?: Pick<ReleaseCheck, "problem">;
}

/**
 * Delivers the announcements and join requests of instances to the leader, through another member if their lists do not
 * include it.
 */
export class LeaderCalls {
  readonly #deps: LeaderCallsDeps;
  /** A short-lived cache of the text that names the missing voters, because thousands of requests may fail at once. */
  #missing: { readonly text: string | undefined; readonly untilMs: number } | undefined;

  constructor(deps: LeaderCallsDeps) {
    this.#deps = deps;
  }

  /** Announces this node to the leader. While it knows none, it asks the nodes of its list to pass the message on. */
  async announce(announcement: Announcement): Promise<LeaderResponse> {
    const view = this.#deps.view();
    const members = messengersOf(view);
    const errors: AspenError[] = [];
    let denial: LeaderResponse | undefined;
    for (const { peerId, addresses } of view.hasLeader ? [view.self] : members) {
      try {
        return verdictOf(
          await (view.hasLeader ? this.receive(announcement, peerId) : this.#deps.peers.request(peerId, announcement)),
        );
      } catch (cause) {
        const error = asAspenError(cause);
        errors.push(error);
        const isOwnCluster = view.hasLeader || kinshipOf(view, peerId) === "own";
        if (deniesMembership(error) && (isOwnCluster || denial === undefined)) {
          denial = { kind: "denied", isOwnCluster, by: addressOf({ addresses }) };
        }
      }
    }
    const error = errors.find(({ retryable }) => !retryable) ?? errors.find(namesMissingVoters) ?? errors[0];
    return denial ?? failed(error ?? new AspenError("unavailable", "no member answers"));
  }

  /**
   * Handles the announcement of an instance.
   * @returns the response in its wire form: what the instance has to wait for, or `undefined` if the leader agrees
   */
  receive(announcement: Announcement, sender: PeerId): Promise<string | undefined> {
    const { transport, knownPeers } = this.#deps;
    const { node } = announcement;
    return this.atLeader(announcement, sender, async () => {
      const keeper = this.#deps.keeper();
      if (keeper === undefined || keeper.isOver) {
        throw new AspenError("unavailable", "the leader was just elected, and sets the time first");
      }
      const hasMoved = sender !== node.peerId && !transport.connectedPeers.includes(node.peerId);
      if (hasMoved) knownPeers?.note({ ...node, source: "static", expiresAtMs: Infinity });
      const verdict = await keeper.receive(announcement);
      return verdict.kind === "wait" ? verdict.reason : undefined;
    });
  }

  /**
   * Calls `answer` if this node is the leader. Otherwise it forwards the message to the leader, unless it was forwarded
   * once already.
   * @throws AspenError
   */
  async atLeader<Message extends Announcement | JoinAsLearnerMessage>(
    message: Message,
    sender: PeerId,
    respond: () => Promise<ClusterMessageAnswerOf<Message>>,
  ): Promise<ClusterMessageAnswerOf<Message>> {
    const { raft, directory, peers } = this.#deps;
    const isOwn = message.node.peerId === sender;
    if (!isOwn && !directory.isMember(sender)) {
      throw new AspenError("forbidden", "a node can only ask to join itself, under its own peer id");
    }
    const { role, leader } = raft.view;
    if (role === "leader") return respond();
    const peerId = leader === undefined ? undefined : directory.peerIdOf(leader);
    if (peerId === undefined) throw this.explain(new AspenError("unavailable", "no leader is known"));
    if (!isOwn) throw notLeaderError(leader);
    return peers.request(peerId, message);
  }

  /** Adds the names of the missing voters to an error that the lack of a majority may have caused. */
  explain(error: unknown): unknown {
    if (!AspenError.isCode(error, "unavailable") && !AspenError.isCode(error, "not_leader")) return error;
    const { raft, view, releases, clock } = this.#deps;
    if (this.#missing === undefined || clock.nowMs() >= this.#missing.untilMs) {
      const { role, leader } = raft.view;
      const text =
        leader === undefined || role === "leader" ? (releases?.problem ?? missingMajority(view())) : undefined;
      this.#missing = { text, untilMs: clock.nowMs() + limits.pollMs };
    }
    const missing = this.#missing.text;
    if (missing === undefined) return error;
    return new AspenError(error.code, `${error.message}: ${missing}`, {
      details: { ...error.details, missingVoters: true },
    });
  }
}

/**
 * Returns the listed nodes that could forward a message to this node's leader. Those that are most likely to reach a
 * leader come first. A permanent learner that has dialled this node comes last.
 */
function messengersOf(view: FormationView): readonly PeerAddress[] {
  const rank = ({ peerId, isInitialized }: NodeDescription): number =>
    Number(isInitialized) + Number(view.strangers?.find(({ node }) => node.peerId === peerId)?.hasLeader !== false);
  const listed = respondingNodes(view.reports)
    .filter(({ peerId }) => kinshipOf(view, peerId) !== "other")
    .toSorted((left, right) => rank(right) - rank(left));
  const callers = view.membership === undefined ? learnersWithLeader(view) : [];
  return [...listed, ...callers.filter(({ peerId }) => !listed.some((node) => node.peerId === peerId))];
}

/** Whether `explain` has added to the error which voters are missing, on this node or on another one. */
export function namesMissingVoters({ details }: AspenError): boolean {
  return details["missingVoters"] === true;
}

function verdictOf(reason: string | undefined): Verdict {
  return reason === undefined ? AGREED : wait(reason);
}

function failed(error: AspenError): LeaderResponse {
  return { kind: "failed", error };
}
