import { expect, test } from "vitest";
import {
  budgetOf,
  costOfFile,
  costOfWrite,
  spaceOf,
  spaceSettingsProblem,
  verdictOf,
  type SpaceSettings,
  type StateUsage,
} from "./space-budget.ts";
import { decodeSpaceReport, encodeSpaceReport } from "./space-report.ts";

const MIB = 1_048_576;
const NOTHING = costOfFile(0);

/** Sizes in MiB. */
function budget(available: number, state: Partial<StateUsage> = {}, settings: SpaceSettings = {}, total = 320) {
  const sizes = { totalBytes: total * MIB, availableBytes: available * MIB };
  const disk = { ...sizes, walBytes: 0, snapshotBytes: 0, incomingBytes: 0, documentBytes: 0 };
  const scaled = Object.fromEntries(Object.entries(state).map(([name, mebibytes]) => [name, mebibytes * MIB]));
  return budgetOf(
    { disk, state: { usedBytes: 0, reusableBytes: 0, pendingBytes: 0, ...scaled }, blobBytes: 0 },
    settings,
  );
}

test.each([
  [64, 16],
  [320, 40],
  [1_000_000, 256],
])("the default reserve of an empty disk of %i MiB is %i MiB", (total, reserve) => {
  expect(budget(total, {}, {}, total).reserveBytes).toBe(reserve * MIB);
});

test("the default reserve keeps room for a snapshot, and a given one does not", () => {
  const state = { usedBytes: 100, historyBytes: 30 };
  expect(budget(200, state).roomBytes).toBe(30 * MIB);
  expect(budget(200, state, { reserveBytes: 64 * MIB }).roomBytes).toBe(136 * MIB);
});

test("what is not flushed yet counts for the WAL, the state file and the snapshot", () => {
  expect(budget(200).roomBytes - budget(200, { pendingBytes: 10 }).roomBytes).toBe(30 * MIB);
});

test("scattered updates count with the pages that their flush writes, but not for the quota", () => {
  const settings = { quotaBytes: 16 * MIB };
  const [few, scattered] = [1, 50].map((walBytes) => budget(200, { pendingBytes: 1, walBytes }, settings));
  expect(scattered).toMatchObject({ roomBytes: (few?.roomBytes ?? 0) - 49 * MIB, quota: few?.quota });
});

test("a node is full only after it has reclaimed space (FS2)", () => {
  const reclaiming = spaceOf(budget(41), undefined, false);
  expect(verdictOf(reclaiming, NOTHING, costOfWrite(MIB)).kind).toBe("retry");
  expect(verdictOf(spaceOf(budget(41), reclaiming, true), NOTHING, costOfWrite(1)).kind).toBe("reject");
});

test("a full node resumes at twice the room at which it stopped (FS3)", () => {
  const full = spaceOf(budget(47), undefined, true);
  expect(full).toMatchObject({ status: "full", limit: "reserve" });
  expect(spaceOf(budget(50), undefined, true).status).toBe("ok");
  expect(spaceOf(budget(50), full, true).status).toBe("full");
  expect(spaceOf(budget(56), full, true).status).toBe("ok");
});

test("free pages end the refusal although the file has not shrunk", () => {
  const settings = { reserveBytes: 64 * MIB };
  const full = spaceOf(budget(64, { usedBytes: 250 }, settings), undefined, true);
  expect(full.status).toBe("full");
  const deleted = budget(64, { usedBytes: 50, reusableBytes: 200 }, settings);
  expect(spaceOf(deleted, full, true)).toMatchObject({ status: "ok", roomBytes: 32 * MIB });
});

test("accepted writes count until a measurement includes them (FS1)", () => {
  const space = spaceOf(budget(140), undefined, true);
  expect(verdictOf(space, costOfWrite(10 * MIB), costOfWrite(MIB)).kind).toBe("fits");
  expect(verdictOf(space, costOfWrite(14 * MIB), costOfWrite(MIB))).toEqual({ kind: "retry", limit: "reserve" });
  expect(verdictOf(space, NOTHING, costOfFile(101 * MIB))).toEqual({ kind: "reject", limit: "reserve" });
});

test("the quota does not count the history", () => {
  const settings = { quotaBytes: 16 * MIB };
  expect(spaceOf(budget(280, { usedBytes: 40, historyBytes: 32 }, settings), undefined, true).status).toBe("ok");
  expect(spaceOf(budget(280, { usedBytes: 16 }, settings), undefined, true)).toMatchObject({
    status: "full",
    limit: "quota",
  });
});

test.each([{ reserveBytes: MIB }, { quotaBytes: 0 }, { quotaBytes: Number.NaN }])(
  "a disk reserve or quota that is too small is rejected: %o",
  (settings) => {
    expect(spaceSettingsProblem(settings)).toMatch(/at least/);
  },
);

test("a report keeps its values, and sends negative room as zero", () => {
  const space = spaceOf(budget(10, { usedBytes: 2 }, { quotaBytes: 16 * MIB }), undefined, true);
  expect(decodeSpaceReport(encodeSpaceReport({ space, appliedIndex: 7 }))).toEqual({
    appliedIndex: 7,
    space: { ...space, roomBytes: 0 },
  });
});
