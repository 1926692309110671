/**
 * The newest announcement of every peer. It decides, without any I/O, which announcements are valid, kept and
 * forwarded.
 *
 * Cheap checks come first: length, equality and rates before decoding, freshness before the signature. Only
 * announcements that an author has really signed count against its rate, or a forger could use the rate up (SPEC.md,
 * DF1 to DF4, DR1 to DR3).
 */
import type { Clock, PeerId } from "@aspenjs/api";
import { tryDecode } from "@aspenjs/codec/internal";
import { limits } from "../limits.ts";
import { PeerTable } from "../peer-table.ts";
import { RateLimit } from "../rate-limit.ts";
import { claimedAuthor, decodeAnnouncement, isAuthentic, type Announcement } from "./announcement.ts";

export const REFUSAL_REASONS = [
  /** An honest peer checks announcements before it forwards them, so it never sends one of these three. */
  "oversized",
  "malformed",
  "forged",
  /** Beyond the rate of all authors together, or of this one. */
  "flooded",
  /** The author has already sent a newer one. */
  "outdated",
  "expired",
  /** It expires later than any announcement may. Perhaps the author's clock is wrong. */
  "premature",
] as const;
/** Why a book has refused an announcement. */
export type RefusalReason = (typeof REFUSAL_REASONS)[number];

/** What a book has made of a received announcement. */
export type Reception =
  /** New to this node, which should use and forward it. */
  | { readonly kind: "news"; readonly announcement: Announcement }
  | { readonly kind: "known" }
  | { readonly kind: "refused"; readonly reason: RefusalReason };

/** The cluster whose announcements a book accepts, and the clock by which they expire. */
export interface AnnouncementBookOptions {
  readonly clusterId: string;
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  /** Called when there is something new to save. */
  readonly onChange?: () => void;
}

/** An announcement together with its signed bytes, which can be forwarded as they are. */
export interface KeptAnnouncement {
  /** As it was signed. */
  readonly bytes: Uint8Array;
  readonly announcement: Announcement;
}

interface Entry extends KeptAnnouncement {
  /** Limits the announcements of this author. */
  readonly rate: RateLimit;
}

/** Keeps the newest valid announcement of every peer, and refuses forged, expired and too frequent ones. */
export class AnnouncementBook {
  #clusterId: string;
  readonly #clock: AnnouncementBookOptions["clock"];
  #entries = new PeerTable<Entry>();
  /** Limits the announcements of all authors together. */
  readonly #rate: RateLimit;
  readonly #onChange: () => void;

  constructor({ clusterId, clock, onChange = () => {} }: AnnouncementBookOptions) {
    this.#clusterId = clusterId;
    this.#clock = clock;
    this.#rate = new RateLimit(clock, limits.receivedBurstMax, limits.receivedPeriodMs);
    this.#onChange = onChange;
  }

  /** For a node that belongs to no cluster yet. Forgets all announcements, which were signed for the other id. */
  changeCluster(clusterId: string): void {
    this.#clusterId = clusterId;
    this.#entries = new PeerTable<Entry>();
    this.#onChange();
  }

  setDesired(peerIds: ReadonlySet<PeerId>): void {
    this.#entries.setDesired(peerIds);
  }

  /** Checks an announcement from another node. Keeps the bytes themselves if it returns `news`. */
  receive(bytes: Uint8Array): Reception {
    if (bytes.byteLength > limits.announcementBytesMax) return refused("oversized");
    const author = claimedAuthor(bytes);
    if (author === undefined) return refused("malformed");
    const known = this.#entries.get(author);
    if (known !== undefined && Buffer.compare(known.bytes, bytes) === 0) return { kind: "known" };
    if (known?.rate.isExhausted === true || !this.#rate.tryTake()) return refused("flooded");
    const announcement = tryDecode(decodeAnnouncement, bytes);
    if (announcement === undefined) return refused("malformed");
    const reason = this.#refusalOf(announcement, known?.announcement);
    if (reason !== undefined) return refused(reason);
    if (!this.#keep(bytes, announcement, known)) return refused("forged");
    this.#onChange();
    return { kind: "news", announcement };
  }

  /** Adds an announcement that this node has signed. */
  record(bytes: Uint8Array): void {
    if (this.restore(bytes)) this.#onChange();
  }

  /**
   * Adds an announcement that this book has saved before. It may have expired: its sequence still excludes older ones,
   * and its addresses are better than none.
   */
  restore(bytes: Uint8Array): boolean {
    const announcement =
      bytes.byteLength > limits.announcementBytesMax ? undefined : tryDecode(decodeAnnouncement, bytes);
    if (announcement === undefined) return false;
    const known = this.#entries.get(announcement.peerId);
    if (known !== undefined && known.announcement.sequence >= announcement.sequence) return false;
    return this.#keep(bytes, announcement, known);
  }

  /** The newest announcement of a peer, even if it has expired. */
  get(peerId: PeerId): Announcement | undefined {
    return this.#entries.get(peerId)?.announcement;
  }

  isCurrent(announcement: Announcement): boolean {
    return announcement.expiresAtWallMs + limits.clockSkewMsMax > this.#clock.wallMs();
  }

  /** All announcements that have not expired. A peer that has just connected should receive them. */
  current(): readonly KeptAnnouncement[] {
    return this.all().filter(({ announcement }) => this.isCurrent(announcement));
  }

  /** All announcements, the oldest first. */
  all(): readonly KeptAnnouncement[] {
    return this.#entries.entries().map(([, entry]) => entry);
  }

  #refusalOf(announcement: Announcement, known: Announcement | undefined): RefusalReason | undefined {
    const { expiresAtWallMs, sequence } = announcement;
    if (known !== undefined && sequence <= known.sequence) return "outdated";
    if (!this.isCurrent(announcement)) return "expired";
    const latestMs = this.#clock.wallMs() + limits.announcementValidMsMax + limits.clockSkewMsMax;
    return expiresAtWallMs > latestMs ? "premature" : undefined;
  }

  /** `false` if the author has not signed it for this cluster. */
  #keep(bytes: Uint8Array, announcement: Announcement, known: Entry | undefined): boolean {
    if (!isAuthentic(announcement, this.#clusterId)) return false;
    const rate = known?.rate ?? new RateLimit(this.#clock, limits.authorBurstMax, limits.authorPeriodMs);
    rate.tryTake();
    this.#entries.set(announcement.peerId, { bytes, announcement, rate });
    return true;
  }
}

function refused(reason: RefusalReason): Reception {
  return { kind: "refused", reason };
}
