import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportedMode } from "@aspenjs/helpers/windows";
import type { Logger } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import type { SigningKey } from "@aspenjs/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { sampleKey } from "../../test/sample-keys.ts";
import { signAnnouncement } from "../announcements/announcement.ts";
import { limits } from "../limits.ts";
import { PeerBookFile } from "./peer-book-file.ts";

const CLUSTER = "c1";
const [own, peer] = [sampleKey(1), sampleKey(2)];
const clock = createVirtualClock();
const ADDRESS = "/ip4/10.0.0.1/tcp/7600";

let directory: string;
let path: string;
let lines: string[];
const logger: Logger = { log: (_, message) => void lines.push(message), child: () => logger };

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-book-"));
  path = join(directory, "below", "peers");
  lines = [];
});

afterEach(() => rm(directory, { recursive: true }));

function open(key: SigningKey = own): Promise<PeerBookFile> {
  return PeerBookFile.open({ path, key, clusterId: CLUSTER, clock, logger });
}

async function writeBook(): Promise<Uint8Array> {
  const file = await open();
  const expiresAtWallMs = clock.wallMs() + limits.announcementValidMs;
  const announcement = signAnnouncement({ sequence: 1, expiresAtWallMs, addresses: [ADDRESS] }, peer, CLUSTER);
  expect(file.book.announcements.receive(announcement).kind).toBe("news");
  file.book.confirm(peer.peerId, "/ip4/10.0.0.2/tcp/7600");
  expect(await file.close()).toEqual({ kind: "done" });
  return readFile(path);
}

describe("a peer book in a file", () => {
  test("has all addresses after a restart, and only its owner may read the file", async () => {
    await writeBook();
    expect((await stat(path)).mode & 0o777).toBe(reportedMode(0o600));
    const file = await open();
    expect(file.fault).toBeUndefined();
    expect(file.book.addressesOf(peer.peerId)).toEqual([ADDRESS, "/ip4/10.0.0.2/tcp/7600"]);
    expect(lines).toEqual([]);
  });

  test("is saved some time after a change, without being closed", async () => {
    const file = await open();
    file.book.confirm(peer.peerId, ADDRESS);
    await clock.advance(limits.bookSaveDelayMs);
    await expect
      .poll(() =>
        readFile(path).then(
          (bytes) => bytes.byteLength,
          () => 0,
        ),
      )
      .toBeGreaterThan(0);
    await file.close();
    expect((await open()).book.addressesOf(peer.peerId)).toEqual([ADDRESS]);
  });

  test("starts empty, with a fault and a log line, if the file is damaged, truncated, too long or foreign (DB4)", async () => {
    const whole = await writeBook();
    const damaged = Array.from({ length: 40 }, (_, part) => {
      const bytes = Uint8Array.from(whole);
      const position = Math.floor((part * bytes.byteLength) / 40);
      bytes[position] = (bytes[position] ?? 0) ^ 0x10;
      return bytes;
    });
    const wrong = [...damaged, whole.subarray(0, -1), new Uint8Array(0), new Uint8Array(limits.bookBytesMax + 9)];
    for (const bytes of wrong) {
      await writeFile(path, bytes);
      lines = [];
      const file = await open();
      expect(file.fault?.code).toBe("corrupt");
      expect(file.book.addressesOf(peer.peerId)).toEqual([]);
      expect(lines).toEqual(["cannot read the peer book, starting with an empty one"]);
    }
    await writeFile(path, whole);
    expect((await open(sampleKey(3))).fault?.code).toBe("corrupt");
    await rm(path);
    expect((await open()).fault).toBeUndefined();
  });

  test("reports a failed write as a fault, logs it once and tries again (DB4)", async () => {
    const obstacle = join(directory, "below");
    const file = await open();
    await writeFile(obstacle, "a file where a folder should be");
    file.book.confirm(peer.peerId, ADDRESS);
    for (let attempt = 0; attempt < 3; attempt += 1) {
      await clock.advance(limits.bookSaveDelayMs);
      await expect.poll(() => file.fault?.code).toBe("io_failed");
    }
    expect(file.book.addressesOf(peer.peerId)).toEqual([ADDRESS]);
    expect(lines).toEqual(["cannot write the peer book"]);
    await rm(obstacle);
    expect(await file.close()).toEqual({ kind: "done" });
    expect((await open()).book.addressesOf(peer.peerId)).toEqual([ADDRESS]);
  });
});
