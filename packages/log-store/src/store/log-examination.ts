import type { LogState, Membership } from "@aspenjs/ports";
import type { TermRun } from "@aspenjs/runtime";

/** What an examination finds out about a log that no store has open. */
export type LogExamination =
  | {
      readonly kind: "intact";
      /** The identity that the log was created with. */
      readonly storeId: string;
      readonly state: LogState;
      readonly termRuns: readonly TermRun[];
      readonly entryCount: number;
      /** The last membership in the log, committed or not; `undefined` if it has none. */
      readonly membership?: Membership | undefined;
    }
  | { readonly kind: "missing" }
  /** The files can be read, but their content is damaged. */
  | { readonly kind: "damaged"; readonly problem: string }
  /** The system refused to read a file, or the disk failed. */
  | { readonly kind: "unreadable"; readonly problem: string };

/** Which closed log to examine, and how to follow the examination. */
export interface ExamineLogOptions {
  /** The directory of the store. The caller ensures that no store has it open meanwhile. */
  readonly directory: string;
  /** Called after every few thousand entries. */
  readonly onProgress?: (entriesDone: number, entriesTotal: number) => void;
}

export const PROGRESS_ENTRIES = 4_096;
