import type { KeyRange, LogRecord } from "@aspenjs/kv";
import type { Membership } from "@aspenjs/ports";
import { unreachable } from "@aspenjs/runtime/internal";
import { valueFields } from "@aspenjs/operator/internal";
import type { JsonValue } from "../../output/report.ts";

type JsonObject = { readonly [name: string]: JsonValue | undefined };

/**
 * The fields of a command that only affect the answer to its client. They are not printed, as the log has no answers.
 */
const RESULT_OPTIONS = new Set(["returnPrevious", "limit", "reverse", "keysOnly"]);

/** Converts a log entry for JSON output. IDs become strings, and values become text or base64. */
export function logEntryJson(record: LogRecord): JsonValue {
  const { index, term, kind } = record;
  switch (record.kind) {
    case "blank":
      return { index, term, kind };
    case "membership":
      return { index, term, kind, membership: membershipJson(record.membership) };
    case "command": {
      const { logTimeMs, write, isPartial, action } = record;
      const session = write && { sessionId: String(write.sessionId), sequence: write.sequence };
      return { index, term, kind, logTimeMs, write: session, isPartial, action: objectJson(action) };
    }
    default:
      return unreachable(record);
  }
}

function membershipJson({ voters, outgoingVoters, learners, nodes }: Membership): JsonValue {
  return {
    voters: voters.map(String),
    outgoingVoters: outgoingVoters.map(String),
    learners: learners.map(String),
    nodes: nodes.map((node) => ({ ...node, nodeId: String(node.nodeId) })),
  };
}

/**
 * Converts a logged command, or an object within one, field by field, so that a new kind of command needs no code here.
 */
function objectJson(item: object): JsonObject {
  // The `limit` of a move is printed, because it decides how many keys the move changes.
  const isMove = "kind" in item && item.kind === "move";
  const shown = Object.entries(item).filter(([name]) => !RESULT_OPTIONS.has(name) || (isMove && name === "limit"));
  return Object.fromEntries(shown.flatMap(([name, field]) => Object.entries(memberJson(name, field))));
}

function memberJson(name: string, field: unknown): JsonObject {
  if (name === "value" && field instanceof Uint8Array) return valueFields(field);
  if (name === "range") return rangeJson(field as KeyRange);
  return { [name]: fieldJson(field, name === "leaseId" || name === "leaseIds") };
}

function fieldJson(field: unknown, isId: boolean): JsonValue {
  if (Array.isArray(field)) return field.map((item) => fieldJson(item, isId));
  if (field instanceof Uint8Array) return valueFields(field);
  if (typeof field === "object" && field !== null) return objectJson(field);
  return isId && typeof field === "number" ? String(field) : (field as JsonValue);
}

function rangeJson(range: KeyRange): JsonObject {
  return range.kind === "prefix" ? { prefix: range.prefix } : { start: range.start, end: range.end };
}
