// For the other packages of Aspen. Any release may change or remove these names.
export { parseDate } from "./arguments/date-argument.ts";
export { parseDuration } from "./arguments/duration.ts";
export { asArgument, parseEndpoint } from "./arguments/endpoint-address.ts";
export { parseMember, parseNodeId, parseNodeIds } from "./arguments/node-argument.ts";
export { warnOfReplacedFlags } from "./arguments/repeated-flags.ts";
export {
  clusterFindings,
  HEALTH_BOUNDS_DEFAULT,
  isHealthy,
  memberFindings,
  nodeFindings,
  unreachableFinding,
  verdictOf,
  type HealthBounds,
  type HealthFinding,
} from "./health/health-finding.ts";
export { backupAgeText, changesText, clusterBackupStatus } from "./health/backup-health.ts";
export { healthText, IF_MAJORITY_LOST, namedHealthText } from "./health/health-text.ts";
export { ticketFindings } from "./health/ticket-health.ts";
export { logEntryText } from "./log/log-entry-text.ts";
export {
  membersOf,
  memberStatuses,
  type Member,
  type MemberStatus,
  type ProbedMember,
} from "./members/member-status.ts";
export { nodeLabel, placeOf } from "./members/node-label.ts";
export {
  absenceOf,
  causeOfFailure,
  unreachableAfter,
  type Answered,
  type Probe,
  type StuckDocument,
  type Unreachable,
} from "./members/probe.ts";
export { namedCauseText, showsRunning, unreachableCause, unreachableCauseText } from "./members/unreachable-cause.ts";
export { replaceNode } from "./membership/replace-node.ts";
export { assertReplaceable, replacementStep, type Replacement } from "./membership/replacement.ts";
export { fittedHelp } from "./text/help-text.ts";
export {
  holdUpText,
  jobFacts,
  jobTimeText,
  lastRunText,
  nextSleep,
  processText,
  sleepText,
  waitText,
} from "./text/job-text.ts";
export { parseJson } from "./text/json-text.ts";
export { printable, printableAscii, printableLines, printableTable, safeJson } from "./text/printable.ts";
export { formatBytes, formatCount, formatDuration, ratePerSecond } from "./text/quantity.ts";
export { shellWord } from "./text/shell-word.ts";
export { sqlCellJson, sqlRecords } from "./text/sql-json.ts";
export { cutToWidth, padToWidth, terminalCell, textWidth, wrapWords } from "./text/text-width.ts";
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
export type { Checked, CheckedEntry, CheckedStore } from "./values/checked-store.ts";
export { attemptAddresses } from "./members/attempt-addresses.ts";
export { linksText } from "./members/member-links.ts";
