import type { ResourceLimits } from "node:worker_threads";
import type { NodeConfig } from "@aspenjs/cluster";

const MIB = 1_048_576;

/** The default of `memoryBytesMax` in `open`. */
export const EMBEDDED_MEMORY_BYTES = 160 * MIB;

/**
 * Returns the heap limits for the node's thread. By default V8 gives the garbage of a busy thread 128 MiB, and lets the
 * old generation grow to four times its live objects. With a limit below 2 GiB it collects much earlier. Reaching the
 * limit ends the thread, so it is far above `memoryBytesMax`.
 */
export function heapLimitsOf({ memoryBytesMax }: Partial<NodeConfig>): ResourceLimits {
  // An invalid setting gets the default here, and the thread rejects it later.
  const mebibytes = (Number.isSafeInteger(memoryBytesMax) ? Number(memoryBytesMax) : EMBEDDED_MEMORY_BYTES) / MIB;
  return {
    maxYoungGenerationSizeMb: mebibytes < 512 ? 12 : 48,
    maxOldGenerationSizeMb: Math.max(1_024, 2 * mebibytes),
  };
}
