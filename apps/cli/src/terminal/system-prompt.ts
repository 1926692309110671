import { createInterface } from "node:readline";
import type { Prompt, PromptLine } from "./host.ts";

const HISTORY_LINES_MAX = 1_000;

/** Reads from standard input and echoes to standard error, so that results can be redirected to a file. */
export function openSystemPrompt(): Prompt {
  const readline = createInterface({
    input: process.stdin,
    output: process.stderr,
    historySize: HISTORY_LINES_MAX,
    removeHistoryDuplicates: true,
  });
  const listeners = new Set<() => void>();
  let pending: ((line: PromptLine) => void) | undefined;
  let isEnded = false;
  /** Lines that arrived before `read` was called, as pasted text does. */
  const queued: PromptLine[] = [];
  const deliver = (line: PromptLine): void => {
    const settle = pending;
    pending = undefined;
    if (settle !== undefined) settle(line);
    else if (line.kind === "line") queued.push(line);
    else for (const listener of listeners) listener();
  };
  readline.on("line", (text) => deliver({ kind: "line", text }));
  readline.on("SIGINT", () => {
    queued.length = 0;
    // Clear the line that is being edited: to its end (Ctrl-E), then delete back to its start (Ctrl-U).
    readline.write(null, { ctrl: true, name: "e" });
    readline.write(null, { ctrl: true, name: "u" });
    process.stderr.write("^C\n");
    deliver({ kind: "interrupted" });
  });
  // Reading fails if the terminal is gone while the process ignores SIGHUP, as with `nohup`. That ends the prompt.
  process.stdin.on("error", () => readline.close());
  readline.on("close", () => {
    isEnded = true;
    deliver({ kind: "ended" });
  });
  return {
    read: (prefix) =>
      new Promise((resolve) => {
        const line = queued.shift();
        if (line !== undefined) return resolve(line);
        if (isEnded) return resolve({ kind: "ended" });
        pending = resolve;
        readline.setPrompt(prefix);
        readline.prompt();
      }),
    onInterrupt: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: () => readline.close(),
  };
}
