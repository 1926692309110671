import type { KeyRange, LogAction, LogRecord } from "@aspenjs/kv";
import { describeCommand, isWrite } from "@aspenjs/kv/internal";
import { unreachable } from "@aspenjs/runtime/internal";
import { printable } from "../text/printable.ts";
import { formatDuration } from "../text/quantity.ts";
import { printableValue } from "../text/value-text.ts";

/** An entry on one line: index, term, and what it does. */
export function logEntryText(record: LogRecord, widthMax: number | undefined): string {
  const head = `${record.index}  ${record.term}  `;
  switch (record.kind) {
    case "blank":
      return `${head}no-op of a new leader`;
    case "membership": {
      const { voters, outgoingVoters, learners } = record.membership;
      const lists = [
        `voters ${voters.join(" ")}`,
        ...(outgoingVoters.length > 0 ? [`outgoing ${outgoingVoters.join(" ")}`] : []),
        ...(learners.length > 0 ? [`learners ${learners.join(" ")}`] : []),
      ];
      return `${head}membership: ${lists.join(", ")}`;
    }
    case "command":
      return `${head}${actionText(record.action, widthMax)}${record.isPartial ? "  (filtered)" : ""}`;
    default:
      return unreachable(record);
  }
}

function actionText(action: LogAction, widthMax: number | undefined): string {
  if (isWrite(action)) {
    const value = (bytes: Uint8Array) => printableValue(bytes, widthMax);
    return describeCommand(action, { key: printable, value, range: rangeText, duration: formatDuration });
  }
  switch (action.kind) {
    case "renewLeases":
      return `renew leases ${action.leaseIds.join(" ")}`;
    case "expireLeases":
      return `expire leases ${action.leaseIds.join(" ")}`;
    case "expireKeys":
      return `expire ${action.keys.length} keys`;
    case "extendLeases":
      return "extend all leases";
    case "raiseWriteLevel":
      return `raise the write level to ${action.level}`;
    case "openSession":
      return "open a session";
    case "closeSession":
      return "close a session";
    default:
      return unreachable(action);
  }
}

function rangeText(range: KeyRange): string {
  if (range.kind === "prefix") return `keys with prefix "${printable(range.prefix)}"`;
  if (range.end.startsWith("\u{10FFFF}")) return `keys from "${printable(range.start)}"`;
  return `keys from "${printable(range.start)}" to "${printable(range.end)}"`;
}
