import type { LogEntry, LogIndex, LogReadOutcome, LogStore } from "@aspenjs/ports";

/** The log of a node, which holds these entries in its memory. Reads return few at a time. */
export function scriptLog(entries: readonly LogEntry[]): Pick<LogStore, "read"> {
  return {
    read: (from: LogIndex, to: LogIndex): LogReadOutcome => {
      return { kind: "entries", entries: entries.slice(from - 1, Math.min(to - 1, from + 6)) };
    },
  };
}
