/**
 * Decides the next step of a node that has a list of the members' addresses. The members are the listed nodes and the
 * node itself, so the list may name it or not. A node without a list takes the instances that `MemberSearch` has found
 * for one.
 *
 * Invariants
 * MF1  A cluster is bootstrapped only when every listed address leads to a node without a cluster, and each of them has
 *      the same members in mind. A node that has lost its directory therefore joins, or waits, but bootstraps nothing.
 *      With a name for several nodes, the setting `voters` must say how many to wait for.
 * MF2  A node that ran alone, or with one other, is not ready until a majority of the members are its voters, and is
 *      rejected if it meets another cluster before that. So of two such directories at most one becomes ready.
 * MF12 A permanent learner, an instance with `voter: false`, is no initial member. An empty node that has met one with
 *      a log bootstraps nothing and agrees to no bootstrap, whether its list leads to that learner or not.
 */
import { isMember, isVoter, type Membership, type NodeId, type NodeRecord, type PeerId } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import { planBootstrap } from "../bootstrap/bootstrap-plan.ts";
import { explainOwnAddresses } from "../peers/own-addresses.ts";
import {
  addressOf,
  respondingNodes,
  isCountUnknown,
  memberCount,
  missingOf,
  nameOf,
  possibleVoters,
} from "./address-reports.ts";
import type { FormationView } from "./formation-view.ts";
import type { SearchView } from "./member-search.ts";
import type { AddressReport } from "./member-survey.ts";
import { cloneError, otherClusterError, refusal, removedError, survivorText } from "./refusals.ts";

export type FormationPlan =
  | { readonly kind: "bootstrap"; readonly members: readonly NodeRecord[] }
  | { readonly kind: "join"; readonly addresses: readonly string[] }
  | { readonly kind: "wait"; readonly reason: string }
  /** The node is ready as far as it can tell by itself. The leader still has to agree. */
  | { readonly kind: "ready" }
  | { readonly kind: "reject"; readonly error: AspenError };

type Settings = Pick<FormationView, "reports" | "search" | "voters">;

/**
 * A cluster with this many voters survives the loss of one. It is assumed to be the cluster that the list of members
 * means, without further checks.
 */
const ESTABLISHED_VOTERS = 3;

const ODD_SECRET = "all other nodes of the list have another secret than this one; give every node the same secret";
const NUMBER_ADVICE =
  'a name in peers may stand for any number of instances. Say how many found the cluster, with "voters: 3" or "--voters 3"';
const SEARCH_ADVICE = "all instances need the same secret, and the network must pass what discovery sends";
const SEARCHING = "discovery may still find further instances";
const JOIN_ONLY =
  'discovery has found no member of a cluster. To found one, say how many instances the first start waits for, with "voters: 3"';
const LEARNER_NEEDS_PEERS = '"voter: false" needs peers, because such a node only joins a cluster';
const LEARNER_ONLY_JOINS = 'this instance has "voter: false", so it waits for the other instances to form a cluster';
const RECOVERY_ADVICE =
  'only if their directories are lost for good, use "aspen-node recover", which loses the writes that only they have';
const MOVED_VOTES_ADVICE =
  "an instance that closes hands its vote to one that stays, so the votes may be with instances that stopped later: start the missing " +
  "voters with their directories, or as many instances as ran before";

export function planFormation(view: FormationView): FormationPlan {
  const { self, membership, reports } = view;
  if (view.isRemoved) return { kind: "reject", error: removedError() };
  if (view.isPermanentLearner === true && reports.length === 0) return reject("invalid_request", LEARNER_NEEDS_PEERS);
  const clone = reports.find(({ kind }) => kind === "clone");
  if (clone !== undefined) return { kind: "reject", error: cloneError(clone.address) };
  const others = reports.filter(({ kind }) => kind !== "self");
  if (others.length > 1 && others.every(({ kind }) => kind === "otherSecret")) {
    return reject("unauthorized", `${ODD_SECRET} (${others.map((report) => nameOf(report, reports)).join(", ")})`);
  }
  const conflict = conflictOfFoundingIds(view);
  if (conflict !== undefined) return { kind: "reject", error: conflict };
  if (membership === undefined) return planEntry(view);
  const plan = isVoter(membership, self.nodeId) ? planVoter(view, membership) : planLearner(view, membership);
  if (plan.kind !== "ready" || view.isStarting !== true) return plan;
  // A node with few voters waits for discovery to settle. Otherwise two directories that each ran alone could miss each
  // other and both become ready (MF2).
  if (view.search?.isSettled === false && membership.voters.length < ESTABLISHED_VOTERS) return wait(SEARCHING);
  return mayHideCluster(view) ? wait("not all listed addresses have answered yet") : plan;
}

/**
 * Whether the list may still lead to another cluster: an address has not responded yet, or a non-member with a log has
 * not told its founding id. A starting instance waits for that (MF7).
 */
function mayHideCluster(view: FormationView): boolean {
  const hasResponded = (peerId: PeerId): boolean => view.strangers?.some(({ node }) => node.peerId === peerId) === true;
  return view.reports.some((report) => {
    if (report.kind !== "node") return report.kind === "unasked";
    const { peerId, isInitialized } = report.node;
    return isInitialized && kinshipOf(view, peerId) !== "own" && !hasResponded(peerId);
  });
}

function planLearner(view: FormationView, { learners }: Membership): FormationPlan {
  if (!view.hasLeader) return waitForLeader(view);
  return learners.includes(view.self.nodeId) ? { kind: "ready" } : wait("this node is catching up");
}

/**
 * Returns an error if the list leads to a running cluster with another founding id (MF7). A cluster without a leader
 * does not count, because it serves nothing. Otherwise one old directory that is started again and again would keep all
 * instances of a healthy cluster from restarting.
 */
function conflictOfFoundingIds({
  membership,
  foundingId,
  strangers = [],
  reports,
}: FormationView): AspenError | undefined {
  const listed = respondingNodes(reports).map(({ peerId }) => peerId);
  const serving = strangers.filter(
    (each) => each.hasLeader && each.foundingId !== undefined && listed.includes(each.node.peerId),
  );
  const [first] = serving;
  const ownId = membership === undefined ? first?.foundingId : foundingId;
  const other = serving.find((each) => each.foundingId !== ownId);
  if (first === undefined || ownId === undefined || other === undefined) return undefined;
  const own = membership === undefined ? `the node at ${addressOf(first.node)}` : "this directory";
  return otherClusterError(`${own} and the node at ${addressOf(other.node)}`);
}

/**
 * Whether a peer belongs to the same cluster as this node. For a non-member, that is unknown until both have a founding
 * id, the random number that tells clusters with one secret apart.
 */
export function kinshipOf(view: FormationView, peerId: PeerId): "own" | "other" | "unknown" {
  if (view.membership?.nodes.some((member) => member.peerId === peerId) === true) return "own";
  const foundingId = view.strangers?.find(({ node }) => node.peerId === peerId)?.foundingId;
  if (foundingId === undefined || view.foundingId === undefined) return "unknown";
  return foundingId === view.foundingId ? "own" : "other";
}

export function isKnownMemberConnected(view: FormationView): boolean {
  return view.membership?.nodes.some(({ peerId }) => view.connectedPeers.includes(peerId)) === true;
}

/**
 * Returns the peers that this node would bootstrap a cluster with, itself included. It is `undefined` until all
 * expected nodes have responded, and if any of them has a cluster (MF1, MF12).
 */
export function bootstrapPeers(view: FormationView): ReadonlySet<PeerId> | undefined {
  return view.isPermanentLearner === true || survivorOf(view) !== undefined ? undefined : completeBootstrapPeers(view);
}

function survivorOf({ survivor, reports }: FormationView): NodeRecord | undefined {
  return survivor ?? respondingNodes(reports).find((node) => node.isInitialized && node.isPermanentLearner === true);
}

/** Returns the connected permanent learners through which an empty node can join, whether they are listed or not. */
export function learnersWithLeader({ strangers = [] }: FormationView): NodeRecord[] {
  return strangers.flatMap(({ node, hasLeader, isPermanentLearner }) =>
    hasLeader && isPermanentLearner === true ? node : [],
  );
}

/**
 * Returns the initial members once all have responded. It ignores permanent learners, which `bootstrapPeers` checks.
 */
function completeBootstrapPeers(view: FormationView): ReadonlySet<PeerId> | undefined {
  const { self, reports, membership, search, voters = Infinity } = view;
  const nodes = possibleVoters(reports);
  if (membership !== undefined || missingOf(reports).length > 0 || nodes.some(({ isInitialized }) => isInitialized)) {
    return undefined;
  }
  if (isCountUnknown(reports) && nodes.length + 1 < voters) return undefined;
  if (search !== undefined && (!search.isSettled || nodes.length + 1 < (search.foundingNodeCount ?? Infinity))) {
    return undefined;
  }
  return new Set([self, ...nodes].map(({ peerId }) => peerId));
}

function planEntry(view: FormationView): FormationPlan {
  const { self, reports, blockingReason, voters } = view;
  const others = possibleVoters(reports);
  const plan = planBootstrap({ self, others, blockingReason, foundingNodeCount: others.length + 1 });
  if (plan.kind === "join") return plan;
  const forLearners = planEntryWithLearners(view);
  if (forLearners !== undefined) return forLearners;
  if (view.search !== undefined && bootstrapPeers(view) === undefined) return waitForSearch(view, view.search);
  const missing = missingOf(reports);
  const own = explainOwnAddresses(view.own, reports)
    .map((sentence) => `; ${sentence}`)
    .join("");
  if (missing.length > 0) {
    const advice = voters === undefined && isCountUnknown(reports) ? `; ${NUMBER_ADVICE}` : "";
    return wait(`the first start needs every listed node, or a member: ${missing.join("; ")}${own}${advice}`);
  }
  if (bootstrapPeers(view) === undefined) {
    if (voters === undefined) return reject("invalid_request", NUMBER_ADVICE);
    return wait(
      `the first start needs ${voters} instances, and peers leads to ${others.length + 1}; a name must resolve to the address of each instance, also before it is ready${own}`,
    );
  }
  if (plan.kind === "bootstrap" && view.hasNewNode === true) return wait("all founders have answered");
  if (plan.kind === "bootstrap" || blockingReason !== undefined) return plan;
  const need =
    view.search === undefined ? "needs the same list, and must reach every node on it" : "must reach every instance";
  return wait(`${plan.reason}; it ${need}${own}`);
}

/** Plans for an empty node that is a permanent learner or has met one, and reaches no other member (MF12). */
function planEntryWithLearners(view: FormationView): FormationPlan | undefined {
  const guides = learnersWithLeader(view);
  if (guides.length > 0) return { kind: "join", addresses: guides.flatMap(({ addresses }) => addresses) };
  if (view.isPermanentLearner === true) {
    return wait([LEARNER_ONLY_JOINS, ...missingOf(view.reports), ...explainOwnAddresses(view.own)].join("; "));
  }
  const survivor = survivorOf(view);
  // A recovery is not advised while an instance that has not responded may still turn out to be a voter.
  const hasMetAll = view.search?.isSettled ?? completeBootstrapPeers(view) !== undefined;
  return survivor !== undefined && hasMetAll ? wait(survivorText(addressOf(survivor))) : undefined;
}

function waitForSearch({ reports, own }: FormationView, { foundingNodeCount, uncounted }: SearchView): FormationPlan {
  const count = possibleVoters(reports).length + 1;
  const shortage = `the first start needs ${foundingNodeCount} instances, and discovery has found ${count}, this one included`;
  const state =
    foundingNodeCount === undefined ? [JOIN_ONLY] : count < foundingNodeCount ? [shortage, SEARCH_ADVICE] : [SEARCHING];
  return wait([...state, ...missingOf([...reports, ...uncounted]), ...explainOwnAddresses(own)].join("; "));
}

/**
 * Returns how many instances the settings expect, if the responses from the listed addresses cannot show that, and
 * otherwise 0.
 */
function expectedCount({ reports, search, voters }: Settings): number {
  if (search === undefined) return isCountUnknown(reports) ? (voters ?? 0) : 0;
  return Math.min(search.foundingNodeCount ?? 0, voters ?? Infinity);
}

/** Returns how many instances the cluster is to have, including this one. */
export function instanceCountOf(settings: Settings): number {
  return Math.max(memberCount(settings.reports), expectedCount(settings));
}

function planVoter(view: FormationView, membership: Membership): FormationPlan {
  const { reports } = view;
  const needed = Math.min(Math.floor(instanceCountOf(view) / 2) + 1, ESTABLISHED_VOTERS);
  if (membership.nodes.length < needed || membership.voters.length < Math.min(needed, view.voters ?? needed)) {
    const stranger = reports.find((report) => isOfOtherCluster(report, membership, view.invited));
    if (stranger !== undefined) {
      return { kind: "reject", error: otherClusterError(`this directory and ${nameOf(stranger, reports)}`) };
    }
    const purpose = view.search === undefined ? "that the list needs" : "that it needs";
    const state = `the cluster of this directory has ${membership.voters.length} of the ${needed} voters ${purpose}`;
    return wait([state, ...missingOf(reports), ...explainOwnAddresses(view.own, reports)].join("; "));
  }
  if (!view.hasLeader) return waitForLeader(view);
  return membership.outgoingVoters.length > 0 ? wait("the voters are being changed") : { kind: "ready" };
}

/**
 * Whether a listed node belongs to another cluster. Cluster ids cannot tell, because they follow from the secret. But a
 * sole voter has added every node of its cluster itself, so an unknown node with a log is foreign.
 */
function isOfOtherCluster(
  report: AddressReport,
  { voters, nodes }: Membership,
  invited: readonly NodeId[] = [],
): boolean {
  if (report.kind !== "node") return report.kind === "refusing";
  if (invited.includes(report.node.nodeId)) return false;
  return voters.length === 1 && report.node.isInitialized && !nodes.some(({ peerId }) => peerId === report.node.peerId);
}

function waitForLeader(view: FormationView): FormationPlan {
  const missing = missingMajority(view);
  if (missing === undefined) return wait("the voters are electing a leader");
  // The list of a permanent learner need not lead to that learner, so it is no sign of a wrong address.
  const listed = view.isPermanentLearner === true ? [] : view.reports;
  return wait([missing, ...explainOwnAddresses(view.own, listed)].join("; "));
}

/** Says who is missing, if this node cannot reach a majority of the voters. */
export function missingMajority(view: FormationView): string | undefined {
  const { membership, reports } = view;
  const absent = absentMembers(view).filter(({ nodeId }) => membership?.voters.includes(nodeId));
  if (membership === undefined || absent.length === 0 || absent.length * 2 < membership.voters.length) return undefined;
  const missing = missingOf(reports);
  const names = absent.map((voter) => `node ${voter.nodeId} at ${addressOf(voter)} does not answer`);
  const count = `${absent.length} of ${membership.voters.length} voters are missing`;
  const hasMoved = mayVotesHaveMoved(view, membership);
  const listed = hasMoved || missing.length < absent.length ? [...missing, ...names] : missing;
  return [count, ...listed, ...(hasMoved ? [MOVED_VOTES_ADVICE] : []), ...recoveryAdvice(view, membership)].join("; ");
}

/**
 * Whether votes may have moved to other instances. The sign is a running member without a vote, because an instance
 * that gave its vote away stays a member for a while.
 */
function mayVotesHaveMoved(view: FormationView, { nodes, voters }: Membership): boolean {
  const { self, connectedPeers, permanentLearners = [] } = view;
  const spares = nodes.filter(({ nodeId }) => !voters.includes(nodeId) && !permanentLearners.includes(nodeId));
  return spares.some(({ peerId }) => [self.peerId, ...connectedPeers].includes(peerId));
}

function recoveryAdvice(view: FormationView, membership: Membership): readonly string[] {
  // Do not advise a recovery if a node with a log responds that this one does not know: it may be a newer member of a
  // healthy cluster.
  const isStale = respondingNodes(view.reports).some(
    (node) => node.isInitialized && !isMember(membership, node.nodeId),
  );
  const isEarly = view.isStarting === true || view.hasJustLostMember === true;
  return isStale || isEarly ? [] : [`a majority of the voters must run; ${RECOVERY_ADVICE}`];
}

/**
 * Returns the absent members that no listed address leads to. It returns none while an address is silent, because any
 * member may be there, and none with discovery, which may miss any.
 */
export function unlistedMembers(view: FormationView): NodeId[] {
  const listed = respondingNodes(view.reports).map(({ nodeId }) => nodeId);
  if (view.search !== undefined || missingOf(view.reports).length > 0) return [];
  return absentMembers(view).flatMap(({ nodeId }) => (listed.includes(nodeId) ? [] : nodeId));
}

function absentMembers({ self, connectedPeers, membership }: FormationView): NodeRecord[] {
  const present = new Set([self.peerId, ...connectedPeers]);
  return membership?.nodes.filter(({ peerId }) => !present.has(peerId)) ?? [];
}

function wait(reason: string): FormationPlan {
  return { kind: "wait", reason };
}

function reject(code: AspenError["code"], message: string): FormationPlan {
  return { kind: "reject", error: refusal(code, message) };
}
