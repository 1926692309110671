/**
 * The states of an instance from its start until it is ready, as MEMBERSHIP.md draws them. `departure-plan.ts` has
 * the states that follow when it closes.
 */
import type { AspenError } from "@aspenjs/runtime";
import type { ContentState } from "./content-fetch.ts";
import { isKnownMemberConnected, missingMajority, type FormationPlan } from "./formation-plan.ts";
import type { FormationView } from "./formation-view.ts";
import { namesMissingVoters, type LeaderResponse } from "./leader-calls.ts";
import { removedError, unknownToClusterError } from "./refusals.ts";

export type InstanceState =
  /** The log of the instance is empty, and it has found neither a member nor all initial members. */
  | Waiting<"searching">
  /** The instance asks the other initial members to agree, and writes the first log entry. */
  | Waiting<"bootstrapping">
  /** The log of the instance is empty, and it has asked the cluster to add it. */
  | Waiting<"joining">
  /** The instance has a log, and waits for a leader, or for enough voters. */
  | Waiting<"connecting">
  /** The instance fetches the large values and documents, which are not in the log. */
  | Waiting<"fetching">
  /** The instance waits until the leader has recorded it, and has given it a vote if one is free. */
  | Waiting<"confirming">
  | { readonly kind: "ready" }
  | { readonly kind: "refused"; readonly error: AspenError };

interface Waiting<Kind extends string> {
  readonly kind: Kind;
  readonly reason: string;
}

const UNHEARD = "this node waits to hear from the leader";

/** The state of an instance that has made this plan, and has got this response from the leader. */
export function instanceStateOf(
  view: FormationView,
  plan: FormationPlan,
  content: ContentState,
  response: LeaderResponse,
): InstanceState {
  if (response.kind === "denied") return afterDenial(view, response);
  const failure = response.kind === "failed" ? response.error.message : undefined;
  switch (plan.kind) {
    case "reject":
      return { kind: "refused", error: plan.error };
    case "wait":
      if (view.membership === undefined) return { kind: "searching", reason: plan.reason };
      return { kind: "connecting", reason: reasonOfOthers(view, response) ?? plan.reason };
    case "bootstrap":
      return { kind: "bootstrapping", reason: explained("the cluster is not founded yet", failure) };
    case "join":
      if (response.kind === "wait" && view.isPermanentLearner === true) {
        return { kind: "joining", reason: response.reason };
      }
      if (failure === undefined) return { kind: "joining", reason: UNHEARD };
      return { kind: "joining", reason: explained("the cluster has not added this node", failure) };
    case "ready":
      if (failure !== undefined) {
        return { kind: "connecting", reason: explained("the cluster does not answer", failure) };
      }
      if (content.kind === "fetching") return { kind: "fetching", reason: content.reason };
      return response.kind === "wait" ? { kind: "confirming", reason: response.reason } : { kind: "ready" };
  }
}

/**
 * Returns a reason for waiting that comes from the other members, if any. An instance that knows no leader may have an
 * outdated membership, so the members that it has asked may know better.
 */
function reasonOfOthers(view: FormationView, response: LeaderResponse): string | undefined {
  if (view.hasLeader || view.reports.length === 0) return undefined;
  if (response.kind !== "failed") return UNHEARD;
  const knowsMore = namesMissingVoters(response.error) && missingMajority(view) === undefined;
  return knowsMore ? `another member says: ${response.error.message}` : undefined;
}

/**
 * Returns the state after a leader has said that this instance is not a member. Either it was removed, or that leader
 * belongs to another cluster. Only a denial from its own cluster proves the removal.
 */
function afterDenial(
  view: FormationView,
  { isOwnCluster, by }: Extract<LeaderResponse, { kind: "denied" }>,
): InstanceState {
  if (isOwnCluster) return { kind: "refused", error: removedError() };
  const error = unknownToClusterError(by);
  const mayFindLeader = view.isStarting === true || isKnownMemberConnected(view);
  return mayFindLeader ? { kind: "connecting", reason: error.message } : { kind: "refused", error };
}

function explained(state: string, failure: string | undefined): string {
  return failure === undefined ? state : `${state}: ${failure}`;
}
