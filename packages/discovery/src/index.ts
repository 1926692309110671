/**
 * Finds the addresses of peers: sources of hints, announcements that peers sign, and a book of known addresses. It does
 * not decide which peers are members of a cluster. This entry does no I/O of its own; `./mdns`, `./dns`, `./libp2p` and
 * `./fs` do.
 * @packageDocumentation
 */
export { AnnouncementBook } from "./announcements/announcement-book.ts";
export { decodeAnnouncement, signAnnouncement } from "./announcements/announcement.ts";
export { ANNOUNCEMENT_PROTOCOL, GossipDiscovery } from "./announcements/gossip-discovery.ts";
export { limits } from "./limits.ts";
export { PeerBook } from "./peer-book/peer-book.ts";
export { SigningKey } from "@aspenjs/protocol";
export { StaticDiscovery } from "./static-discovery.ts";

export type { ContentProviders } from "./content-providers.ts";
export type { Announcement, AnnouncementStatement } from "./announcements/announcement.ts";
export type {
  AnnouncementBookOptions,
  KeptAnnouncement,
  Reception,
  RefusalReason,
} from "./announcements/announcement-book.ts";
export type { GossipDiscoveryOptions } from "./announcements/gossip-discovery.ts";
export type { PeerBookContents, PeerBookOptions } from "./peer-book/peer-book.ts";
