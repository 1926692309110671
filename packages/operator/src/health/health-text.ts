import type { NodeId } from "@aspenjs/ports";
import { unreachable } from "@aspenjs/runtime/internal";
import { formatBytes, formatCount, formatDuration } from "../text/quantity.ts";
import { namedCauseText, unreachableCauseText } from "../members/unreachable-cause.ts";
import { backupFindingText } from "./backup-health.ts";
import type { HealthFinding } from "./health-finding.ts";

type FindingOf<Kind extends HealthFinding["kind"]> = Extract<HealthFinding, { readonly kind: Kind }>;

export interface HealthText {
  /** The problem, worded to follow the node's name, as in "node 3 knows no leader". */
  readonly problem: string;
  /** What to do, in one line. */
  readonly remedy: string;
}

const REMOVED: HealthText = {
  problem: "was removed from the cluster, and serves no clients",
  remedy:
    "connect to a member instead, and stop this node; to make it a member again, run " +
    '"aspen cluster add-learner --node-file FILE" with the node.json in its data directory',
};

const NO_CLUSTER: HealthText = {
  problem: "does not belong to a cluster yet",
  remedy: 'create a cluster with "aspen cluster init", or add the node to one with "aspen cluster add-learner"',
};

const MEMBERS_UNKNOWN: HealthText = {
  problem: "no node has told who the members are, so the others were not checked",
  remedy: 'ask another member with --endpoint; "aspen cluster ticket --decode" shows the addresses of the ticket',
};

/**
 * The advice for a lost majority. It is conditional, because only an operator can tell whether the voters are lost for
 * good.
 */
export const IF_MAJORITY_LOST =
  'if a majority of the voters is lost for good, see "aspen-node recover --help"; a recovery loses the writes that only they had';

const NEW_TICKET =
  'use another ticket, such as a new one from "aspen cluster ticket"; a refused ticket says nothing about the health of the cluster';

type NameOf = (nodeId: NodeId) => string;

export function healthText(finding: HealthFinding): HealthText {
  return namedHealthText(finding, String);
}

/** Like `healthText`, but other nodes that the text mentions get the name that `nameOf` returns, and not their id alone. */
export function namedHealthText(finding: HealthFinding, nameOf: NameOf): HealthText {
  switch (finding.kind) {
    case "unreachable":
      return unreachableText(finding, nameOf);
    case "ticketRefused":
      return { problem: `${unreachableCauseText(finding)} (${finding.reason})`, remedy: NEW_TICKET };
    case "removed":
      return REMOVED;
    case "noCluster":
    case "noLeader":
    case "waiting":
      return waitingText(finding);
    case "quorumSilent":
      return {
        problem: `is the leader, but has not heard from a quorum for ${formatDuration(finding.ageMs)}: writes fail`,
        remedy: "restart the missing voters, or restore the network between them and this node",
      };
    case "damaged":
    case "stateDisputed":
    case "stateRepaired":
    case "taskFailing":
    case "otherCluster":
    case "valuesLost":
    case "spaceFull":
      return dataText(finding, nameOf);
    case "lagging":
      return {
        problem: `has ${formatCount(finding.lagEntries)} committed entries left to apply`,
        remedy:
          "wait if the number is falling; if it is growing, the disk or CPU of the node is too slow for the load: " +
          '"aspen cluster metrics" shows the latency of its writes',
      };
    case "backupOverdue":
    case "backupFailing":
    case "changesUnstored":
      return backupFindingText(finding);
    case "diskLow":
      return diskText(finding);
    case "documentStuck":
      return documentText(finding);
    case "documentHeldBack":
      return heldBackText(finding);
    case "peerAway":
      return {
        problem: `node ${nameOf(finding.nodeId)} ${unreachableCauseText({ kind: finding.contact === "refused" ? "processGone" : "silent" })}`,
        remedy:
          'restart that node, or replace it with "aspen cluster replace", which loses what only it has; this node is not affected',
      };
    case "quorumUnknown":
      return unknownQuorumText(finding);
    case "membersUnknown":
      return MEMBERS_UNKNOWN;
    case "ticketOutdated":
      return outdatedTicketText(finding);
    case "unreached":
      return unreachedText(finding, nameOf);
    case "clockDrift":
    case "peerSilent":
    case "noQuorum":
    case "noSpareVoter":
      return clusterText(finding, nameOf);
    default:
      return unreachable(finding);
  }
}

function unreachableText({ cause, reason }: FindingOf<"unreachable">, nameOf: NameOf): HealthText {
  const problem = `${cause === undefined ? "does not answer" : namedCauseText(cause, nameOf)} (${reason})`;
  if (cause?.kind === "cutOff") {
    return { problem, remedy: "check the network and firewall between this machine and that node's addresses" };
  }
  if (cause?.kind === "full") return { problem, remedy: "use another ticket, close clients, or raise clients-max" };
  return {
    problem,
    remedy:
      "check whether the process runs, and read the end of its log; if it stopped because of its disk, " +
      'check the data with "aspen doctor"',
  };
}

/** A node that waits by itself gets no advice to run `init` or `add-learner`, which it may refuse. */
function waitingText({ kind, waitingFor }: FindingOf<"noCluster" | "noLeader" | "waiting">): HealthText {
  const reason = waitingFor === "" ? "only a ticket without key prefixes shows for what" : waitingFor;
  if (kind === "noLeader") {
    return {
      problem: `knows no leader: writes and linearizable reads fail${reason === undefined ? "" : `; it waits: ${reason}`}`,
      remedy:
        "wait a few seconds for an election; if none succeeds, make sure that a majority of the voters run and can reach " +
        'each other: "aspen health --cluster" lists the ones that do not answer',
    };
  }
  if (reason === undefined) return NO_CLUSTER;
  return {
    problem: `${kind === "noCluster" ? NO_CLUSTER.problem : "is not ready yet"}, and waits: ${reason}`,
    remedy:
      "the node continues by itself when that is resolved; start a node that is missing, open the network to it, or correct " +
      "a setting that is wrong",
  };
}

function unknownQuorumText({ answering, voters, refusing, hasLeader }: FindingOf<"quorumUnknown">): HealthText {
  const unreached = voters - answering - refusing;
  const seen = [
    ...(refusing === 0 ? [] : [`${refusing} of ${voters} voters ${refusing === 1 ? "refuses" : "refuse"} the ticket`]),
    ...(unreached === 0 ? [] : [`${unreached} of ${voters} voters ${unreached === 1 ? "was" : "were"} not reached`]),
  ].join(", and ");
  const state = hasLeader ? "a node that answers has a leader" : "the state of the cluster is not known";
  return {
    problem: `${seen}; ${state}`,
    remedy:
      refusing > 0
        ? NEW_TICKET
        : 'check the network between this machine and the voters, or run "aspen health" on their machines',
  };
}

function outdatedTicketText({ reachable, named }: FindingOf<"ticketOutdated">): HealthText {
  return {
    problem: `this ticket leads to only ${reachable} of the ${named} nodes that it names, because the others were replaced behind a relay or have left their addresses`,
    remedy: 'tickets of the same age stop working when none is left; issue new ones with "aspen cluster ticket"',
  };
}

function clusterText(
  finding: FindingOf<"clockDrift" | "peerSilent" | "noQuorum" | "noSpareVoter">,
  nameOf: NameOf,
): HealthText {
  switch (finding.kind) {
    case "clockDrift":
      return {
        problem: clockText(finding, nameOf),
        remedy:
          "check the time synchronization of both machines; wall clocks affect the expiry of tickets, not the safety of data",
      };
    case "peerSilent":
      return {
        problem: `the leader has not heard from node ${nameOf(finding.nodeId)} for ${formatDuration(finding.ageMs)}`,
        remedy: "check whether that node runs, and the network between it and the leader",
      };
    case "noQuorum":
    case "noSpareVoter":
      return votersText(finding);
  }
}

function votersText(finding: FindingOf<"noQuorum" | "noSpareVoter">): HealthText {
  const answering = `${finding.answering} of ${finding.voters} voters answer`;
  if (finding.kind === "noQuorum") {
    return {
      problem: `${answering}, and ${finding.needed} are needed: writes fail`,
      remedy: `restart the missing voters with their existing data; ${IF_MAJORITY_LOST}`,
    };
  }
  return {
    problem: `${answering}: writes will fail if one more stops`,
    remedy: 'restart the missing voters, or replace them with "aspen cluster replace", which loses what only they have',
  };
}

function dataText(
  finding: FindingOf<
    "damaged" | "stateDisputed" | "stateRepaired" | "taskFailing" | "otherCluster" | "valuesLost" | "spaceFull"
  >,
  nameOf: NameOf,
): HealthText {
  switch (finding.kind) {
    case "damaged":
      return {
        problem: `has found its copy of the data damaged (${finding.damage}): it does not answer from that part`,
        remedy:
          "check its disk; in a cluster with other voters, the node replaces its copy by itself once they answer and agree; " +
          'otherwise stop the node and run "aspen doctor" with its data directory, which prints the steps to repair it',
      };
    case "stateDisputed":
      return {
        problem: `has different data than node ${finding.others.map(nameOf).join(" and node ")}, and no majority shows which copy is right: reads may be wrong`,
        remedy:
          'start or upgrade the other voters, so that a majority can decide; or compare the copies with "aspen kv export --endpoint", ' +
          'remove the wrong node with "aspen cluster remove", and let it join again with an empty data directory; ' +
          "move the old one aside, because what only that node has is lost",
      };
    case "stateRepaired":
      return {
        problem: `has replaced its copy of the data with that of another member (since its start: repairs ${finding.repairs}, failed comparisons ${finding.failedComparisons})`,
        remedy: "check its disk and memory; the log of the node has the reason, and a restart ends this notice",
      };
    case "spaceFull":
      return {
        problem: `has reached its ${finding.limit} of ${formatBytes(finding.limitBytes)}: the cluster refuses writes that add data`,
        remedy: `delete keys, or ${finding.limit === "quota" ? "raise quota-bytes" : "free disk space"}; writes then resume by themselves`,
      };
    case "taskFailing":
      return {
        problem: `${finding.task} fails${finding.reason === "" ? "" : `: ${finding.reason}`}`,
        remedy:
          "check its disk and read its log; the node tries again by itself; if the fault stays, stop the node and run " +
          '"aspen doctor" with its data directory',
      };
    case "otherCluster":
      return {
        problem: finding.reason === "" ? "another cluster with the same secret runs" : finding.reason,
        remedy:
          'clusters are never merged: save the data of both with "aspen cluster backup", then stop all nodes of the cluster ' +
          "that you do not need, and keep their directories",
      };
    case "valuesLost": {
      const keys = finding.keys.map((key) => JSON.stringify(key)).join(", ");
      const values = finding.count === 1 ? "1 large value" : `${formatCount(finding.count)} large values`;
      return {
        problem: `no member has the content of ${values}${keys === "" ? "" : ` (${keys})`}: reads of these keys and backups fail`,
        remedy:
          'write the values again, or delete the keys; until then "aspen cluster backup --skip-lost-values" backs up the rest',
      };
    }
  }
}

function unreachedText({ triedBy, addresses }: FindingOf<"unreached">, nameOf: NameOf): HealthText {
  return {
    problem: `node ${nameOf(triedBy)} cannot connect to it at ${addresses.join(" or ")}`,
    remedy:
      "it stays connected only while it can connect to the other nodes itself; forward its port in the router (or start it " +
      "with --upnp), set --announce to its public address, or let it listen at a relay",
  };
}

function clockText({ nodeId, besideNodeId, offsetMs }: FindingOf<"clockDrift">, nameOf: NameOf): string {
  const direction = offsetMs < 0 ? "behind" : "ahead of";
  const difference = formatDuration(Math.abs(offsetMs));
  return `the wall clock of node ${nameOf(nodeId)} is ${difference} ${direction} that of node ${nameOf(besideNodeId)}`;
}

function diskText({ availableBytes }: FindingOf<"diskLow">): HealthText {
  return {
    problem: `has ${formatBytes(availableBytes)} of disk space left`,
    remedy: "free disk space outside of the data directory; writes that add data are refused when it runs out",
  };
}

function heldBackText({ name, reasons }: FindingOf<"documentHeldBack">): HealthText {
  return {
    problem: `the document "${name}" is not fully synchronized: ${reasons.join("; ")}`,
    remedy:
      'correct the wrong clock, and run "aspen doc sync" on the copy that made the change; a key whose content is lost ' +
      "can be set again or deleted",
  };
}

function documentText({ name, direction, problem }: FindingOf<"documentStuck">): HealthText {
  if (direction === "export") {
    return {
      problem: `the export of keys to the document "${name}" makes no progress: ${problem}`,
      remedy: `"aspen doc ls" shows its state, and "aspen doc sync" compares all keys again`,
    };
  }
  return {
    problem: `the import of keys from the peer cluster "${name}" makes no progress: ${problem}`,
    remedy:
      "make sure that the nodes of the other cluster run and can be reached, and that its ticket is still valid: " +
      '"aspen peer-cluster status" shows the state; "aspen peer-cluster disable" ends the notice',
  };
}
