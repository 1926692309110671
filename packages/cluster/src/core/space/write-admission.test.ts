/** The decisions of `SpaceGuard` about a disk, a state and members that the test controls. */
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { recordOf } from "../../../test/member-fakes.ts";
import { mockFunction } from "../../../test/mock-function.ts";
import { SpaceGuard } from "./space-guard.ts";
import { decodeSpaceReport, encodeSpaceReport, SPACE_REQUEST } from "./space-report.ts";

const KIB = 1_024;
const MIB = 1_024 * KIB;
const RESERVE = 64 * MIB;
/** The part of the reserve that nothing may use. */
const FLOOR = 10 * MIB;
/** A command of n bytes takes 7 * (n + 64) of the disk. This returns the command size for the given part of it. */
const taking = (diskBytes) => Math.floor(diskBytes / 7) - 64;

const SET = { kind: "set", key: "new", value: new Uint8Array(100) };
const DELETE = { kind: "delete", key: "job" };
const transaction = (...success) => ({ kind: "transaction", compares: [], success, failure: [] });
const LOCK = transaction({ ...SET, value: new Uint8Array(989), leaseId: 1 });
const move = (lengthening, limit) => transaction({ kind: "move", from: "a", to: "b".repeat(1 + lengthening), limit });

/** A leader whose measurements have settled. `members` has the reports of the nodes from 2 on. */
async function start(availableBytes, members = []) {
  const clock = createVirtualClock({ startMs: 100_000 });
  const disk = {
    totalBytes: 2 ** 40,
    availableBytes,
    walBytes: 0,
    snapshotBytes: 0,
    incomingBytes: 0,
    documentBytes: 0,
  };
  const stateMachine = {
    appliedState: { lastApplied: { index: 1 } },
    space: { usedBytes: 0, reusableBytes: 0, pendingBytes: 0 },
    flush: async () => {},
    get: (key) => (key === "job" ? { key, value: SET.value } : undefined),
    scan: mockFunction(() => ({ count: 1, isTruncated: false })),
  };
  const records = members.map((_, index) => recordOf(index + 2));
  const reportOf = ({ spareBytes, ...fields }) =>
    encodeSpaceReport({
      appliedIndex: 1,
      spareBytes,
      space: { status: "ok", limit: "reserve", reserveBytes: RESERVE, ...fields },
    });
  const transport = {
    connectedPeers: records.map(({ peerId }) => peerId),
    request: mockFunction(async (peerId) => reportOf(members[transport.connectedPeers.indexOf(peerId)])),
    handle: mockFunction(),
  };
  const measureDisk = mockFunction(async () => ({ ...disk }));
  const logStore = { state: { purged: { index: 0 }, last: { index: 1 } } };
  const deps = {
    nodeId: 1,
    config: { reserveBytes: RESERVE },
    directory: { membership: { nodes: records } },
    logStore,
    logger: SILENT_LOGGER,
  };
  const guard = new SpaceGuard({
    ...deps,
    clock,
    stateMachine,
    transport,
    measureDisk: availableBytes === undefined ? undefined : measureDisk,
  });
  const consensus = { view: { role: "leader" }, compactLog: mockFunction(async () => {}) };
  guard.attach(consensus);
  await guard.start();
  expect(guard.describe() !== undefined, "a guard has measured before the first write").toBe(
    availableBytes !== undefined,
  );
  await clock.advance(1_000);
  /** Returns "fits", or "retry" or "reject" with the node that lacks the room. */
  const admit = (command, commandBytes = 100) => {
    try {
      guard.admitWrite(command, commandBytes);
      return "fits";
    } catch (error) {
      expect(error).toMatchObject({ code: "resource_exhausted", details: { outcome: "not_applied" } });
      return `${error.retryable ? "retry" : "reject"} ${error.details.nodeId}`;
    }
  };
  return { clock, disk, stateMachine, transport, measureDisk, consensus, guard, admit };
}

test("FS1: a write must fit the room, together with those since the last measurement", async () => {
  const { clock, admit } = await start(RESERVE + 70 * MIB);
  expect([admit(SET, taking(70 * MIB) + 1), admit(SET, taking(35 * MIB))]).toEqual(["reject 1", "fits"]);
  expect([admit(SET, taking(35 * MIB) + 1), admit(SET, taking(35 * MIB)), admit(SET)]).toEqual([
    "retry 1",
    "fits",
    "retry 1",
  ]);
  await clock.advance(25);
  expect(admit(SET)).toBe("fits");
});

const ROOMY = { roomBytes: 2 ** 30 };
const FULL = { status: "full", roomBytes: 0 };
const BUSY = { status: "reclaiming", roomBytes: 0 };

test.each([
  [[ROOMY, ROOMY], "fits"],
  [[ROOMY, FULL], "reject 3"],
  [[BUSY, ROOMY], "retry 2"],
  [[BUSY, FULL], "reject 3"],
  [[FULL, BUSY], "reject 2"],
  [[{ ...ROOMY, quota: { quotaBytes: MIB, usedBytes: MIB - 100 } }], "reject 2"],
])("FS1: a write must fit every member, and a final refusal wins: %j", async (members, verdict) => {
  const { admit } = await start(2 ** 30, members);
  expect([admit(SET), admit(DELETE)]).toEqual([verdict, "fits"]);
});

test.each([
  ["a new key", SET, "reject 1"],
  ["a deletion", DELETE, "fits"],
  ["a lease", { kind: "leaseGrant", ttlMs: 5_000 }, "fits"],
  ["a lock", LOCK, "fits"],
  ["a value of the same size", { ...SET, key: "job" }, "fits"],
  ["a job that is queued again", transaction(DELETE, { ...SET, value: new Uint8Array(200) }), "fits"],
  ["a claim", move(20, 1), "fits"],
  ["a move that makes keys much longer", move(900, 20), "reject 1"],
])(
  "FS4, FS6: a full node takes only what emptying it needs, and nothing at the floor: %s",
  async (_name, command, verdict) => {
    for (const [availableBytes, expected] of [
      [RESERVE, verdict],
      [FLOOR, "reject 1"],
    ]) {
      const { stateMachine, admit } = await start(availableBytes);
      stateMachine.scan.mockImplementation(({ limit }) => ({ count: limit, isTruncated: false }));
      expect(admit(command)).toBe(expected);
    }
  },
);

test("FS4: deletions use the reserve down to the floor, and wait for a measurement when they have used it up", async () => {
  const { clock, admit } = await start(FLOOR + 7 * MIB);
  expect([admit(DELETE, taking(7 * MIB) + 1), admit(DELETE, taking(7 * MIB))]).toEqual(["reject 1", "fits"]);
  expect(admit(DELETE)).toBe("retry 1");
  await clock.advance(25);
  expect(admit(DELETE)).toBe("fits");
});

test("FS4: at the floor, a deletion waits as long as reclaiming may still free space", async () => {
  const { clock, disk, stateMachine, admit } = await start(FLOOR);
  stateMachine.appliedState.lastApplied.index = 2;
  stateMachine.flush = () => new Promise(() => {});
  await clock.advance(1_000);
  expect([admit(DELETE), admit(DELETE, taking(disk.availableBytes) + 1)]).toEqual(["retry 1", "reject 1"]);
});

test("FS1: a move is charged for the keys that it may lengthen, or near the limit for those that it finds", async () => {
  const { stateMachine, admit } = await start(RESERVE + 70 * MIB);
  expect([admit(move(1_024, 9 * KIB)), stateMachine.scan.mock.calls.length]).toEqual(["fits", 0]);
  expect(admit(SET, taking(7 * MIB))).toBe("retry 1");
  stateMachine.scan.mockReturnValue({ count: 512, isTruncated: false });
  expect([admit(move(1_024, 9 * KIB)), admit(SET, taking(4 * MIB)), admit(SET, taking(3 * MIB))]).toEqual([
    "fits",
    "retry 1",
    "fits",
  ]);
});

test("FS6: a move that lengthens nothing passes even when the keys have outgrown the headroom", async () => {
  const { stateMachine, admit } = await start(RESERVE);
  expect(admit(LOCK)).toBe("fits");
  stateMachine.space = { ...stateMachine.space, usedBytes: MIB };
  stateMachine.scan.mockReturnValue({ count: 0, isTruncated: false });
  expect([admit(LOCK), admit({ ...SET, key: "job" }), admit(move(20, 1))]).toEqual(["reject 1", "reject 1", "fits"]);
});

test.each([
  ["nothing happens", async () => {}, "reject 2"],
  ["a deletion passes", async ({ admit }) => admit(DELETE), "reject 2"],
  ["another node leads meanwhile", async ({ guard }) => guard.admitEntries(1), "fits"],
  [
    "the cluster has room meanwhile",
    async ({ clock, admit }, members) => {
      for (const report of [ROOMY, FULL]) {
        members[0] = report;
        await clock.advance(1_000);
        admit(SET);
      }
    },
    "fits",
  ],
])(
  "FS6: the headroom is used up by locks, and begins anew only with a new episode: %s",
  async (_name, change, verdict) => {
    const members = [FULL];
    const scene = await start(2 ** 30, members);
    const verdicts = Array.from({ length: 257 }, () => scene.admit(LOCK));
    expect([verdicts.lastIndexOf("fits"), verdicts[256]]).toEqual([255, "retry 2"]);
    scene.stateMachine.space = { ...scene.stateMachine.space, usedBytes: 256 * KIB };
    await change(scene, members);
    expect(scene.admit(LOCK)).toBe(verdict);
  },
);

test("a follower leaves the decision to the leader, and charges nothing", async () => {
  const { consensus, admit } = await start(RESERVE + 70 * MIB);
  consensus.view.role = "follower";
  expect(admit(SET, 2 ** 30)).toBe("fits");
  consensus.view.role = "leader";
  expect(admit(SET)).toBe("fits");
});

test("a node that does not measure its disk admits everything, and serves no reports", async () => {
  const { clock, guard, transport, admit } = await start(undefined);
  expect([admit(SET, 2 ** 40), guard.admitEntries(2 ** 40), await guard.admitSnapshot(2 ** 40)]).toEqual([
    "fits",
    true,
    undefined,
  ]);
  expect([guard.describe(), transport.handle.mock.calls, clock.pendingTimers]).toEqual([undefined, [], 0]);
  await guard.stop();
});

test.each([
  { name: "the leader's disk", availableBytes: FLOOR + 5 * MIB, members: [ROOMY] },
  { name: "a follower's disk", availableBytes: 2 ** 40, members: [ROOMY, { ...FULL, spareBytes: 5 * MIB }] },
])("FS7: the deletion of expired keys stops above the floor of $name", async ({ availableBytes, members }) => {
  const { guard } = await start(availableBytes, members);
  expect(guard.deletionsMax(256)).toBe(256);
});

test("FS7: deletions count until a measurement includes them, and then free their room again", async () => {
  const { clock, stateMachine, guard } = await start(FLOOR + 5 * MIB);
  stateMachine.appliedState.lastApplied.index = 2;
  guard.chargeDeletions(256, 1);
  expect(() => guard.deletionsMax(256)).toThrow("no room for deletions");
  await clock.advance(25);
  expect(guard.deletionsMax(256)).toBe(256);
});

test("FS6: a full cluster takes a touch", async () => {
  const { admit } = await start(FLOOR + MIB);
  expect([admit(SET), admit(transaction({ kind: "touch", key: "job", ttlMs: 1_000 }))]).toEqual(["reject 1", "fits"]);
});

test("a report has the spare bytes only if the request asks for them", async () => {
  const { transport } = await start(FLOOR + MIB);
  const [[, { onRequest }]] = transport.handle.mock.calls;
  const spareOf = async (body) => decodeSpaceReport(await onRequest({ body })).spareBytes;
  expect([await spareOf(new Uint8Array()), await spareOf(SPACE_REQUEST)]).toEqual([undefined, MIB]);
});

test("a node reports a fresh measurement, and limits nothing while it has none", async () => {
  const { disk, measureDisk, transport, guard, admit } = await start(FLOOR);
  const [[, { onRequest }]] = transport.handle.mock.calls;
  disk.availableBytes = RESERVE + 100 * MIB;
  expect([
    decodeSpaceReport(await onRequest({ body: new Uint8Array() })).space.roomBytes,
    guard.describe().roomBytes,
  ]).toEqual([100 * MIB, 100 * MIB]);
  measureDisk.mockRejectedValue(new Error("no such call"));
  await expect(onRequest({ body: new Uint8Array() })).rejects.toMatchObject({ code: "unavailable" });
  expect([admit(SET, 2 ** 40), admit(DELETE, 2 ** 40), guard.describe()]).toEqual(["fits", "fits", undefined]);
});

test("FS5: a node takes entries down to the floor, and is charged only for those that it takes", async () => {
  const { guard } = await start(FLOOR + 7 * MIB);
  expect([MIB + 1, MIB - 1, 2, 1, 1].map((bytes) => guard.admitEntries(bytes))).toEqual([
    false,
    true,
    false,
    true,
    false,
  ]);
});

test.each([
  [0, 200],
  [40, 160],
  [150, 100],
])("FS5: a snapshot of 100 MiB, of which %i MiB have arrived, needs %i MiB", async (incomingMib, neededMib) => {
  const { disk, guard } = await start(2 ** 30);
  Object.assign(disk, { availableBytes: FLOOR + neededMib * MIB, incomingBytes: incomingMib * MIB });
  await guard.admitSnapshot(100 * MIB);
  disk.availableBytes -= 1;
  await expect(guard.admitSnapshot(100 * MIB)).rejects.toMatchObject({
    code: "resource_exhausted",
    retryable: false,
    details: { limit: "reserve" },
  });
});

test("the disk is measured each second, and soon after 4 MiB of writes or entries, until the node stops", async () => {
  const { clock, guard, measureDisk, admit } = await start(2 ** 40);
  const measurementsIn = async (durationMs) => {
    measureDisk.mockClear();
    await clock.advance(durationMs);
    return measureDisk.mock.calls.length;
  };
  admit(SET, 4 * MIB - 65);
  expect([await measurementsIn(999), await measurementsIn(1)]).toEqual([0, 1]);
  admit(SET, 4 * MIB - 64);
  expect([await measurementsIn(24), await measurementsIn(1)]).toEqual([0, 1]);
  admit(SET);
  expect(await measurementsIn(100)).toBe(0);
  guard.admitEntries(4 * MIB);
  expect([await measurementsIn(0), await measurementsIn(1_000)]).toEqual([1, 1]);
  await guard.stop();
  admit(SET, 4 * MIB);
  expect(clock.pendingTimers).toBe(0);
});

test("FS2: a node with little room compacts its log, and counts its documents", async () => {
  const { clock, guard, consensus, stateMachine } = await start(RESERVE + 20 * MIB);
  expect(consensus.compactLog).toHaveBeenCalledWith(RESERVE / 8);
  guard.countDocuments(async () => ({ fileBytes: 5 * MIB, usedBytes: 2 * MIB }));
  stateMachine.flush = () => new Promise(() => {});
  await clock.advance(1_000);
  // The free pages of documents count as room.
  expect(guard.describe().roomBytes).toBe(23 * MIB);
});

test("a write that has to wait for a member makes the leader ask that member again soon", async () => {
  const members = [BUSY];
  const { clock, admit } = await start(2 ** 30, members);
  expect(admit(SET)).toBe("retry 2");
  members[0] = ROOMY;
  await clock.advance(25);
  expect(admit(SET)).toBe("fits");
});

test("FS4: a deletion on a full node does not depend on reading its key", async () => {
  const { stateMachine, admit } = await start(RESERVE);
  stateMachine.get = mockFunction();
  expect([admit(DELETE), stateMachine.get.mock.calls]).toEqual(["fits", []]);
});

test("FS2: a node at the floor rejects no deletion for good before it has reclaimed space", async () => {
  const { clock, disk, stateMachine, admit } = await start(2 ** 30);
  disk.availableBytes = 0;
  stateMachine.flush = () => new Promise(() => {});
  await clock.advance(1_000);
  expect(admit(DELETE)).toBe("retry 1");
});

test("FS1: a large value must fit every member too", async () => {
  const { clock, guard } = await start(2 ** 30, [{ roomBytes: 100 * MIB }]);
  await clock.settle(guard.content.assertRoomForValue(10 * MIB));
  await expect(clock.settle(guard.content.assertRoomForValue(200 * MIB))).rejects.toMatchObject({
    details: { nodeId: 2 },
  });
});

test("files count towards the 4 MiB that bring a measurement forward, and count only once", async () => {
  const { clock, disk, guard, measureDisk, admit } = await start(2 ** 40);
  disk.documentBytes = 3 * MIB;
  admit(SET, 2 * MIB);
  await guard.content.admitDocumentCopies();
  measureDisk.mockClear();
  await clock.advance(25);
  expect(measureDisk).toHaveBeenCalledTimes(1);
  admit(SET);
  await clock.advance(100);
  expect(measureDisk).toHaveBeenCalledTimes(1);
});

test("a backup's copies of the documents must fit the disk as it is now", async () => {
  const { clock, disk, guard } = await start(RESERVE + 70 * MIB);
  disk.documentBytes = 200 * MIB;
  await expect(clock.settle(guard.content.admitDocumentCopies())).rejects.toMatchObject({ code: "resource_exhausted" });
});

test.each([
  ["leader", 2 ** 35, 20],
  ["follower", 2 ** 35, 4],
  ["follower", 2 ** 28, 20],
])(
  "a follower polls a member's free space less often than the leader, unless that space is low (%s, %d bytes)",
  async (role, roomBytes, count) => {
    const { clock, consensus, transport } = await start(2 ** 35, [{ roomBytes }]);
    consensus.view.role = role;
    transport.request.mockClear();
    await clock.advance(20_000);
    expect(transport.request).toHaveBeenCalledTimes(count);
  },
);
