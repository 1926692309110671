import { decodeRow, encodeRow } from "@aspenjs/codec";
import type { PeerId } from "@aspenjs/ports";
import { nodeLimits } from "@aspenjs/ports/internal";
import { limits } from "../limits.ts";

/** The status that two nodes exchange after both have proved that they know the secret. */
export interface Status {
  /** Whether the node belongs to a group. Once it does, it never changes to another group. */
  readonly hasGroup: boolean;
  /**
   * The sorted ids of the group's initial members or, without a group, of the node and all of its peers. The list is
   * empty while a node without a group has not reached all of its peers.
   */
  readonly peerIds: readonly PeerId[];
}

export const STATUS_BYTES_MAX = 4_096;

export function encodeStatus({ hasGroup, peerIds }: Status): Uint8Array {
  return encodeRow([hasGroup, peerIds]);
}

/** @throws DecodeError */
export function decodeStatus(bytes: Uint8Array): Status {
  const row = decodeRow(bytes, STATUS_BYTES_MAX);
  const hasGroup = row.boolean("hasGroup");
  const peerIds = row.list("peerIds", limits.peersMax + 1, (items) => items.text("peerId", nodeLimits.peerIdBytesMax));
  row.end();
  return { hasGroup, peerIds };
}
