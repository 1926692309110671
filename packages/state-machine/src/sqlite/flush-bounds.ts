import type { RETIRED_LIMITS } from "../compat/retired-limits.ts";
import type { FlushLimits } from "./flushing/flush-plan.ts";

type RetiredBound = Exclude<keyof typeof RETIRED_LIMITS, "mergeCacheShare" | "sqlLingerMs">;

/**
 * The thresholds that start a flush. Those whose names begin with `merge` or `saved` are accepted and have no effect.
 */
export interface FlushBounds
  extends
    Omit<FlushLimits, "flushAfterLogBytes">,
    Partial<Pick<FlushLimits, "flushAfterLogBytes">>,
    Readonly<Record<RetiredBound, number>> {}
