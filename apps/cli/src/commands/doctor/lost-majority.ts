/** Whether so many voters have lost their data that the cluster cannot work again. */
import type { Membership } from "@aspenjs/api";
import { printable } from "@aspenjs/operator/internal";
import type { Style } from "../../output/report.ts";
import type { ExaminedNode } from "./examine-nodes.ts";
import type { DoctorFinding } from "./node-examination.ts";
import { commandWord } from "../../terminal/command-word.ts";

/** A node with such a finding must not rejoin its cluster with its data. */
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
  /** The data directory of the node whose log ends with the highest entry. */
  readonly directory: string;
}

/** Knows only the examined nodes: others may have lost their data too. */
export function findLostMajority(nodes: readonly ExaminedNode[]): LostMajority | undefined {
  const isLost = ({ examination }: ExaminedNode): boolean => examination.findings.some(({ kind }) => LOSSES.has(kind));
  const [best] = nodes.filter((node) => !isLost(node) && node.examination.state !== undefined).toSorted(compareLogs);
  const membership = best === undefined ? undefined : currentMembership(best);
  if (best === undefined || membership === undefined) return undefined;
  // A joint membership needs a majority of both sets.
  for (const voters of [membership.voters, membership.outgoingVoters].filter(({ length }) => length > 0)) {
    const lost = nodes.filter(
      (node) => node.nodeId !== undefined && voters.includes(node.nodeId) && isLost(node),
    ).length;
    const needed = Math.floor(voters.length / 2) + 1;
    if (voters.length - lost < needed) return { lost, voters: voters.length, needed, directory: best.directory };
  }
  return undefined;
}

/** A membership takes effect when it is in the log, whether it is committed or not. */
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

/** The highest last entry first. */
function compareLogs(left: ExaminedNode, right: ExaminedNode): number {
  const [first, second] = [left, right].map(({ examination }) => examination.log?.last ?? { term: 0, index: 0 });
  if (first === undefined || second === undefined) return 0;
  return second.term - first.term || second.index - first.index;
}
