import type { SigningKey } from "@aspenjs/protocol";
import type { Clock } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import type { AnnouncementBook } from "./announcement-book.ts";
import { encodeAnnouncement, signAnnouncement } from "./announcement.ts";

export interface OwnAnnouncementContext {
  readonly book: AnnouncementBook;
  readonly key: SigningKey;
  readonly clusterId: string;
  readonly clock: Pick<Clock, "wallMs">;
}

/** Signs a new announcement of this node, with a higher sequence number than its last one in the book (DF5). */
export function announceSelf(addresses: readonly string[], context: OwnAnnouncementContext): Uint8Array {
  const { book, clock, clusterId, key } = context;
  const wallMs = Math.floor(clock.wallMs());
  const sequence = Math.max(wallMs, (book.get(key.peerId)?.sequence ?? 0) + 1);
  const expiresAtWallMs = wallMs + limits.announcementValidMs;
  const bytes = signAnnouncement({ sequence, expiresAtWallMs, addresses }, key, clusterId);
  book.record(bytes);
  return bytes;
}

/** Returns this node's last announcement if it has these addresses and is valid for long enough, or else a new one. */
export function ownAnnouncement(addresses: readonly string[], context: OwnAnnouncementContext): Uint8Array {
  const last = context.book.get(context.key.peerId);
  const isUnchanged = last?.addresses.join("\n") === addresses.join("\n");
  const validMs = (last?.expiresAtWallMs ?? 0) - context.clock.wallMs();
  if (last !== undefined && isUnchanged && validMs > limits.announcementValidMs / 2) return encodeAnnouncement(last);
  return announceSelf(addresses, context);
}
