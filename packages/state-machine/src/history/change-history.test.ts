import { crc32 } from "node:zlib";
import type { KeyChange, Revision } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { describe, expect, test } from "vitest";
import { ChangeHistory, changeHistoryProblem, keptChanges } from "./change-history.ts";
import { decodeChunk, encodeChunk } from "./change-chunk.ts";
import { encodeChanges, type SavedChanges } from "./change-row.ts";
import type { SegmentPart } from "./change-segment.ts";
import { stateMachineLimits, type HistoryLimits } from "../limits.ts";

const WIDE: HistoryLimits = {
  historyRevisionsMax: 1_000,
  historyBytesMax: 100_000,
  historyAgeMsMax: 1_000,
  historyPreviousBytesMax: 100,
};

function put(revision: Revision, valueBytes = 10, previousValueBytes?: number): KeyChange {
  const entry = { key: "k", value: new Uint8Array(valueBytes), createRevision: 1, modRevision: revision, version: 1 };
  if (previousValueBytes === undefined) return { kind: "put", entry };
  return { kind: "put", entry, previous: { ...entry, value: new Uint8Array(previousValueBytes), modRevision: 1 } };
}

function historyOf(limits: Partial<HistoryLimits>): ChangeHistory {
  return new ChangeHistory([], 0, { ...WIDE, ...limits });
}

/** The numbers of the kept revisions. */
function revisionsOf(history: ChangeHistory): readonly Revision[] {
  const page = history.changesFrom(history.firstRevision, Number.MAX_SAFE_INTEGER);
  return page.kind === "changes" ? page.revisions.map(({ revision }) => revision) : [];
}

const rowBytes = (change: KeyChange): number => {
  const history = historyOf({});
  history.record(1, 0, [change]);
  return history.at(1).content.byteLength;
};

describe("the history of changes", () => {
  test("MH1: is empty at first, and its first revision is the next one", () => {
    const history = historyOf({});
    expect([history.firstRevision, history.lastRevision]).toEqual([1, 0]);
    expect(history.changesFrom(0, 10)).toEqual({ kind: "compacted", firstRevision: 1 });
    expect(history.changesFrom(1, 10)).toEqual({ kind: "changes", revisions: [] });
    history.expire(1_000_000);
    expect(history.firstRevision).toBe(1);
  });

  test("MH1: takes revisions only in order", () => {
    const history = historyOf({});
    expect(() => history.record(2, 0, [])).toThrow("MH1");
    history.record(1, 0, [put(1)]);
    expect(() => history.record(1, 0, [])).toThrow("MH1");
    history.record(2, 0, []);
    expect(history.changesFrom(1, 1_000)).toStrictEqual({
      kind: "changes",
      revisions: [
        { revision: 1, changes: [put(1)] },
        { revision: 2, changes: [] },
      ],
    });
  });

  test("a page has as many whole revisions as fit into its bytes, at least one", () => {
    const history = historyOf({});
    for (let revision = 1; revision <= 5; revision += 1) history.record(revision, 0, [put(revision)]);
    const size = rowBytes(put(1));
    const numbers = (from: Revision, bytesMax: number): readonly Revision[] => {
      const page = history.changesFrom(from, bytesMax);
      return page.kind === "changes" ? page.revisions.map(({ revision }) => revision) : [];
    };
    expect(numbers(1, 0)).toEqual([1]);
    expect(numbers(2, 2 * size - 1)).toEqual([2]);
    expect(numbers(2, 2 * size)).toEqual([2, 3]);
    expect(numbers(4, 1_000_000)).toEqual([4, 5]);
    expect(numbers(6, 1_000_000)).toEqual([]);
    expect(numbers(7_000, 1_000_000)).toEqual([]);
  });

  test("MH4: beyond its revisions it drops the oldest ones", () => {
    const history = historyOf({ historyRevisionsMax: 3 });
    for (let revision = 1; revision <= 10; revision += 1) {
      history.record(revision, 0, [put(revision)]);
      expect(revisionsOf(history).length).toBe(Math.min(revision, 3));
    }
    expect(revisionsOf(history)).toEqual([8, 9, 10]);
    expect(history.changesFrom(7, 10)).toEqual({ kind: "compacted", firstRevision: 8 });
  });

  test("MH4: beyond its bytes it drops the oldest revisions; MH1: it keeps the newest one of any size", () => {
    const size = rowBytes(put(1));
    const history = historyOf({ historyBytesMax: 3 * size });
    for (let revision = 1; revision <= 3; revision += 1) history.record(revision, 0, [put(revision)]);
    expect(revisionsOf(history)).toEqual([1, 2, 3]);
    history.record(4, 0, [put(4, 11)]);
    expect(revisionsOf(history)).toEqual([3, 4]);
    history.record(5, 0, [put(5, 1_000)]);
    expect(revisionsOf(history)).toEqual([5]);
    for (let revision = 6; revision <= 8; revision += 1) history.record(revision, 0, [put(revision)]);
    expect(revisionsOf(history)).toEqual([6, 7, 8]);
  });

  test("MH4: it drops revisions that are too old by log time; MH1: it keeps the newest one", () => {
    const history = historyOf({});
    history.record(1, 0, [put(1)]);
    history.record(2, 500, [put(2)]);
    history.record(3, 600, [put(3)]);
    history.expire(1_000);
    expect(revisionsOf(history)).toEqual([1, 2, 3]);
    history.expire(1_001);
    expect(revisionsOf(history)).toEqual([2, 3]);
    history.expire(1_000_000);
    expect(revisionsOf(history)).toEqual([3]);
    history.record(4, 1_000_000, [put(4)]);
    expect(revisionsOf(history)).toEqual([4]);
  });

  test("MH5: it keeps previous entries up to a bound for the keys and values of a revision together", () => {
    const history = historyOf({});
    // The key is one byte.
    history.record(1, 0, []);
    history.record(2, 0, [put(2, 1, 99)]);
    history.record(3, 0, [put(3, 1, 100)]);
    const two = (valueBytes: number): KeyChange[] =>
      ["a", "b"].map((key) => ({
        kind: "delete",
        key,
        previous: { key, value: new Uint8Array(valueBytes), createRevision: 1, modRevision: 1, version: 1 },
      }));
    history.record(4, 0, two(49));
    history.record(5, 0, two(50));
    expect(history.changesFrom(2, 100_000)).toStrictEqual({
      kind: "changes",
      revisions: [
        { revision: 2, changes: [put(2, 1, 99)] },
        { revision: 3, changes: [put(3, 1)] },
        { revision: 4, changes: two(49) },
        {
          revision: 5,
          changes: [
            { kind: "delete", key: "a" },
            { kind: "delete", key: "b" },
          ],
        },
      ],
    });
  });

  test("parts and rows that were read keep their bytes, while more is recorded and their revisions are dropped", () => {
    const limits = { ...WIDE, historyRevisionsMax: 500, historyBytesMax: 1_000_000 };
    const history = new ChangeHistory([], 0, limits);
    const rows = new Map<Revision, SavedChanges>();
    const read: { readonly parts: readonly SegmentPart[]; readonly from: Revision }[] = [];
    for (let revision = 1; revision <= 6_000; revision += 1) {
      const change = put(revision, revision % 300);
      history.record(revision, revision, [change]);
      rows.set(revision, { revision, logTimeMs: revision, content: encodeChanges([change]) });
      if (revision % 1_700 !== 0) continue;
      const from = revision - 200;
      read.push({ parts: history.partsFrom(from), from });
      expect(history.saved()).toEqual(Array.from({ length: 500 }, (_, i) => rows.get(revision - 499 + i)));
    }
    expect(read.length).toBe(3);
    for (const { parts, from } of read) {
      const decoded = parts.flatMap((part) => decodeChunk(encodeChunk(part)));
      expect(decoded).toEqual(Array.from({ length: 201 }, (_, i) => rows.get(from + i)));
    }
    expect(new ChangeHistory(history.saved(), 6_000, limits).saved()).toEqual(history.saved());
  });

  test("a segment takes the memory of a dropped one, unless a part of that one is still read", () => {
    const limits = { ...WIDE, historyRevisionsMax: 3, historyBytesMax: 10_000_000 };
    const history = new ChangeHistory([], 0, limits);
    const valueBytes = stateMachineLimits.chunkBytesMax / 2 + 1;
    let revision = 0;
    const nextPart = (): SegmentPart => {
      revision += 1;
      history.record(revision, revision, [put(revision, valueBytes)]);
      const part = history.partsFrom(revision).at(-1);
      if (part === undefined) throw new Error("the newest revision is kept");
      return part;
    };
    for (let count = 0; count < 20; count += 1) nextPart().release();
    const parts = Array.from({ length: 8 }, nextPart);
    expect(new Set(parts.map(({ cells }) => cells.buffer)).size).toBe(8);
    const decoded = parts.flatMap((part) => decodeChunk(encodeChunk(part)));
    expect(decoded.map(({ logTimeMs }) => logTimeMs)).toEqual([21, 22, 23, 24, 25, 26, 27, 28]);
    for (const part of parts) part.release();
    const buffers = Array.from({ length: 20 }, () => {
      const part = nextPart();
      part.release();
      return part.cells.buffer;
    });
    expect(new Set(buffers).size).toBeLessThan(8);
  });

  test("after it was restored, it continues in the same way", () => {
    const limits = { ...WIDE, historyBytesMax: 5 * rowBytes(put(1)) };
    const history = new ChangeHistory([], 0, limits);
    for (let revision = 1; revision <= 20; revision += 1) history.record(revision, revision * 10, [put(revision)]);
    const restored = new ChangeHistory(history.saved(), 20, limits);
    for (const one of [history, restored]) {
      one.record(21, 210, [put(21, 11)]);
      one.expire(1_190);
    }
    expect(restored.saved()).toEqual(history.saved());
    expect(revisionsOf(restored)).toEqual([19, 20, 21]);
  });
});

describe("a history with a file", () => {
  const limits = { ...WIDE, historyRevisionsMax: 700, historyBytesMax: 3_000_000, historyAgeMsMax: 5_000 };
  const ALL = Number.MAX_SAFE_INTEGER;

  /** The file is a map, which gets the rows and loses the dropped ones with each `flush`. */
  function attached(from: ChangeHistory) {
    const file = new Map(from.saved().map(({ revision, content }) => [revision, content]));
    const reads: Revision[] = [];
    const history = new ChangeHistory(from.saved().slice(-1), from.lastRevision, limits);
    history.attach(from.saved(), ({ revision }) => {
      reads.push(revision);
      return file.get(revision) ?? expect.unreachable(`the file lacks revision ${revision}`);
    });
    let stored = history.lastRevision;
    const beginFlush = (): (() => void) => {
      const [parts, { firstRevision, lastRevision }] = [history.partsFrom(stored + 1), history];
      stored = lastRevision;
      return () => {
        for (const part of parts) {
          for (const { revision, content } of decodeChunk(encodeChunk(part))) file.set(revision, content);
          part.release();
        }
        for (const revision of file.keys()) if (revision < firstRevision) file.delete(revision);
        history.noteStored(lastRevision);
      };
    };
    return { history, reads, beginFlush };
  }

  const digestsOf = (history: ChangeHistory) =>
    history.saved().map(({ revision, logTimeMs, content }) => `${revision} ${logTimeMs} ${crc32(content)}`);

  test("MH6: keeps the same rows as one in memory, through flushes, restarts and each of the three bounds", () => {
    const random = new SeededRandom(1);
    const whole = new ChangeHistory([], 0, limits);
    let subject = attached(whole);
    let logTimeMs = 0;
    let readCount = 0;
    for (let round = 0; round < 40; round += 1) {
      const endFlush = subject.beginFlush();
      const valueBytesMax = random.pick([10, 8_000, 8_000, 40_000]);
      for (let count = random.below(random.pick([3, 300, 900])); count > 0; count -= 1) {
        logTimeMs += random.below(400) === 0 ? 4_000 : 1;
        const change = put(whole.lastRevision + 1, random.below(500) === 0 ? 1_048_576 : random.below(valueBytesMax));
        for (const history of [subject.history, whole]) history.record(history.lastRevision + 1, logTimeMs, [change]);
      }
      expect(digestsOf(subject.history)).toEqual(digestsOf(whole));
      endFlush();
      expect(digestsOf(subject.history)).toEqual(digestsOf(whole));
      expect(subject.history.byteLength).toBe(whole.byteLength);
      readCount += subject.reads.splice(0).length;
      if (round % 7 === 6) subject = attached(whole);
    }
    expect(readCount).toBeGreaterThan(1_000);
  });

  test("MH6: uses the memory of stored rows again while writes go on, and frees it when they have stopped", () => {
    const { history, beginFlush } = attached(new ChangeHistory([], 0, limits));
    const buffers = new Set<ArrayBufferLike>();
    const recordMany = (count: number): void => {
      for (let left = count; left > 0; left -= 1) {
        history.record(history.lastRevision + 1, 0, [put(history.lastRevision + 1, 200_000)]);
        for (const part of history.partsFrom(history.lastRevision)) {
          buffers.add(part.cells.buffer);
          part.release();
        }
      }
    };
    for (let round = 0; round < 10; round += 1) {
      recordMany(9);
      const endFlush = beginFlush();
      recordMany(1);
      endFlush();
    }
    expect(buffers.size).toBeLessThan(30);
    beginFlush()();
    expect([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThanOrEqual(1_048_576);
  });

  test("MH6: reads only stored rows that a page returns, and neither recent ones nor any to drop a revision", () => {
    const { history, reads, beginFlush } = attached(new ChangeHistory([], 0, limits));
    const recordMany = (count: number): void => {
      for (let left = count; left > 0; left -= 1) {
        history.record(history.lastRevision + 1, 0, [put(history.lastRevision + 1, 10_000)]);
      }
    };
    recordMany(290);
    beginFlush()();
    history.changesFrom(240, ALL);
    recordMany(100);
    history.changesFrom(291, ALL);
    expect([history.firstRevision > 50, reads]).toEqual([true, []]);
    history.changesFrom(120, 35_000);
    expect(reads).toEqual([120, 121, 122]);
  });
});

describe("a stored history", () => {
  const kept = (revision: Revision, logTimeMs = 0, byteLength = 1) => ({
    revision,
    logTimeMs,
    content: new Uint8Array(byteLength),
  });
  const { historyAgeMsMax } = stateMachineLimits;
  const position = { revision: 100_000, logTimeMs: historyAgeMsMax };

  test.each([
    ["no revision at revision 0", [], { revision: 0, logTimeMs: 5 }],
    ["all revisions", [kept(1), kept(2)], { revision: 2, logTimeMs: 5 }],
    ["only the newest, at any age", [kept(100_000)], { revision: 100_000, logTimeMs: 3 * historyAgeMsMax }],
    ["the oldest at its age limit", [kept(99_999), kept(100_000, historyAgeMsMax)], position],
  ])("with %s is right", (_name, saved, at) => {
    expect(changeHistoryProblem(saved, at)).toBeUndefined();
  });

  test.each([
    ["nothing at all", [], position, "revision 100000 are missing"],
    ["a gap", [kept(99_998), kept(100_000)], position, "revision 99999 are missing"],
    ["a revision twice", [kept(100_000), kept(100_000)], position, "revision 99999 are missing"],
    ["the newest missing", [kept(99_998), kept(99_999)], position, "revision 99999 are missing"],
    ["a revision ahead of the state", [kept(100_000), kept(100_001)], position, "revision 99999 are missing"],
    ["revision 0", [kept(0), kept(1)], { revision: 1, logTimeMs: 0 }, "2 revisions, but the state only 1"],
    ["log time that goes back", [kept(99_999, 5), kept(100_000, 4)], position, "revision 100000 goes back"],
    ["log time ahead of the state", [kept(100_000, historyAgeMsMax + 1)], position, "revision 100000 lies ahead"],
  ])("with %s is refused", (_name, saved, at, message) => {
    expect(changeHistoryProblem(saved, at)).toContain(message);
  });

  test("MH4: of stored revisions, those are kept that a running history keeps", () => {
    const limits = { ...WIDE, historyRevisionsMax: 6, historyBytesMax: 5 * rowBytes(put(1)), historyAgeMsMax: 20 };
    const history = new ChangeHistory([], 0, limits);
    const stored: SavedChanges[] = [];
    for (let revision = 1; revision <= 60; revision += 1) {
      const logTimeMs = revision * ((revision >> 3) % 9);
      const last = stored.at(-1)?.logTimeMs ?? 0;
      history.record(revision, Math.max(last, logTimeMs), [put(revision, (revision * 7) % 41)]);
      stored.push(...history.saved().slice(-1));
      const position = { logTimeMs: Math.max(last, logTimeMs) };
      for (const from of [0, history.firstRevision - 1]) {
        expect(keptChanges(stored.slice(from), position, limits)).toEqual(history.saved());
      }
    }
    expect(keptChanges([], { logTimeMs: 0 }, limits)).toEqual([]);
  });
});
