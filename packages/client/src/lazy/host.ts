import type { AspenError, Clock } from "@aspenjs/runtime";

/** The process or the page in which a lazy client runs. */
export interface Host {
  /** A clock whose timers do not keep the process alive. */
  readonly backgroundClock: Clock;
  /** Calls back each time that the process is about to exit because it has nothing left to do. */
  attach(onOutOfWork: () => void): HostAttachment;
  /** Shows an error that no caller waits for. */
  warn(error: AspenError): void;
}

export interface HostAttachment {
  keepAlive(isKept: boolean): void;
  detach(): void;
}
