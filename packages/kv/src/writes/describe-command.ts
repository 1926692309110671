/** Describes commands in words, for a listing of the log. It is a separate file to keep it out of browser bundles. */
import { unreachable } from "@aspenjs/runtime/internal";
import type { KeyRange } from "../entries/key-range.ts";
import type { Compare, RangeCompare, TransactionOperation } from "./transaction.ts";
import type { WriteCommand } from "./write-command.ts";

/** How a description shows the fields of a command. */
export interface FieldText {
  key(key: string): string;
  value(value: Uint8Array): string;
  range(range: KeyRange): string;
  duration(durationMs: number): string;
}

/** What a command or a step of a transaction does, on one line. */
export function describeCommand(item: WriteCommand | TransactionOperation, text: FieldText): string {
  const listed = (steps: readonly TransactionOperation[]): string =>
    steps.map((step) => describeCommand(step, text)).join("; ");
  switch (item.kind) {
    case "set":
      return `set ${text.key(item.key)} = ${text.value(item.value)}`;
    case "setMulti":
      return listed(item.pairs.map((pair) => ({ kind: "set", ...pair })));
    case "delete":
      return `delete ${text.key(item.key)}`;
    case "deleteMulti":
      return listed(item.keys.map((key) => ({ kind: "delete", key })));
    case "deleteRange":
      return `delete ${text.range(item.range)}`;
    case "compareAndSwap":
      return `compare and swap ${text.key(item.key)} = ${text.value(item.value)}`;
    case "compareAndDelete":
      return `compare and delete ${text.key(item.key)}`;
    case "transaction": {
      const condition = item.compares.map((compare) => describeCompare(compare, text)).join(", ");
      return `if ${condition || "true"}: ${listed(item.success) || "nothing"}; else: ${listed(item.failure) || "nothing"}`;
    }
    case "leaseGrant":
      return `grant a lease of ${text.duration(item.ttlMs)}`;
    case "leaseRevoke":
      return `revoke lease ${item.leaseId}`;
    case "get":
      return `get ${text.key(item.key)}`;
    case "scan":
      return `scan ${text.range(item.range)}`;
    case "append":
      return `append ${text.value(item.value)} to ${text.key(item.prefix)}`;
    case "move":
      if (item.to === undefined) return `take ${item.limit} of ${text.key(item.from)}`;
      return `move ${item.limit} of ${text.key(item.from)} to ${text.key(item.to)}`;
    case "add":
      return `add ${item.amount} to ${text.key(item.key)}`;
    case "touch":
      return `touch ${text.key(item.key)} if it lives for ${text.duration(item.ttlMs)}`;
    default:
      return unreachable(item);
  }
}

function describeCompare(compare: Compare | RangeCompare, text: FieldText): string {
  const subject = "range" in compare ? text.range(compare.range) : text.key(compare.key);
  const operand = compare.target === "value" ? text.value(compare.value) : compare.number;
  return `${compare.target} of ${subject} ${compare.operator} ${operand}`;
}
