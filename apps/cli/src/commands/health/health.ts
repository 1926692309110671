import {
  causeOfFailure,
  clusterBackupStatus,
  clusterFindings,
  HEALTH_BOUNDS_DEFAULT,
  memberFindings,
  nodeFindings,
  ticketFindings,
  unreachableFinding,
  type HealthBounds,
  type Unreachable,
} from "@aspenjs/operator/internal";
import { decodeClientTicket } from "@aspenjs/protocol";
import { countParser } from "../../arguments/arg-parser.ts";
import type { ExitCode } from "../../exit-code.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { probeCluster, probeNode } from "../../probe/cluster-probe.ts";
import { hostNamesIn, hostNamesOf } from "../../probe/host-names.ts";
import type { ConnectOptions, Host } from "../../terminal/host.ts";
import { healthExitCode, healthReport, type Health } from "./health-report.ts";

interface HealthOptions {
  readonly cluster?: boolean;
  readonly lagMax: number;
}

export function healthCommand(): AspenCommand {
  return new AspenCommand("health")
    .summary("check the health of a node or of the cluster")
    .description(
      "Checks one node, or every member, and prints each problem with its remedy. It is suitable for periodic checks: it\n" +
        "always ends within the deadline.\n\n" +
        "A node is unhealthy if it does not answer, belongs to no cluster (any more), knows no leader, leads without a quorum,\n" +
        "lags, has found its data damaged or different from that of other members, knows of lost large values, or has little\n" +
        "disk space. Problems of other nodes and of automatic backups are printed as notices.\n" +
        "The cluster is unhealthy if a member is, if the leader does not hear from a member, or if wall clocks differ too much.\n\n" +
        "Exits with 0 when healthy, 1 when unhealthy, 2 for usage errors and rejected tickets.",
    )
    .option("--cluster", "check every member at its own address")
    .option(
      "--lag-max <entries>",
      "committed entries that a healthy node may have left to apply",
      countParser(0),
      HEALTH_BOUNDS_DEFAULT.lagEntriesMax,
    )
    .examples(
      ["aspen health --endpoint 127.0.0.1:7600 --deadline 2s", "for a supervisor that restarts unhealthy nodes"],
      ["aspen health --cluster -o json", "for monitoring"],
    )
    .run(checkAndPrint);
}

async function checkAndPrint(invocation: Invocation, { cluster = false, lagMax }: HealthOptions): Promise<ExitCode> {
  const { endpoint, deadlineMs } = invocation.options;
  const ticket = await invocation.findTicket();
  const bounds = { ...HEALTH_BOUNDS_DEFAULT, lagEntriesMax: lagMax };
  const check = cluster ? checkCluster : checkNode;
  const health = await check(invocation.host, { ticket, endpoint, deadlineMs }, bounds);
  await invocation.print(healthReport(health));
  return healthExitCode(health);
}

/**
 * Checks the health of one node.
 * @throws UsageError if the node rejects the ticket
 */
async function checkNode(host: Host, options: ConnectOptions, bounds: HealthBounds): Promise<Health> {
  const probe = await probeNode(host, options);
  if (probe.kind === "unreachable") return unreachableHealth(probe);
  const { nodeId, role } = probe.metrics;
  return {
    nodes: [{ nodeId, role, findings: nodeFindings(probe, bounds) }],
    findings: [],
    hostNames: hostNamesIn(nodeId, probe.details),
    backups: probe.details?.backups,
  };
}

/**
 * Checks the health of every member, and of the cluster as a whole.
 * @throws UsageError if a node rejects the ticket
 */
async function checkCluster(host: Host, options: ConnectOptions, bounds: HealthBounds): Promise<Health> {
  const endMs = host.nowMs() + options.deadlineMs;
  const probe = await probeCluster(host, options);
  if (probe.kind === "unreachable") {
    if (probe.code !== "not_initialized") {
      return { ...unreachableHealth(probe), findings: [{ severity: "notice", kind: "membersUnknown" }] };
    }
    // There are no members yet, but the node itself may know what it waits for.
    const deadlineMs = Math.max(1, Math.floor(endMs - host.nowMs()));
    const own = await checkNode(host, { ...options, deadlineMs }, bounds);
    const isWaiting = own.nodes.some(({ findings }) => findings.some(({ kind }) => kind === "noCluster"));
    return isWaiting ? own : unreachableHealth(probe);
  }
  const nodes = probe.members.map((status) => ({
    nodeId: status.member.nodeId,
    role: status.probe.kind === "answered" ? status.probe.metrics.role : undefined,
    findings: memberFindings(status, bounds),
  }));
  const members = probe.members.map(({ member }) => member);
  const decoded = decodeClientTicket(options.ticket);
  const outdated = decoded.kind === "refused" ? [] : ticketFindings(decoded.ticket.addresses, members);
  return {
    nodes,
    findings: [...clusterFindings(probe.members, bounds), ...outdated],
    hostNames: hostNamesOf(probe.members),
    members,
    backups: clusterBackupStatus(probe.members),
  };
}

/** Returns the result for a check that no node answered: one unreachable node, whose ID is unknown. */
function unreachableHealth(probe: Unreachable): Health {
  const finding = unreachableFinding(probe, causeOfFailure(probe));
  return { nodes: [{ nodeId: undefined, role: undefined, findings: [finding] }], findings: [], hostNames: new Map() };
}
