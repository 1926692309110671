/**
 * Announcements as records of the DHT. The key `/aspen/PEER` holds an announcement that this peer has signed for
 * this cluster. The reader checks whether it is the newest one and still valid (SPEC.md, DT2).
 */
import { DecodeError } from "@aspenjs/codec";
import type { PeerId } from "@aspenjs/ports";
import { decodeAnnouncement, isAuthentic } from "../announcements/announcement.ts";

/** The first part of a record's key. The DHT chooses the validator by it. */
export const RECORD_NAMESPACE = "aspen";

export function recordKeyOf(peerId: PeerId): Uint8Array {
  return new TextEncoder().encode(`/${RECORD_NAMESPACE}/${peerId}`);
}

/** @throws DecodeError for a record that its peer has not signed for this cluster */
export function assertRecord(key: Uint8Array, value: Uint8Array, clusterId: string): void {
  const announcement = decodeAnnouncement(value);
  if (Buffer.compare(key, recordKeyOf(announcement.peerId)) !== 0) {
    throw new DecodeError("the key of an announcement names its author");
  }
  if (!isAuthentic(announcement, clusterId)) throw new DecodeError("an announcement is signed for this cluster");
}

/** Returns the index of the record with the highest sequence number, among valid records of one peer. */
export function newestRecord(values: readonly Uint8Array[]): number {
  const sequences = values.map((value) => decodeAnnouncement(value).sequence);
  return sequences.indexOf(Math.max(...sequences));
}
