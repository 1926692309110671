import { keyBytesOf, type StateUsage, type Verdict } from "./space-budget.ts";
import type { Growth } from "./write-growth.ts";

const HEADROOM_BYTES_MIN = 262_144;
/**
 * The upper limit of the headroom. Even the smallest reserve of disk space has room for twice this, above the part that
 * is never used.
 */
const HEADROOM_BYTES_MAX = 2 * 1_048_576;
/**
 * The estimated growth is corrected by the measured size at most this often, because the measured size lacks the writes
 * that are still running.
 */
const SETTLING_MS = 1_000;

/**
 * Limits how far the keys of a full cluster may grow while it is being emptied, because workers need some writes to
 * drain a queue (FS6). Growth counts from the first refusal, and not from the limit: a quota may have been lowered, or
 * another program may have filled the disk.
 *
 * It adds up estimates of each write, because the measured size also grows with the history. The measured size still
 * corrects the sum, because only it shows what was freed.
 */
export class Headroom {
  readonly #startBytes: number;
  /**
   * The headroom used by workers and locks (`upkeep`) and by other data is counted separately, so that jobs that keep
   * failing cannot use up the former.
   */
  readonly #takenBytes = { upkeep: 0, data: 0 };
  #correctedMs: number;

  constructor(state: StateUsage | undefined, nowMs: number) {
    this.#correctedMs = nowMs;
    this.#startBytes = keyBytesOf(state);
  }

  take({ upkeepBytes, dataBytes, slackBytes }: Growth, state: StateUsage | undefined, nowMs: number): Verdict["kind"] {
    const bytesMax = Math.min(HEADROOM_BYTES_MAX, Math.max(HEADROOM_BYTES_MIN, this.#startBytes / 16));
    const measuredBytes = Math.max(0, keyBytesOf(state) - this.#startBytes);
    // The estimates can be too low, because concurrent writes may each count on deleting the same key. Reject if the
    // measured growth is far beyond the limit.
    const isMisjudged = measuredBytes > 2 * bytesMax + (state?.historyBytes ?? 0) + (state?.pendingBytes ?? 0);
    if (dataBytes > slackBytes || isMisjudged) return "reject";
    const kind = dataBytes === 0 ? "upkeep" : "data";
    const bytes = upkeepBytes + dataBytes;
    if (this.#takenBytes[kind] + bytes > bytesMax) {
      if (measuredBytes + bytes > bytesMax) return "reject";
      if (nowMs < this.#correctedMs + SETTLING_MS) return "retry";
      this.#takenBytes[kind] = measuredBytes;
      this.#correctedMs = nowMs;
    }
    this.#takenBytes[kind] = Math.max(0, this.#takenBytes[kind] + bytes);
    return "fits";
  }
}
