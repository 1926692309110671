/**
 * Keeps the known addresses of peers, from all discovery sources together. It does not decide which peers are members
 * of the cluster. Its size is bounded (DB1 of SPEC.md), desired peers are never evicted (DB2), the sources take turns
 * in the order of dialling (DB3), and its contents can be saved to a file (DB4).
 */
import type { FoundPeer, PeerAddress, PeerId } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { anArray, anObject, matching } from "@aspenjs/runtime/internal";
import { checkBytes, checkFound, checkText, checkTexts } from "../arguments.ts";
import { AnnouncementBook } from "../announcements/announcement-book.ts";
import { limits } from "../limits.ts";
import { isAddress, isPeerId, parsePeerAddress } from "../peer-address.ts";
import { PeerTable } from "../peer-table.ts";

/** The cluster whose peers a book keeps, and the clock by which their addresses age. */
export interface PeerBookOptions {
  readonly clusterId: string;
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  /** Called when there is something new to save. */
  readonly onChange?: () => void;
}

/** The part of a book that is saved to disk. */
export interface PeerBookContents {
  /** The announcements of peers, encoded and signed as they were received. */
  readonly announcements: readonly Uint8Array[];
  /** For each peer, the addresses at which a connection to it has succeeded, the newest first. */
  readonly proven: readonly PeerAddress[];
}

interface KnownAddresses {
  /** The addresses that each discovery source last reported for the peer, by the name of the source. */
  readonly hints: ReadonlyMap<string, Pick<FoundPeer, "addresses" | "expiresAtMs">>;
  /** The addresses at which a connection to the peer has succeeded, the newest first. */
  readonly proven: readonly string[];
}

const SOURCES_MAX = 8;
const NO_ADDRESSES: KnownAddresses = { hints: new Map(), proven: [] };

/** Accepts only what a saved book can hold, because one wrong address would make the whole file unreadable. */
const checkContents = anObject({
  announcements: anArray(checkBytes),
  proven: anArray(
    anObject({
      peerId: matching("a peer id", (value) => typeof value === "string" && isPeerId(value)),
      addresses: anArray(
        matching("a multiaddr", (value) => typeof value === "string" && isAddress(value)),
        { itemsMax: limits.provenAddressesMax },
      ),
    }),
  ),
});

/** Merges the addresses from all sources, and orders them for dialling. It does not decide who is a member. */
export class PeerBook {
  readonly announcements: AnnouncementBook;
  readonly #clock: PeerBookOptions["clock"];
  readonly #onChange: () => void;
  readonly #peers = new PeerTable<KnownAddresses>();

  constructor(options: PeerBookOptions) {
    this.announcements = new AnnouncementBook(options);
    this.#clock = options.clock;
    this.#onChange = options.onChange ?? (() => {});
  }

  /** Sets the peers that the book never removes, usually the members. At most `desiredPeersMax`. */
  setDesired(peerIds: readonly PeerId[]): void {
    checkTexts(peerIds, "peerIds");
    const desired = new Set(peerIds);
    this.announcements.setDesired(desired);
    this.#peers.setDesired(desired);
  }

  /** Records the addresses that a discovery source has found for a peer, in place of its earlier ones. */
  note(found: FoundPeer): void {
    checkFound(found, "found");
    if (!isPeerId(found.peerId)) return;
    const known = this.#peers.get(found.peerId) ?? NO_ADDRESSES;
    if (!known.hints.has(found.source) && known.hints.size === SOURCES_MAX) return;
    const addresses = found.addresses.slice(0, limits.addressesMax).filter((address) => isAddress(address));
    const hints = new Map(known.hints).set(found.source, { addresses, expiresAtMs: found.expiresAtMs });
    this.#peers.set(found.peerId, { ...known, hints });
  }

  /** The peers for which a discovery source has reported addresses that have not expired. */
  get peers(): readonly PeerId[] {
    const nowMs = this.#clock.nowMs();
    const hasHint = ({ hints }: KnownAddresses) => [...hints.values()].some(({ expiresAtMs }) => expiresAtMs > nowMs);
    return this.#peers.entries().flatMap(([peerId, addresses]) => (hasHint(addresses) ? [peerId] : []));
  }

  /** Adds an address at which the transport has connected to the peer. */
  confirm(peerId: PeerId, address: string): void {
    checkText(peerId, "peerId");
    checkText(address, "address");
    const at = parsePeerAddress(address)?.address;
    if (at === undefined || !isPeerId(peerId)) return;
    const known = this.#peers.get(peerId) ?? NO_ADDRESSES;
    const proven = [at, ...known.proven.filter((other) => other !== at)].slice(0, limits.provenAddressesMax);
    this.#peers.set(peerId, { ...known, proven });
    if (at !== known.proven[0]) this.#onChange();
  }

  /**
   * Returns the addresses of the peer in the order in which to dial them. The sources take turns, so that one with
   * wrong addresses cannot push back the addresses of the others. Those of an expired announcement come last (DB3).
   */
  addressesOf(peerId: PeerId): readonly string[] {
    checkText(peerId, "peerId");
    const { hints, proven } = this.#peers.get(peerId) ?? NO_ADDRESSES;
    const announcement = this.announcements.get(peerId);
    const isCurrent = announcement !== undefined && this.announcements.isCurrent(announcement);
    const nowMs = this.#clock.nowMs();
    const hinted = Array.from(hints.values())
      .filter(({ expiresAtMs }) => expiresAtMs > nowMs)
      .map(({ addresses }) => addresses);
    const current = interleaved([isCurrent ? announcement.addresses : [], ...hinted, proven]);
    return [...new Set([...current, ...(announcement?.addresses ?? [])])].slice(0, limits.addressesMax);
  }

  contents(): PeerBookContents {
    const proven = this.#peers
      .entries()
      .map(([peerId, { proven: addresses }]) => ({ peerId, addresses: [...addresses] }));
    return {
      announcements: this.announcements.all().map(({ bytes }) => bytes),
      proven: proven.filter(({ addresses }) => addresses.length > 0),
    };
  }

  restore(contents: PeerBookContents): void {
    checkContents(contents, "contents");
    const { announcements, proven } = contents;
    for (const announcement of announcements) this.announcements.restore(announcement);
    for (const { peerId, addresses } of proven) {
      this.#peers.set(peerId, { ...NO_ADDRESSES, proven: [...addresses] });
    }
  }
}

/** The first item of each list, then the second of each, and so on. */
function interleaved(lists: readonly (readonly string[])[]): readonly string[] {
  const longest = Math.max(...lists.map((list) => list.length));
  return Array.from({ length: longest }, (_, round) => lists.flatMap((list) => list.slice(round, round + 1))).flat();
}
