/** Finds out whether so many voters have lost their data that the cluster can never reach a quorum again. */
import { printable } from "@aspenjs/operator/internal";
import type { Membership } from "@aspenjs/ports";
import type { Style } from "../../output/report.ts";
import type { ExaminedNode } from "./examine-nodes.ts";
import type { DoctorFinding } from "./node-examination.ts";
import { commandWord } from "../../terminal/command-word.ts";

/** The findings that count as lost data: a node with one of them must not rejoin its cluster with what it has left. */
const LOSSES: ReadonlySet<DoctorFinding["kind"]> = new Set([
  "dataMissing",
  "identityMissing",
  "identityDamaged",
  "logMissing",
  "logDamaged",
  "logOfAnotherNode",
  "entriesMissing",
  "logBehindState",
]);

export interface LostMajority {
  readonly lost: number;
  readonly voters: number;
  readonly needed: number;
  /** The data directory of the intact node with the most recent log, from which a new cluster should be made. */
  readonly directory: string;
}

/**
 * Returns the details if too few voters with data are left for a quorum. It counts only the examined nodes, so others
 * may have lost their data too.
 */
export function findLostMajority(nodes: readonly ExaminedNode[]): LostMajority | undefined {
  const isLost = ({ examination }: ExaminedNode): boolean => examination.findings.some(({ kind }) => LOSSES.has(kind));
  const [best] = nodes.filter((node) => !isLost(node) && node.examination.state !== undefined).toSorted(compareLogs);
  const membership = best === undefined ? undefined : currentMembership(best);
  if (best === undefined || membership === undefined) return undefined;
  // During a membership change (joint consensus), a quorum needs a majority of both the new and the old voters.
  for (const voters of [membership.voters, membership.outgoingVoters].filter(({ length }) => length > 0)) {
    const lost = nodes.filter(
      (node) => node.nodeId !== undefined && voters.includes(node.nodeId) && isLost(node),
    ).length;
    const needed = Math.floor(voters.length / 2) + 1;
    if (voters.length - lost < needed) return { lost, voters: voters.length, needed, directory: best.directory };
  }
  return undefined;
}

/**
 * Returns the node's newest membership. The log comes first, because in Raft a membership takes effect as soon as it is
 * in the log, committed or not.
 */
export function currentMembership({ examination }: Pick<ExaminedNode, "examination">): Membership | undefined {
  return examination.log?.membership ?? examination.state?.membership ?? examination.damagedMembership;
}

export function lostMajorityText({ lost, voters, needed, directory }: LostMajority, style: Style): string {
  return [
    `${style.bad("damage:")} ${lost} of ${voters} voters have lost their data, and ${needed} with data are needed`,
    "  The cluster cannot recover with the data that is left, so no node can be replaced.",
    "  What to do:",
    "    look for the missing data: with the directory of one more voter, the cluster may have lost nothing",
    "    if it is lost for good, stop all nodes, and make a new cluster from the node with the most data:",
    `    aspen-node recover --new-cluster --data-dir ${printable(commandWord(directory))}`,
    "    writes that only the other nodes had are lost; it says since when, and asks before it goes on",
  ].join("\n");
}

/** Sorts nodes by the last entry of their log, the most recent first: by term, and then by index. */
function compareLogs(left: ExaminedNode, right: ExaminedNode): number {
  const [first, second] = [left, right].map(({ examination }) => examination.log?.last ?? { term: 0, index: 0 });
  if (first === undefined || second === undefined) return 0;
  return second.term - first.term || second.index - first.index;
}
