/** The system key in which a cluster stores that a restore or a recovery has replaced it. */
import { tryDecode } from "@aspenjs/codec/internal";
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { ConsensusGateway } from "../../../core/replication/consensus-gateway.ts";
import { SystemValue } from "../../../core/replication/system-value.ts";

export interface ReplacedMark {
  /** `resumed` means that an operator has chosen this cluster all the same. */
  readonly kind: "replaced" | "resumed";
  /** Backups and recoveries copy the mark. It does not apply to the new cluster, which has another id. */
  readonly clusterId: string;
  /** The series that the cluster had when it was replaced. */
  readonly seriesId: string;
  /** The series of the clusters that have replaced it. */
  readonly successorIds: readonly string[];
}

export const SUCCESSORS_MAX = 16;
const MARK_BYTES_MAX = 4_096;
const TEXT_BYTES_MAX = 1_024;

export function replacedMarkOf(state: ConsensusGateway, onChange: () => void): SystemValue<ReplacedMark> {
  const key = `${SYSTEM_KEY_PREFIX}replaced`;
  return new SystemValue(state, { key, decode: (bytes) => tryDecode(decodeMark, bytes), encode: encodeMark, onChange });
}

function encodeMark({ kind, clusterId, seriesId, successorIds }: ReplacedMark): Uint8Array {
  return encodeRow([kind === "resumed", clusterId, seriesId, successorIds.join(" ")]);
}

/** It ignores further cells, so that a later release can add some. */
function decodeMark(bytes: Uint8Array): ReplacedMark {
  const row = decodeRow(bytes, MARK_BYTES_MAX);
  return {
    kind: row.boolean("isResumed") ? "resumed" : "replaced",
    clusterId: row.text("clusterId", TEXT_BYTES_MAX),
    seriesId: row.text("seriesId", TEXT_BYTES_MAX),
    successorIds: row.text("successorIds", TEXT_BYTES_MAX).split(" "),
  };
}
