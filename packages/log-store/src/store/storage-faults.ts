import type { StorageFault } from "@aspenjs/ports";

const ADVICE = "keep the files, and do not repair them by hand";

interface CorruptFault extends StorageFault {
  /** What is wrong with the log, without the advice that `message` adds. */
  readonly problem: string;
}

/**
 * Returns the fault for a damaged log. It advises against a repair by hand, because a node without entries that it once
 * confirmed can help to elect a leader that lacks committed entries.
 */
export function corruptFault(problem: string, cause?: unknown): CorruptFault {
  return { code: "corrupt", message: `${problem}; ${ADVICE}`, cause, problem };
}

/** Describes a fault without the advice of `corruptFault`, for a report that gives advice of its own. */
export function problemOf(fault: StorageFault | CorruptFault): string {
  return "problem" in fault ? fault.problem : fault.message;
}

const KEEP_ADVICE = "this is no sign of damage: keep the directory, and start the node again";

/**
 * Returns the fault for a missing resource or an interruption. Its message says that the data is not known to be
 * damaged.
 */
export function interruptedFault(problem: string, cause?: unknown): StorageFault {
  return { code: "io_failed", message: `${problem}; ${KEEP_ADVICE}`, cause };
}

export const CLOSED: StorageFault = { code: "closed", message: "the log store is closed" };
