import type { ChildProcess } from "node:child_process";
import { constants, setPriority } from "node:os";
import type { SqlProcessMessage, SqlTask, SqlTaskOutcome } from "./sql-task.ts";

export interface SqlProcessEvents {
  /** The process can take its first query. */
  readonly onStarted: () => void;
  readonly onOutcome: (outcome: SqlTaskOutcome) => void;
  /** The process has ended, and its files are closed. */
  readonly onEnded: (signal: NodeJS.Signals | null) => void;
}

/** Windows reports no signals: a process that has sent one to itself exits with 1, and one that has aborted with 134. */
function windowsSignalOf(exitCode: number | null): NodeJS.Signals | null {
  if (process.platform !== "win32") return null;
  if (exitCode === 1) return "SIGTERM";
  return exitCode === 134 ? "SIGABRT" : null;
}

/** A process that answers one query at a time. While it is idle, it does not keep this process alive. */
export class SqlProcessHandle {
  readonly #process: ChildProcess;
  #isEnded = false;

  constructor(process: ChildProcess, { onStarted, onOutcome, onEnded }: SqlProcessEvents) {
    this.#process = process;
    let hasStarted = false;
    this.#process.on("message", (message: SqlProcessMessage) => {
      if (message.kind !== "started") return onOutcome(message);
      // The priority is lowered only after the start, which could take seconds at a low priority on a busy machine.
      this.#lowerPriority();
      hasStarted = true;
      onStarted();
    });
    // A process that could not be spawned emits no `exit`, so it ends here. After any other error, `exit` follows.
    this.#process.on("error", () => {
      this.#process.kill("SIGKILL");
      if (this.#process.pid === undefined) this.#end(onEnded, null);
    });
    this.#process.on("exit", (code, signal) => {
      this.#end(onEnded, signal ?? (hasStarted ? windowsSignalOf(code) : null));
    });
    this.setIdle();
  }

  post(task: SqlTask): void {
    this.#process.ref();
    this.#process.channel?.ref?.();
    // A failure to send is ignored: if the channel is broken, the process is about to end, and `exit` fails the query.
    if (this.#process.connected) this.#process.send(task, () => {});
  }

  setIdle(): void {
    this.#process.unref();
    // In Bun the channel has no `unref`, and needs none, because it follows its process.
    this.#process.channel?.unref?.();
  }

  kill(): void {
    this.#process.ref();
    this.#process.kill("SIGKILL");
  }

  #end(onEnded: SqlProcessEvents["onEnded"], signal: NodeJS.Signals | null): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    onEnded(signal);
  }

  /** Lowers the priority of the query process, so that queries do not take the CPU from consensus. */
  #lowerPriority(): void {
    const { pid } = this.#process;
    if (pid === undefined) return;
    try {
      setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL);
    } catch {
      // The process has already ended, or the system does not allow this. Queries work with any priority.
    }
  }
}
