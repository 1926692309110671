import { DecodeError, decodeRow, encodeRow } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { NodeId, Term } from "@aspenjs/ports";

/** How the wall clocks of the members relate to log time. SPEC.md, section 6. */
export interface ClockRecord {
  /** The term of the leader that wrote this record. */
  readonly term: Term;
  /** The log time since which the cluster has had a leader again, so that lease holders could renew their leases. */
  readonly resumedMs: number;
  /** Each member's wall clock minus log time. */
  readonly offsetsMs: ReadonlyMap<NodeId, number>;
  /**
   * The highest offset from log time that a correct wall clock can have. A stored record may lack it; see SPEC.md,
   * section 6.
   */
  readonly trustedOffsetMs: number | undefined;
}

export const CLOCK_RECORD_KEY = `${SYSTEM_KEY_PREFIX}clocks`;

const VERSION = 1;

export function encodeClockRecord({ term, resumedMs, offsetsMs, trustedOffsetMs }: ClockRecord): Uint8Array {
  return encodeRow([VERSION, term, resumedMs, [...offsetsMs], trustedOffsetMs ?? null]);
}

/** @throws DecodeError on anything that `encodeClockRecord` does not write */
export function decodeClockRecord(bytes: Uint8Array): ClockRecord {
  const row = decodeRow(bytes, limits.valueBytesMax);
  row.integer("version", VERSION, VERSION);
  const term = row.integer("term");
  const resumedMs = row.integer("resumedMs");
  const offsets = row.list("offsets", limits.peersMax, (items) => {
    const pair = items.row("offset");
    const offset = [pair.integer("nodeId", 1), pair.integer("offsetMs", Number.MIN_SAFE_INTEGER)] as const;
    pair.end();
    return offset;
  });
  const trustedOffsetMs = row.optional((cells) => cells.integer("trustedOffsetMs", Number.MIN_SAFE_INTEGER));
  row.end();
  const offsetsMs = new Map(offsets);
  if (offsetsMs.size < offsets.length) throw new DecodeError("a member has two offsets");
  return { term, resumedMs, offsetsMs, trustedOffsetMs };
}
