import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import type { SigningKey } from "@aspenjs/protocol";
import { describe, expect, test } from "vitest";
import { sampleKey } from "../../test/sample-keys.ts";
import { limits } from "../limits.ts";
import { AnnouncementBook, type Reception } from "./announcement-book.ts";
import { decodeAnnouncement, encodeAnnouncement, signAnnouncement } from "./announcement.ts";

const CLUSTER = "c1";
const HOUR_MS = 3_600_000;
const alice = sampleKey(1);
const bob = sampleKey(2);

function openBook() {
  const clock = createVirtualClock();
  const book = new AnnouncementBook({ clusterId: CLUSTER, clock });
  const sign = (key: SigningKey, sequence: number, host = "10.0.0.1", validMs = HOUR_MS): Uint8Array => {
    const addresses = [`/ip4/${host}/tcp/7600`];
    return signAnnouncement({ sequence, expiresAtWallMs: clock.wallMs() + validMs, addresses }, key, CLUSTER);
  };
  return { clock, book, sign };
}

function outcome(reception: Reception): string {
  return reception.kind === "refused" ? reception.reason : reception.kind;
}

describe("the announcement book", () => {
  test("keeps the highest sequence of each author, in any order of arrival (DF1)", () => {
    const { book, sign } = openBook();
    const first = sign(alice, 1, "10.0.0.1");
    const second = sign(alice, 2, "10.0.0.2");
    expect([first, second, first, second].map((bytes) => outcome(book.receive(bytes)))).toEqual([
      "news",
      "news",
      "outdated",
      "known",
    ]);
    expect(outcome(book.receive(sign(alice, 2, "10.0.0.3")))).toBe("outdated");
    expect(outcome(book.receive(sign(bob, 1)))).toBe("news");
    expect(book.get(alice.peerId)?.addresses).toEqual(["/ip4/10.0.0.2/tcp/7600"]);
  });

  test("refuses expired announcements, and allows for a small difference between clocks (DF2)", () => {
    const { book, sign } = openBook();
    expect(outcome(book.receive(sign(alice, 1, "10.0.0.1", -limits.clockSkewMsMax)))).toBe("expired");
    expect(outcome(book.receive(sign(alice, 1, "10.0.0.1", -limits.clockSkewMsMax + 1)))).toBe("news");
  });

  test("refuses announcements that expire after more than a day (DF3)", () => {
    const { book, sign } = openBook();
    const longest = limits.announcementValidMsMax + limits.clockSkewMsMax;
    expect(outcome(book.receive(sign(alice, 1, "10.0.0.1", longest + 1)))).toBe("premature");
    expect(outcome(book.receive(sign(alice, 1, "10.0.0.1", longest)))).toBe("news");
  });

  test("keeps a sequence beyond its expiry and a restart, so that a replay is refused (DF4)", async () => {
    const { clock, book, sign } = openBook();
    const replayed = sign(alice, 1, "10.0.0.66", 20 * HOUR_MS);
    book.receive(sign(alice, 2));
    const kept = book.all().map(({ bytes }) => bytes);
    await clock.advance(2 * HOUR_MS);
    const restarted = new AnnouncementBook({ clusterId: CLUSTER, clock });
    for (const bytes of kept) expect(restarted.restore(bytes)).toBe(true);
    expect(restarted.current()).toEqual([]);
    expect(outcome(restarted.receive(replayed))).toBe("outdated");
    expect(restarted.get(alice.peerId)?.addresses).toEqual(["/ip4/10.0.0.1/tcp/7600"]);
  });

  test("refuses oversized, malformed and forged announcements, and still accepts those of the author", () => {
    const { book, sign } = openBook();
    const whole = sign(alice, 5);
    const announcement = decodeAnnouncement(whole);
    const forged = encodeAnnouncement({ ...announcement, addresses: ["/ip4/10.6.6.6/tcp/1"], sequence: 99 });
    expect(outcome(book.receive(new Uint8Array(limits.announcementBytesMax + 1)))).toBe("oversized");
    expect(outcome(book.receive(whole.subarray(0, -1)))).toBe("malformed");
    expect(outcome(book.receive(new Uint8Array(0)))).toBe("malformed");
    expect(outcome(book.receive(forged))).toBe("forged");
    expect(outcome(book.receive(whole))).toBe("news");
  });

  test("refuses a flood without decoding it, until it is over; known announcements do not count (DR1)", async () => {
    const { clock, book, sign } = openBook();
    const known = sign(bob, 1);
    book.receive(known);
    const garbage = sign(alice, 1).subarray(0, -1);
    const outcomes = Array.from({ length: 10_000 }, () => outcome(book.receive(garbage)));
    expect(outcomes.filter((one) => one === "malformed")).toHaveLength(limits.receivedBurstMax - 1);
    expect(outcomes.at(-1)).toBe("flooded");
    expect(outcome(book.receive(known))).toBe("known");
    expect(outcome(book.receive(sign(alice, 1)))).toBe("flooded");
    await clock.advance(limits.receivedPeriodMs);
    expect(outcome(book.receive(sign(alice, 1)))).toBe("news");
  });

  test("refuses the flood of one author and no other; forgeries in its name do not count (DR2)", async () => {
    const { clock, book, sign } = openBook();
    book.receive(sign(alice, 1));
    const forgery = encodeAnnouncement({ ...decodeAnnouncement(sign(alice, 9)), sequence: 10 });
    for (let round = 0; round < 2 * limits.authorBurstMax; round += 1) {
      expect(outcome(book.receive(forgery))).toBe("forged");
    }
    const outcomes = Array.from({ length: 20 }, (_, index) => outcome(book.receive(sign(alice, index + 2))));
    expect(outcomes.filter((one) => one === "news")).toHaveLength(limits.authorBurstMax - 1);
    expect(outcomes.at(-1)).toBe("flooded");
    expect(outcome(book.receive(sign(bob, 1)))).toBe("news");
    await clock.advance(limits.authorPeriodMs);
    expect(outcome(book.receive(sign(alice, 100)))).toBe("news");
  });

  test("is bounded, and keeps the desired peers during a flood of invented ones (DB1, DB2)", async () => {
    const { clock, book, sign } = openBook();
    book.setDesired(new Set([alice.peerId]));
    book.receive(sign(alice, 1));
    book.receive(sign(bob, 1));
    for (let invented = 0; invented < limits.peersMax; invented += 1) {
      expect(outcome(book.receive(sign(sampleKey(1_000 + invented), 1)))).toBe("news");
      await clock.advance(limits.receivedPeriodMs);
    }
    expect(book.all()).toHaveLength(limits.peersMax);
    expect(book.get(alice.peerId)).toBeDefined();
    expect(book.get(bob.peerId)).toBeUndefined();
  });
});

test("a saved announcement does not replace a newer one, nor one with the same sequence", () => {
  const { book, sign } = openBook();
  book.receive(sign(alice, 2, "10.0.0.2"));
  expect(book.restore(sign(alice, 1, "10.0.0.1"))).toBe(false);
  expect(book.restore(sign(alice, 2, "10.0.0.3"))).toBe(false);
  expect(book.get(alice.peerId)?.addresses).toEqual(["/ip4/10.0.0.2/tcp/7600"]);
});
