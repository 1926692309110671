import type { FlushLimits } from "./flushing/flush-plan.ts";

type RetiredBound =
  | "savedBytesMax"
  | "savedAtOnceKeysMax"
  | "savedAgainBytesMax"
  | "mergeAfterKeyChanges"
  | "mergeKeyChangesAfterBytes"
  | "mergeAfterBytes"
  | "mergeUpdatesMax"
  | "mergeBelowShare"
  | "mergeAtCloseMsMax"
  | "mergeAtCloseKeysMax"
  | "savedAtCloseBytesMax";

/**
 * The thresholds that start a flush. Those whose names begin with `merge` or `saved` are accepted and have no effect.
 */
export interface FlushBounds
  extends
    Omit<FlushLimits, "flushAfterLogBytes">,
    Partial<Pick<FlushLimits, "flushAfterLogBytes">>,
    Readonly<Record<RetiredBound, number>> {}
