import { keyBytesOf, type StateUsage, type Verdict } from "./space-budget.ts";
import type { Growth } from "./write-growth.ts";

const HEADROOM_BYTES_MIN = 262_144;
/** The smallest reserve has room for twice this above the floor. */
const HEADROOM_BYTES_MAX = 2 * 1_048_576;
/** The measured size lacks the writes under way, so it corrects the sum only this often. */
const SETTLING_MS = 1_000;

/**
 * (FS6) Bounds how far the keys of a full cluster grow while it is being emptied. It counts from the first refusal, and not
 * from the limit: a quota may have been lowered, and another program may have filled the disk.
 *
 * It adds up estimates, because the measured size also grows with the history. But only that size shows what was freed.
 */
export class Headroom {
  readonly #startBytes: number;
  /** Apart, so that jobs that keep failing leave room for workers and locks. */
  readonly #takenBytes = { upkeep: 0, data: 0 };
  #correctedMs: number;

  constructor(state: StateUsage | undefined, nowMs: number) {
    this.#correctedMs = nowMs;
    this.#startBytes = keyBytesOf(state);
  }

  take({ upkeepBytes, dataBytes, slackBytes }: Growth, state: StateUsage | undefined, nowMs: number): Verdict["kind"] {
    const bytesMax = Math.min(HEADROOM_BYTES_MAX, Math.max(HEADROOM_BYTES_MIN, this.#startBytes / 16));
    const measuredBytes = Math.max(0, keyBytesOf(state) - this.#startBytes);
    // Concurrent writes may each count on deleting the same key.
    const isMisjudged = measuredBytes > 2 * bytesMax + (state?.historyBytes ?? 0) + (state?.pendingBytes ?? 0);
    if (dataBytes > slackBytes || isMisjudged) return "refuse";
    const [kind, bytes] = [dataBytes === 0 ? "upkeep" : "data", upkeepBytes + dataBytes] as const;
    if (this.#takenBytes[kind] + bytes > bytesMax) {
      if (measuredBytes + bytes > bytesMax) return "refuse";
      if (nowMs < this.#correctedMs + SETTLING_MS) return "retry";
      [this.#takenBytes[kind], this.#correctedMs] = [measuredBytes, nowMs];
    }
    this.#takenBytes[kind] = Math.max(0, this.#takenBytes[kind] + bytes);
    return "fits";
  }
}
