import type { NodeProcess } from "./node-process.ts";

export interface LogLine {
  readonly level: number;
  readonly msg: string;
  readonly peerId?: string;
  readonly code?: string;
  readonly reason?: string;
  readonly what?: string;
  readonly protocol?: string;
}

/** Parses the log lines that `NodeProcess` has kept of a node, the oldest first. */
export function logLines(node: NodeProcess): LogLine[] {
  return node.logLines.flatMap((text) => {
    // Other lines are skipped, because V8 prints plain text when it crashes.
    if (!text.startsWith("{")) return [];
    const line = JSON.parse(text) as LogLine;
    return [line];
  });
}

/** Lines of the node about one peer, each reduced to its message, reason and code. */
export function linesAbout(node: NodeProcess, peerId: string): string[] {
  return logLines(node)
    .filter((line) => line.peerId === peerId)
    .map(({ msg, what, code, protocol, reason }) =>
      [msg, what, code, protocol, reason].filter((part) => part !== undefined).join(" | "),
    );
}
