/**
 * The states of a copy from its start until it is ready, as SPEC.md draws them. `departure/departure-plan.ts` has the states
 * that follow when it closes.
 */
import type { AspenError } from "@aspenjs/api";
import type { ContentState } from "./content-fetch.ts";
import { isKnownMemberConnected, missingMajority, type FormationPlan, type FormationView } from "./formation-plan.ts";
import { namesMissingVoters, type LeaderAnswer } from "./leader-calls.ts";
import { removedError, unknownToClusterError } from "./refusals.ts";

export type CopyState =
  /** Its log is empty, and it has found neither a member nor all founders. */
  | Waiting<"searching">
  /** It asks the other founders to agree, and writes the first entry. */
  | Waiting<"founding">
  /** Its log is empty, and it has asked the cluster to add it. */
  | Waiting<"joining">
  /** It has a log, and waits for a leader, or for enough voters. */
  | Waiting<"connecting">
  /** It fetches the large values and documents, which are not in the log. */
  | Waiting<"fetching">
  /** It waits until the leader has recorded it, and has given it a vote if one is free. */
  | Waiting<"confirming">
  | { readonly kind: "ready" }
  | { readonly kind: "refused"; readonly error: AspenError };

interface Waiting<Kind extends string> {
  readonly kind: Kind;
  readonly reason: string;
}

const UNHEARD = "this node waits to hear from the leader";

/** The state of a copy that has made this plan, and has got this answer from the leader. */
export function copyStateOf(
  view: FormationView,
  plan: FormationPlan,
  content: ContentState,
  answer: LeaderAnswer,
): CopyState {
  if (answer.kind === "denied") return afterDenial(view, answer);
  const failure = answer.kind === "failed" ? answer.error.message : undefined;
  switch (plan.kind) {
    case "refuse":
      return { kind: "refused", error: plan.error };
    case "wait":
      if (view.membership === undefined) return { kind: "searching", reason: plan.reason };
      return { kind: "connecting", reason: reasonOfOthers(view, answer) ?? plan.reason };
    case "found":
      return { kind: "founding", reason: explained("the cluster is not founded yet", failure) };
    case "join":
      if (failure === undefined) return { kind: "joining", reason: UNHEARD };
      return { kind: "joining", reason: explained("the cluster has not added this node", failure) };
    case "ready":
      if (failure !== undefined) {
        return { kind: "connecting", reason: explained("the cluster does not answer", failure) };
      }
      if (content.kind === "fetching") return { kind: "fetching", reason: content.reason };
      return answer.kind === "wait" ? { kind: "confirming", reason: answer.reason } : { kind: "ready" };
  }
}

/** The membership of a copy that knows no leader may be out of date. The members that it has asked then know better why it waits. */
function reasonOfOthers(view: FormationView, answer: LeaderAnswer): string | undefined {
  if (view.hasLeader || view.reports.length === 0) return undefined;
  if (answer.kind !== "failed") return UNHEARD;
  const knowsMore = namesMissingVoters(answer.error) && missingMajority(view) === undefined;
  return knowsMore ? `another member says: ${answer.error.message}` : undefined;
}

/** A leader denies a copy that was removed, and also a copy of another cluster. Only a leader of its own shows which it is. */
function afterDenial(view: FormationView, { isOwnCluster, by }: Extract<LeaderAnswer, { kind: "denied" }>): CopyState {
  if (isOwnCluster) return { kind: "refused", error: removedError() };
  const error = unknownToClusterError(by);
  const mayFindLeader = view.isStarting === true || isKnownMemberConnected(view);
  return mayFindLeader ? { kind: "connecting", reason: error.message } : { kind: "refused", error };
}

function explained(state: string, failure: string | undefined): string {
  return failure === undefined ? state : `${state}: ${failure}`;
}
