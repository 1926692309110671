/**
 * Keeps the newest announcement (signed list of addresses) of every peer. It decides, without any I/O, which
 * announcements are valid, kept and forwarded.
 *
 * A higher sequence number wins (DF1), also over a restart (DF4). An announcement is refused if it has expired (DF2) or
 * expires too far ahead (DF3), and only a new and valid one is forwarded (DR3).
 *
 * Cheap checks come first: length, equality and rate limits before decoding, and freshness before the signature. One
 * rate limit covers all authors together (DR1). Only announcements that an author has really signed count against that
 * author's own limit, or a forger could use it up (DR2). The ids refer to SPEC.md.
 */
import { copyData, tryDecode } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { A_FUNCTION, anExactObject, anObject, aNumber, matching, optional } from "@aspenjs/runtime/internal";
import { checkBookClock, checkBytes, checkDesired, checkText, COMMON_NAMES } from "../arguments.ts";
import { limits } from "../limits.ts";
import { PeerTable } from "../peer-table.ts";
import { RateLimit } from "../rate-limit.ts";
import { claimedAuthor, decodeAnnouncement, isAuthentic, type Announcement } from "./announcement.ts";

export const REFUSAL_REASONS = [
  /** An honest peer checks announcements before it forwards them, so it never sends one of these three. */
  "oversized",
  "malformed",
  "forged",
  /** The announcement exceeds the rate limit for all authors together, or the one for its author. */
  "flooded",
  /** The book already has an announcement of this author with the same or a higher sequence number. */
  "outdated",
  "expired",
  /** The announcement expires further in the future than is allowed. Perhaps the author's clock is wrong. */
  "premature",
] as const;
/** Why a book has refused an announcement. */
export type RefusalReason = (typeof REFUSAL_REASONS)[number];

/** The result of checking a received announcement. */
export type Reception =
  /** The announcement is valid and new to this node, which should use and forward it. */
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
  /** The encoded announcement, exactly as its author sent it. */
  readonly bytes: Uint8Array;
  readonly announcement: Announcement;
}

interface Entry extends KeptAnnouncement {
  /** The rate limit for announcements of this author. */
  readonly rate: RateLimit;
}

const checkOptions = anExactObject(
  { clusterId: checkText, clock: checkBookClock, onChange: optional(A_FUNCTION) },
  COMMON_NAMES,
);
const checkSet = matching("a Set", (value) => Object.prototype.toString.call(value) === "[object Set]");
const checkExpiring = anObject({ expiresAtWallMs: aNumber() });

/** Keeps the newest valid announcement of every peer, and refuses forged, expired and too frequent ones. */
export class AnnouncementBook {
  #clusterId: string;
  readonly #clock: AnnouncementBookOptions["clock"];
  #entries = new PeerTable<Entry>();
  /** The rate limit for the announcements of all authors together. */
  readonly #rate: RateLimit;
  readonly #onChange: () => void;

  constructor(options: AnnouncementBookOptions) {
    checkOptions(options, "options");
    const { clusterId, clock, onChange = () => {} } = options;
    this.#clusterId = clusterId;
    this.#clock = clock;
    this.#rate = new RateLimit(clock, limits.receivedBurstMax, limits.receivedPeriodMs);
    this.#onChange = onChange;
  }

  /**
   * Switches a node that is not a member yet to another cluster id. It forgets all announcements, because they were
   * signed for the old id.
   */
  changeCluster(clusterId: string): void {
    checkText(clusterId, "clusterId");
    this.#clusterId = clusterId;
    this.#entries = new PeerTable<Entry>();
    this.#onChange();
  }

  setDesired(peerIds: ReadonlySet<PeerId>): void {
    checkSet(peerIds, "peerIds");
    checkDesired([...peerIds], "peerIds");
    this.#entries.setDesired(new Set(peerIds));
  }

  /** Checks an announcement from another node. If it returns `news`, it has kept a copy. */
  receive(bytes: Uint8Array): Reception {
    checkBytes(bytes, "bytes");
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
   * Adds an announcement that this book has saved before, even if it has expired: its sequence number still excludes
   * older ones, and its addresses are better than none.
   */
  restore(bytes: Uint8Array): boolean {
    checkBytes(bytes, "bytes");
    const announcement =
      bytes.byteLength > limits.announcementBytesMax ? undefined : tryDecode(decodeAnnouncement, bytes);
    if (announcement === undefined) return false;
    const known = this.#entries.get(announcement.peerId);
    if (known !== undefined && known.announcement.sequence >= announcement.sequence) return false;
    return this.#keep(bytes, announcement, known);
  }

  /** The newest announcement of a peer, even if it has expired. */
  get(peerId: PeerId): Announcement | undefined {
    checkText(peerId, "peerId");
    return copyData(this.#entries.get(peerId)?.announcement);
  }

  isCurrent(announcement: Announcement): boolean {
    checkExpiring(announcement, "announcement");
    return announcement.expiresAtWallMs + limits.clockSkewMsMax > this.#clock.wallMs();
  }

  /** Returns all announcements that have not expired. A peer that has just connected should receive them. */
  current(): readonly KeptAnnouncement[] {
    return this.all().filter(({ announcement }) => this.isCurrent(announcement));
  }

  /** All announcements, the oldest first. */
  all(): readonly KeptAnnouncement[] {
    return this.#entries.entries().map(([, { bytes, announcement }]) => copyData({ bytes, announcement }));
  }

  #refusalOf(announcement: Announcement, known: Announcement | undefined): RefusalReason | undefined {
    const { expiresAtWallMs, sequence } = announcement;
    if (known !== undefined && sequence <= known.sequence) return "outdated";
    if (!this.isCurrent(announcement)) return "expired";
    const latestMs = this.#clock.wallMs() + limits.announcementValidMsMax + limits.clockSkewMsMax;
    return expiresAtWallMs > latestMs ? "premature" : undefined;
  }

  /** Verifies the signature and stores the announcement. Returns false if it is not signed for this cluster. */
  #keep(bytes: Uint8Array, announcement: Announcement, known: Entry | undefined): boolean {
    if (!isAuthentic(announcement, this.#clusterId)) return false;
    const rate = known?.rate ?? new RateLimit(this.#clock, limits.authorBurstMax, limits.authorPeriodMs);
    rate.tryTake();
    this.#entries.set(announcement.peerId, {
      bytes: new Uint8Array(bytes),
      announcement: copyData(announcement),
      rate,
    });
    return true;
  }
}

function refused(reason: RefusalReason): Reception {
  return { kind: "refused", reason };
}
