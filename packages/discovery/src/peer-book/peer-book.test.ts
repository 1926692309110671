import type { FoundPeer } from "@aspenjs/ports";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { sampleKey } from "../../test/sample-keys.ts";
import { signAnnouncement } from "../announcements/announcement.ts";
import { limits } from "../limits.ts";
import { PeerBook } from "./peer-book.ts";

const CLUSTER = "c1";
const alice = sampleKey(1);
const at = (host: string): string => `/ip4/${host}/tcp/7600`;

function openBook() {
  const clock = createVirtualClock();
  const book = new PeerBook({ clusterId: CLUSTER, clock });
  const found = (source: string, addresses: readonly string[], validMs = 60_000): FoundPeer => {
    return { peerId: alice.peerId, addresses, source, expiresAtMs: clock.nowMs() + validMs };
  };
  const announce = (sequence: number, addresses: readonly string[]): void => {
    const expiresAtWallMs = clock.wallMs() + limits.announcementValidMs;
    book.announcements.receive(signAnnouncement({ sequence, expiresAtWallMs, addresses }, alice, CLUSTER));
  };
  return { clock, book, found, announce };
}

describe("the peer book", () => {
  test("takes addresses of all sources in turn, so that a wrong source cannot hide the others (DB3)", () => {
    const { book, found, announce } = openBook();
    const wrong = Array.from({ length: limits.addressesMax }, (_, host) => at(`10.6.6.${host}`));
    book.note(found("mdns", wrong));
    announce(1, [at("10.0.0.1"), at("10.0.0.2")]);
    book.confirm(alice.peerId, at("10.0.0.3"));
    const addresses = book.addressesOf(alice.peerId);
    expect(addresses.slice(0, 4)).toEqual([at("10.0.0.1"), at("10.6.6.0"), at("10.0.0.3"), at("10.0.0.2")]);
    expect(addresses).toHaveLength(limits.addressesMax);
  });

  test("uses the last hint of a source until it expires; an expired announcement comes last (DB3)", async () => {
    const { clock, book, found, announce } = openBook();
    announce(1, [at("10.0.0.1")]);
    book.note(found("dns", [at("10.0.0.2")]));
    book.note(found("dns", [at("10.0.0.3")]));
    expect(book.addressesOf(alice.peerId)).toEqual([at("10.0.0.1"), at("10.0.0.3")]);
    await clock.advance(60_000);
    expect(book.addressesOf(alice.peerId)).toEqual([at("10.0.0.1")]);
    await clock.advance(2 * limits.announcementValidMs);
    book.confirm(alice.peerId, `${at("10.0.0.4")}/p2p/${alice.peerId}`);
    expect(book.addressesOf(alice.peerId)).toEqual([at("10.0.0.4"), at("10.0.0.1")]);
  });

  test("keeps the last few addresses at which the transport has met a peer", () => {
    const { book } = openBook();
    for (let host = 0; host < 10; host += 1) book.confirm(alice.peerId, at(`10.0.0.${host}`));
    book.confirm(alice.peerId, at("10.0.0.8"));
    const proven = ["10.0.0.8", "10.0.0.9", "10.0.0.7", "10.0.0.6"].map(at);
    expect(book.addressesOf(alice.peerId)).toEqual(proven);
    expect(book.contents().proven).toEqual([{ peerId: alice.peerId, addresses: proven }]);
  });

  test("is bounded for any input of the sources, and keeps the desired peers (DB1, DB2)", () => {
    const { book, found } = openBook();
    book.setDesired([alice.peerId]);
    book.note(found("mdns", [at("10.0.0.1")]));
    for (let invented = 0; invented < 2 * limits.peersMax; invented += 1) {
      book.note({ ...found("mdns", [at("10.6.6.6")]), peerId: `invented${invented}` });
    }
    for (let source = 0; source < 100; source += 1) book.note(found(`source ${source}`, [at(`10.7.7.${source}`)]));
    book.note({ ...found("mdns", [at("10.6.6.6")]), peerId: "not a peer id" });
    expect(book.addressesOf("invented0")).toEqual([]);
    expect(book.addressesOf("not a peer id")).toEqual([]);
    expect(book.addressesOf(alice.peerId)[0]).toBe(at("10.0.0.1"));
    expect(book.addressesOf(alice.peerId).length).toBeLessThan(limits.addressesMax);
  });
});
