/**
 * What the programs for operators share: text that is safe on a terminal, quantities, and descriptions of what nodes
 * report. Nothing here does I/O.
 * @packageDocumentation
 */
export { parseDuration } from "./arguments/duration.ts";
export { parseEndpoint } from "./arguments/endpoint-address.ts";
export { parseMember, parseNodeId, parseNodeIds, validNodeRecord } from "./arguments/node-argument.ts";
export {
  clusterFindings,
  HEALTH_BOUNDS_DEFAULT,
  isHealthy,
  memberFindings,
  nodeFindings,
  unreachableFinding,
} from "./health/health-finding.ts";
export { healthText, IF_MAJORITY_LOST } from "./health/health-text.ts";
export { logEntryText } from "./log/log-entry-text.ts";
export { memberStatuses, membersOf } from "./members/member-status.ts";
export { unreachableAfter } from "./members/probe.ts";
export { unreachableCause, unreachableCauseText } from "./members/unreachable-cause.ts";
export { replaceNode } from "./membership/replace-node.ts";
export { assertReplaceable, replacementStep } from "./membership/replacement.ts";
export { printable, printableAscii, printableLines, printableTable, safeJson } from "./text/printable.ts";
export { formatBytes, formatCount, formatDuration, ratePerSecond } from "./text/quantity.ts";
export { shellWord } from "./text/shell-word.ts";
export { cutToWidth, padToWidth, terminalCell, textWidth } from "./text/text-width.ts";
export {
  decodeBase64,
  decodeText,
  encodeText,
  entryValueFields,
  printableEntryValue,
  printableValue,
  valueFields,
} from "./text/value-text.ts";
export { UsageError } from "./usage-error.ts";

export type { HealthBounds, HealthFinding } from "./health/health-finding.ts";
export type { HealthText } from "./health/health-text.ts";
export type { Member, MemberStatus, ProbedMember } from "./members/member-status.ts";
export type { Answered, Probe, StuckDocument, Unreachable } from "./members/probe.ts";
export type { ContactReport, UnreachableCause } from "./members/unreachable-cause.ts";
export type { ReplaceNodeOptions, WaitingHost } from "./membership/replace-node.ts";
export type { Replacement, ReplacementStep } from "./membership/replacement.ts";
export type { ValueFields } from "./text/value-text.ts";
export type { Checked, CheckedEntry, CheckedStore } from "./values/checked-store.ts";
