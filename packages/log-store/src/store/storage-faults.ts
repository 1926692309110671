import type { StorageFault } from "@aspenjs/api";

const ADVICE = "keep the files, and do not repair them by hand";

interface CorruptFault extends StorageFault {
  /** What is wrong with the log, without the advice that `message` adds. */
  readonly problem: string;
}

/** A node without entries that it once confirmed can help to elect a leader that lacks committed entries. */
export function corruptFault(problem: string, cause?: unknown): CorruptFault {
  return { code: "corrupt", message: `${problem}; ${ADVICE}`, cause, problem };
}

/** The fault without the advice: for a report that gives its own. */
export function problemOf(fault: StorageFault | CorruptFault): string {
  return "problem" in fault ? fault.problem : fault.message;
}

const KEEP_ADVICE = "this is no sign of damage: keep the directory, and start the node again";

/** For a missing resource or an interruption, which say nothing about the data. */
export function interruptedFault(problem: string, cause?: unknown): StorageFault {
  return { code: "io_failed", message: `${problem}; ${KEEP_ADVICE}`, cause };
}

export const CLOSED: StorageFault = { code: "closed", message: "the log store is closed" };
