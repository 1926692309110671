import type { BackupStatus } from "@aspenjs/kv";
import {
  backupAgeText,
  changesText,
  healthText,
  isHealthy,
  namedHealthText,
  printable,
  verdictOf,
  type HealthFinding,
  type Member,
} from "@aspenjs/operator/internal";
import type { NodeId, NodeRole } from "@aspenjs/ports";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import type { JsonValue, Report, Style } from "../../output/report.ts";
import { labelOf, type HostNames } from "../../probe/host-names.ts";

export interface NodeHealth {
  /** The ID of the node, or `undefined` if no node answered, so that the ID is unknown. */
  readonly nodeId: NodeId | undefined;
  readonly role: NodeRole | undefined;
  readonly findings: readonly HealthFinding[];
}

export interface Health {
  readonly nodes: readonly NodeHealth[];
  /** Findings about the cluster as a whole. */
  readonly findings: readonly HealthFinding[];
  readonly hostNames: HostNames;
  readonly members?: readonly Member[];
  readonly backups?: BackupStatus | undefined;
}

export function healthReport(health: Health): Report {
  const { backups, hostNames, members } = health;
  const nameOf = (nodeId: NodeId): string => labelOf(nodeId, hostNames, members);
  const changes = backups?.changes;
  const lines = health.nodes.map((node) => nodeJson(node, hostNames));
  return {
    json: {
      verdict: binaryVerdictOf(allFindings(health)),
      isKnown: verdictOf(allFindings(health)) !== "unknown",
      nodes: lines,
      findings: health.findings.map(findingJson),
      backups: backups && {
        ageMs: backups.ageMs ?? null,
        everyMs: backups.everyMs,
        changes: changes && { unstoredMs: changes.unstoredMs ?? null, hasBase: changes.hasBase },
      },
    },
    table: ({ style }) => {
      const view = { style, nameOf };
      const nodes = health.nodes.map((node) => section(headingOf(node, nameOf), node.findings, view));
      const cluster =
        health.findings.length === 0 ? [] : [section("cluster", health.findings, view, allFindings(health))];
      const age = backups === undefined ? [] : [`${style.heading("backups")}: ${backupAgeText(backups)}`];
      const stored = changes === undefined ? [] : [`${style.heading("changes")}: ${changesText(changes)}`];
      return [...nodes, ...cluster, ...stored, ...age].join("\n");
    },
    raw: () => `${binaryVerdictOf(allFindings(health))}\n`,
  };
}

export function healthExitCode(health: Health): ExitCode {
  return isHealthy(allFindings(health)) ? EXIT_CODES.ok : EXIT_CODES.failed;
}

function allFindings({ nodes, findings }: Health): readonly HealthFinding[] {
  return [...nodes.flatMap((node) => node.findings), ...findings];
}

/** Scripts rely on there being only these two verdicts. They learn of an unknown state from `isKnown`. */
function binaryVerdictOf(findings: readonly HealthFinding[]): "healthy" | "unhealthy" {
  return isHealthy(findings) ? "healthy" : "unhealthy";
}

function nodeJson({ nodeId, role, findings }: NodeHealth, hostNames: HostNames): JsonValue {
  return {
    nodeId: nodeId === undefined ? null : String(nodeId),
    hostName: (nodeId === undefined ? undefined : hostNames.get(nodeId)) ?? null,
    role: role ?? null,
    verdict: binaryVerdictOf(findings),
    findings: findings.map(findingJson),
  };
}

function findingJson(finding: HealthFinding): JsonValue {
  return { severity: finding.severity, kind: finding.kind, ...healthText(finding) };
}

interface SectionView {
  readonly style: Style;
  readonly nameOf: (nodeId: NodeId) => string;
}

function headingOf({ nodeId, role }: NodeHealth, nameOf: SectionView["nameOf"]): string {
  if (nodeId === undefined) return "the node";
  return role === undefined ? `node ${nameOf(nodeId)}` : `node ${nameOf(nodeId)}, ${role}`;
}

function section(name: string, findings: readonly HealthFinding[], view: SectionView, judged = findings): string {
  const { style } = view;
  const verdict = verdictOf(judged);
  const text = { healthy: style.good(verdict), unhealthy: style.bad(verdict), unknown: style.warning(verdict) }[
    verdict
  ];
  return [`${style.heading(name)}: ${text}`, ...findings.map((finding) => findingLines(finding, view))].join("\n");
}

function findingLines(finding: HealthFinding, { style, nameOf }: SectionView): string {
  const { problem, remedy } = namedHealthText(finding, nameOf);
  const label = finding.severity === "fault" ? style.bad("fault:") : style.warning("notice:");
  return `  ${label} ${printable(problem)}\n    ${style.faint(printable(remedy))}`;
}
