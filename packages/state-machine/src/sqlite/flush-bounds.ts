import type { FlushLimits } from "./flushing/flush-plan.ts";

/** The thresholds that start a flush. */
export interface FlushBounds
  extends Omit<FlushLimits, "flushAfterLogBytes">, Partial<Pick<FlushLimits, "flushAfterLogBytes">> {}
