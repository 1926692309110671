import { formatBytes, formatCount, printable } from "@aspenjs/operator/internal";
import { EXIT_CODES, type ExitCode } from "../../exit-code.ts";
import type { JsonValue, Report, Style } from "../../output/report.ts";
import type { ExaminedNode } from "./examine-nodes.ts";
import { findingText, type FindingContext } from "./finding-text.ts";
import { currentMembership, findLostMajority, lostMajorityText, type LostMajority } from "./lost-majority.ts";
import type { DoctorFinding } from "./node-examination.ts";

type Verdict = "healthy" | "disk full" | "not examined" | "damaged";

export function doctorReport(nodes: readonly ExaminedNode[]): Report {
  const differing = differingNodes(nodes).map((pair) => pair.map(nameOf));
  const lostMajority = findLostMajority(nodes);
  const lines = nodes.map((node) => nodeJson(node, lostMajority));
  return {
    json: {
      verdict: overallVerdict(nodes),
      nodes: lines,
      differing,
      lostMajority: lostMajority ? { ...lostMajority } : null,
    },
    jsonLines: lines,
    table: ({ style }) =>
      [
        ...nodes.map((node) => nodeText(node, style, lostMajority)),
        ...differing.map((names) => differenceText(names, style)),
        ...(lostMajority === undefined ? [] : [lostMajorityText(lostMajority, style)]),
      ].join("\n\n"),
    raw: () => nodes.map((node) => `${node.directory}\t${verdictOf(node.examination.findings)}\n`).join(""),
  };
}

export function doctorExitCode(nodes: readonly ExaminedNode[]): ExitCode {
  const verdict = overallVerdict(nodes);
  if (verdict === "damaged") return EXIT_CODES.failed;
  return verdict === "healthy" ? EXIT_CODES.ok : EXIT_CODES.negative;
}

function overallVerdict(nodes: readonly ExaminedNode[]): Verdict {
  if (differingNodes(nodes).length > 0) return "damaged";
  return verdictOf(nodes.flatMap(({ examination }) => examination.findings));
}

function verdictOf(findings: readonly DoctorFinding[]): Verdict {
  if (findings.some(({ severity }) => severity === "damage")) return "damaged";
  const omissions = findings.filter(({ severity }) => severity === "omission");
  if (omissions.length === 0) return "healthy";
  // A full disk gets its own verdict: the data was examined, but the node cannot start.
  return omissions.every(({ kind }) => kind === "diskFull") ? "disk full" : "not examined";
}

/**
 * Returns the pairs of nodes that have applied the same entries but have different states. A pair does not show which
 * of the two is wrong; that takes a third node.
 */
function differingNodes(nodes: readonly ExaminedNode[]): readonly (readonly [ExaminedNode, ExaminedNode])[] {
  const firstAtEntry = new Map<string, ExaminedNode>();
  return nodes.flatMap((node) => {
    const { state } = node.examination;
    if (state === undefined) return [];
    const entry = `${state.lastApplied.term} ${state.lastApplied.index}`;
    const other = firstAtEntry.get(entry);
    if (other === undefined) firstAtEntry.set(entry, node);
    const isSame = other === undefined || other.examination.state?.checksum === state.checksum;
    return isSame ? [] : [[other, node] as const];
  });
}

function nodeJson(node: ExaminedNode, lostMajority: LostMajority | undefined): JsonValue {
  const { directory, examination } = node;
  const { version, log, state, blobs, documents, findings } = examination;
  return {
    directory,
    nodeId: node.nodeId === undefined ? null : String(node.nodeId),
    verdict: verdictOf(findings),
    formatVersion: version ?? null,
    log:
      log === undefined
        ? null
        : { purged: { ...log.purged }, last: { ...log.last }, committed: log.committed, term: log.term },
    state:
      state === undefined
        ? null
        : {
            lastApplied: { ...state.lastApplied },
            revision: state.revision,
            keyCount: state.keyCount,
            byteLength: state.byteLength,
            checksum: state.checksum,
            voters: state.membership.voters.map(String),
            ...(state.membership.outgoingVoters.length > 0
              ? { outgoingVoters: state.membership.outgoingVoters.map(String) }
              : {}),
          },
    blobs: blobs === undefined ? null : { ...blobs },
    documents: documents === undefined ? null : { ...documents },
    findings: findings.map((finding) => ({
      severity: finding.severity,
      kind: finding.kind,
      ...findingText(finding, contextOf(node, lostMajority)),
    })),
  };
}

function contextOf(
  { directory, nodeId, examination, pid, isRunByUp }: ExaminedNode,
  lostMajority: LostMajority | undefined,
): FindingContext {
  const membership = currentMembership({ examination });
  const voters = membership && [...membership.voters, ...membership.outgoingVoters];
  const isOnlyVoter = voters && voters.length > 0 && voters.every((voter) => voter === (nodeId ?? voters[0]));
  const hasForeignPart = examination.findings.some(({ kind }) => kind === "foreignPart");
  return { directory, nodeId, isOnlyVoter, pid, isRunByUp, hasForeignPart, isMajorityLost: lostMajority !== undefined };
}

function nodeText(node: ExaminedNode, style: Style, lostMajority: LostMajority | undefined): string {
  const { findings } = node.examination;
  const verdict = verdictOf(findings);
  const heading = `${style.heading(nameOf(node))}: ${style[VERDICT_STYLES[verdict]](verdict)}`;
  const details = findings.map((finding) => findingLines(finding, contextOf(node, lostMajority), style));
  return [heading, ...contentLines(node).map((line) => `  ${style.faint(line)}`), ...details].join("\n");
}

function nameOf({ nodeId, directory }: ExaminedNode): string {
  return nodeId === undefined ? printable(directory) : `node ${nodeId} in ${printable(directory)}`;
}

/** Returns a line about the size of each part that could be read: the log, the state, the blobs and the documents. */
function contentLines({ examination: { log, state, blobs, documents } }: ExaminedNode): readonly string[] {
  const lines: string[] = [];
  if (log !== undefined) {
    const { purged, last, term } = log;
    const entries = last.index === purged.index ? "no entries" : `entries ${purged.index + 1} to ${last.index}`;
    lines.push(`log    ${entries}, term ${term}`);
  }
  if (state !== undefined) {
    const { lastApplied, revision, keyCount } = state;
    lines.push(`state  at entry ${lastApplied.index}, revision ${revision}, ${formatCount(keyCount)} keys`);
  }
  if (blobs !== undefined && blobs.blobCount > 0) {
    lines.push(`blobs  ${formatCount(blobs.blobCount)}, ${formatBytes(blobs.byteLength)}`);
  }
  if (documents !== undefined && documents.documentCount > 0) {
    lines.push(`docs   ${formatCount(documents.documentCount)}, ${formatCount(documents.entryCount)} entries`);
  }
  return lines;
}

const VERDICT_STYLES = {
  healthy: "good",
  "disk full": "warning",
  "not examined": "warning",
  damaged: "bad",
} as const;

const LABELS: Readonly<Record<DoctorFinding["severity"], (style: Style) => string>> = {
  damage: (style) => style.bad("damage:"),
  omission: (style) => style.warning("not examined:"),
  notice: (style) => style.warning("notice:"),
};

function findingLines(finding: DoctorFinding, context: FindingContext, style: Style): string {
  const { problem, meaning, remedy } = findingText(finding, context);
  const steps = remedy.map((step) => `      ${printable(step)}`);
  const label = finding.kind === "diskFull" ? style.warning("disk full:") : LABELS[finding.severity](style);
  return [`  ${label} ${printable(problem)}`, `    ${printable(meaning)}`, "    What to do:", ...steps].join("\n");
}

function differenceText(names: readonly string[], style: Style): string {
  return [
    `${style.bad("damage:")} ${names.join(" and ")} have applied the same entries, but their states differ`,
    "  At least one of them returns wrong data.",
    "  What to do:",
    "    compare both with a third node, and replace the one that differs",
    "    keep its directory: whatever only that node has is lost to the cluster",
  ].join("\n");
}
