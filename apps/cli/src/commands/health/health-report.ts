import type { BackupStatus } from "@aspenjs/kv";
import {
  backupAgeText,
  changesText,
  healthText,
  isHealthy,
  printable,
  type HealthFinding,
} from "@aspenjs/operator/internal";
import type { NodeRole } from "@aspenjs/ports";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import type { JsonValue, Report, Style } from "../../output/report.ts";

export interface NodeHealth {
  /** The ID of the node, or `undefined` if no node answered, so that the ID is unknown. */
  readonly nodeId: string | undefined;
  readonly role: NodeRole | undefined;
  readonly findings: readonly HealthFinding[];
}

export interface Health {
  readonly nodes: readonly NodeHealth[];
  /** Findings about the cluster as a whole. */
  readonly findings: readonly HealthFinding[];
  readonly backups?: BackupStatus | undefined;
}

export function healthReport(health: Health): Report {
  const { backups } = health;
  const changes = backups?.changes;
  const lines = health.nodes.map(nodeJson);
  return {
    json: {
      verdict: verdictOf(allFindings(health)),
      nodes: lines,
      findings: health.findings.map(findingJson),
      backups: backups && {
        ageMs: backups.ageMs ?? null,
        everyMs: backups.everyMs,
        changes: changes && { unstoredMs: changes.unstoredMs ?? null, hasBase: changes.hasBase },
      },
    },
    table: ({ style }) => {
      const nodes = health.nodes.map((node) => section(nameOf(node), node.findings, style));
      const cluster =
        health.findings.length === 0 ? [] : [section("cluster", health.findings, style, allFindings(health))];
      const age = backups === undefined ? [] : [`${style.heading("backups")}: ${backupAgeText(backups)}`];
      const stored = changes === undefined ? [] : [`${style.heading("changes")}: ${changesText(changes)}`];
      return [...nodes, ...cluster, ...stored, ...age].join("\n");
    },
    raw: () => `${verdictOf(allFindings(health))}\n`,
  };
}

export function healthExitCode(health: Health): ExitCode {
  return isHealthy(allFindings(health)) ? EXIT_CODES.ok : EXIT_CODES.failed;
}

function allFindings({ nodes, findings }: Health): readonly HealthFinding[] {
  return [...nodes.flatMap((node) => node.findings), ...findings];
}

function verdictOf(findings: readonly HealthFinding[]): "healthy" | "unhealthy" {
  return isHealthy(findings) ? "healthy" : "unhealthy";
}

function nodeJson({ nodeId, role, findings }: NodeHealth): JsonValue {
  return {
    nodeId: nodeId ?? null,
    role: role ?? null,
    verdict: verdictOf(findings),
    findings: findings.map(findingJson),
  };
}

function findingJson(finding: HealthFinding): JsonValue {
  return { severity: finding.severity, kind: finding.kind, ...healthText(finding) };
}

function nameOf({ nodeId, role }: NodeHealth): string {
  if (nodeId === undefined) return "the node";
  return role === undefined ? `node ${nodeId}` : `node ${nodeId}, ${role}`;
}

function section(name: string, findings: readonly HealthFinding[], style: Style, judged = findings): string {
  const verdict = isHealthy(judged) ? style.good("healthy") : style.bad("unhealthy");
  return [`${style.heading(name)}: ${verdict}`, ...findings.map((finding) => findingLines(finding, style))].join("\n");
}

function findingLines(finding: HealthFinding, style: Style): string {
  const { problem, remedy } = healthText(finding);
  const label = finding.severity === "fault" ? style.bad("fault:") : style.warning("notice:");
  return `  ${label} ${printable(problem)}\n    ${style.faint(printable(remedy))}`;
}
