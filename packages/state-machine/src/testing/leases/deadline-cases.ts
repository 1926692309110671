/** Keys with a time to live from write level 7 on, where a key is gone when log time reaches its deadline. */
import assert from "node:assert/strict";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import {
  applied,
  assertRefused,
  historyOf,
  installFrom,
  keysOf,
  leasesOf,
  openEmpty,
  prefix,
  resultOf,
  scannedKeys,
  takenSnapshot,
  written,
} from "../applying.ts";
import {
  boundSet,
  expireOf,
  grantOf,
  plainSet,
  prefixOf,
  rangeDeletion,
  renewOf,
  revokeOf,
  timedSet,
  transactionOf,
  TTL_MS,
} from "../commands.ts";
import { bytesOf, LogScript } from "../log-script.ts";
import type { StateMachineSubject } from "../state-machine-subject.ts";

const RAISE = { kind: "raiseWriteLevel", level: WRITE_LEVELS.deadlines } as const;
/** A command that changes nothing but the log time. */
const TICK = { kind: "delete", key: "missing" } as const;

/** Opens a machine with the keys `a` to `c`, at revision 3. Only `b` has a time to live, which has just ended. */
async function withExpiredKey(subject: StateMachineSubject) {
  const { machine, log } = await openEmpty(subject);
  for (const action of [RAISE, plainSet("a"), timedSet("b"), plainSet("c")]) log.command(action);
  log.logTimeMs += TTL_MS;
  log.command(TICK);
  await applied(machine, log.entries);
  return { machine, log };
}

/** Each revision after the first `skipped`, as the kinds and keys of its changes. */
function changesOf(machine: KeyValueStateMachine, skipped: number): readonly string[] {
  return historyOf(machine)
    .slice(skipped)
    .map(({ changes }) =>
      changes.map((one) => (one.kind === "put" ? `put ${one.entry.key}` : `delete ${one.key}`)).join(),
    );
}

export const deadlineCases: readonly AcceptanceCase<StateMachineSubject>[] = [
  {
    name: "a key with a time to live has no lease, and is gone without a revision when log time reaches its deadline",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [log.command(RAISE), log.write(timedSet("k"))]);
      const expiry = { ttlMs: TTL_MS, deadlineMs: log.logTimeMs + TTL_MS };
      log.logTimeMs += TTL_MS - 1;
      await applied(machine, [log.write(TICK)]);
      const entry = { key: "k", value: bytesOf("timed"), createRevision: 1, modRevision: 1, version: 1, expiry };
      assert.deepEqual([machine.get("k"), leasesOf(machine)], [entry, []]);
      log.logTimeMs += 1;
      await applied(machine, [log.write(TICK)]);
      assert.deepEqual([machine.get("k"), machine.revision], [undefined, 1]);
      assert.deepEqual(machine.firstDeadlines(9, log.logTimeMs), [{ key: "k", deadlineMs: expiry.deadlineMs }]);
      assert.deepEqual(machine.firstDeadlines(9, log.logTimeMs - 1), []);
    },
  },
  {
    name: "scans and counts skip an expired key, unless they read at an earlier log time",
    async run(subject) {
      const { machine, log } = await withExpiredKey(subject);
      assert.deepEqual(scannedKeys(machine, prefix("", { reverse: true })), ["c", "a"]);
      assert.equal(machine.scan(prefix("", { limit: 0 })).count, 2);
      assert.equal(machine.scan(prefix("", { limit: 2 })).isTruncated, false);
      const logTimeMs = log.logTimeMs - 1;
      assert.deepEqual(scannedKeys(machine, prefix("", { logTimeMs })), ["a", "b", "c"]);
      assert.equal(machine.scan(prefix("", { limit: 0, logTimeMs })).count, 3);
    },
  },
  {
    name: "steps, compares and deletions treat an expired key as absent",
    async run(subject) {
      const { machine, log } = await withExpiredKey(subject);
      const steps = transactionOf(
        { kind: "get", key: "b", onlyTtl: true },
        { kind: "touch", key: "b", ttlMs: TTL_MS },
        { kind: "move", from: "b", limit: 9 },
      );
      const compares = [
        { key: "b", target: "version", operator: "=", number: 0 },
        { range: prefixOf(""), target: "count", operator: "=", number: 2 },
      ] as const;
      const results = [
        { kind: "get", entry: undefined },
        { kind: "touch", isRestarted: false },
        { kind: "move", entries: [], isTruncated: false, logTimeMs: log.logTimeMs },
      ];
      const expected = { kind: "transaction", revision: 3, succeeded: true, results };
      assert.deepEqual(await written(machine, log.write({ ...steps, compares })), expected);
      for (const deletion of [{ kind: "delete", key: "b" } as const, rangeDeletion(prefixOf("b"))]) {
        assert.deepEqual(await written(machine, log.write(deletion)), { kind: "delete", revision: 3, deletedCount: 0 });
      }
    },
  },
  {
    name: "a write of an expired key creates it anew, one revision after its deletion",
    async run(subject) {
      const value = bytesOf("1");
      for (const command of [
        plainSet("b"),
        { ...plainSet("b"), keepLifetime: true },
        { kind: "setMulti", pairs: [{ key: "b", value }] },
        { kind: "compareAndSwap", key: "b", value, expected: { kind: "absent" } },
        transactionOf({ kind: "add", key: "b", amount: 1 }),
      ] as const) {
        const { machine, log } = await withExpiredKey(subject);
        assert.equal((await written(machine, log.write(command))).revision, 5);
        const { createRevision, version, expiry } = machine.get("b") ?? assert.fail("the key exists");
        assert.deepEqual([createRevision, version, expiry], [5, 1, undefined]);
        await applied(machine, [log.command({ kind: "expireKeys", keys: ["b"] })]);
        assert.deepEqual(changesOf(machine, 3), ["delete b", "put b"]);
      }
    },
  },
  {
    name: "a refused write of an expired key leaves that key to be deleted",
    async run(subject) {
      const { machine, log } = await withExpiredKey(subject);
      const late = transactionOf(plainSet("b"), boundSet("c", 99));
      await assertRefused(subject, machine, log, [
        [boundSet("b", 99), "leaseNotFound"],
        [late, "leaseNotFound"],
      ]);
      assert.equal(machine.firstDeadlines(9, log.logTimeMs).length, 1);
    },
  },
  {
    name: "expireKeys deletes only the keys that have expired, once and in one revision",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      for (const action of [RAISE, timedSet("a"), timedSet("b"), timedSet("c", TTL_MS + 1), plainSet("d")]) {
        log.command(action);
      }
      log.logTimeMs += TTL_MS;
      await applied(machine, log.entries);
      for (let round = 0; round < 2; round += 1) {
        const result = await resultOf(
          machine,
          log.command({ kind: "expireKeys", keys: ["d", "c", "b", "a", "b", "e"] }),
        );
        assert.deepEqual(result, { kind: "leasesTouched", revision: 5, leaseIds: [] });
      }
      assert.deepEqual([changesOf(machine, 4), scannedKeys(machine, prefix(""))], [["delete a,delete b"], ["c", "d"]]);
    },
  },
  {
    name: "the history keeps the value of every expired key, however large the values are together",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      const keys = ["a", "b", "c"];
      log.command(RAISE);
      for (const key of keys) log.write({ ...timedSet(key), value: new Uint8Array(600_000) });
      log.logTimeMs += TTL_MS;
      log.command({ kind: "expireKeys", keys });
      log.write({ kind: "setMulti", pairs: keys.map((key) => ({ key, value: bytesOf("new") })) });
      await applied(machine, log.entries);
      assert.deepEqual(changesOf(machine, 3), ["delete a", "delete b", "delete c", "put a,put b,put c"]);
      const deletions = historyOf(machine).slice(3, 6);
      assert.ok(deletions.every(({ changes }) => changes[0]?.previous?.value.byteLength === 600_000));
    },
  },
  {
    name: "a touch restarts the time to live that it names, and takes a revision without changes",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      for (const action of [RAISE, timedSet("k"), grantOf(7), boundSet("bound", 7)]) log.command(action);
      await applied(machine, log.entries);
      const before = machine.get("k");
      log.logTimeMs += TTL_MS - 1;
      const misses = transactionOf(
        { kind: "touch", key: "k", ttlMs: 100 },
        { kind: "touch", key: "bound", ttlMs: TTL_MS },
      );
      assert.equal((await written(machine, log.write(misses))).revision, 2);
      await applied(machine, [log.write(transactionOf({ kind: "touch", key: "k", ttlMs: TTL_MS }))]);
      const deadlineMs = log.logTimeMs + TTL_MS;
      assert.deepEqual(machine.get("k"), { ...before, expiry: { ttlMs: TTL_MS, deadlineMs } });
      assert.deepEqual(historyOf(machine)[2], { revision: 3, changes: [], touches: [{ key: "k", deadlineMs }] });
    },
  },
  {
    name: "below write level 7 a key outlives its deadline, and raising the level ends it and the leases of all such keys",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      const keys = ["early/0", "late/0", "early/2", "late/2"];
      for (const key of keys) {
        if (key === "early/2") log.command({ kind: "raiseWriteLevel", level: WRITE_LEVELS.expiryIndex });
        log.write(timedSet(key, key.startsWith("early") ? TTL_MS : 2 * TTL_MS));
      }
      const expiry = { ttlMs: 2 * TTL_MS, deadlineMs: log.logTimeMs + 2 * TTL_MS };
      log.logTimeMs += TTL_MS;
      log.write(TICK);
      await applied(machine, log.entries);
      const leaseIds = keys.map((key) => machine.get(key)?.leaseId ?? assert.fail(`${key} has a lease`));
      log.command(RAISE);
      for (const action of [renewOf(...leaseIds), expireOf(...leaseIds), ...leaseIds.map(revokeOf)]) {
        log.command(action);
      }
      await applied(machine, log.after(machine.appliedState.lastApplied.index));
      const left = machine.scan(prefix("")).entries.map((entry) => [entry.key, entry.leaseId, entry.expiry]);
      assert.deepEqual(left, [
        ["late/0", undefined, expiry],
        ["late/2", undefined, expiry],
      ]);
      assert.deepEqual([machine.revision, leaseIds.flatMap((leaseId) => keysOf(machine, leaseId) ?? [])], [4, []]);
    },
  },
  {
    name: "a granted lease may have the number that a key's time to live had, and does not take that key with it",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [log.command({ kind: "raiseWriteLevel", level: 2 }), log.write(timedSet("a"))]);
      const leaseId = machine.get("a")?.leaseId ?? assert.fail("the key has a lease");
      await applied(machine, [log.command(RAISE), log.write(grantOf(leaseId)), log.write(boundSet("b", leaseId))]);
      assert.deepEqual(keysOf(machine, leaseId), ["b"]);
      await applied(machine, [log.write(revokeOf(leaseId))]);
      assert.deepEqual(scannedKeys(machine, prefix("")), ["a"]);
    },
  },
  {
    name: "deadlines, touches and expired keys survive a restart and a snapshot",
    async run(subject) {
      const [replica, { machine: other }] = [await subject.openReplica(), await subject.openReplica()];
      const log = new LogScript();
      for (const action of [RAISE, timedSet("ended", 100), timedSet("touched")]) log.command(action);
      log.logTimeMs += 100;
      log.write(transactionOf({ kind: "touch", key: "touched", ttlMs: TTL_MS }));
      await applied(replica.machine, log.entries);
      const stateOf = async (machine: KeyValueStateMachine) => [
        machine.scan(prefix("")),
        machine.firstDeadlines(9, log.logTimeMs + TTL_MS),
        historyOf(machine),
        await machine.checksum(),
      ];
      const expected = await stateOf(replica.machine);
      await takenSnapshot(replica.machine);
      await replica.restartAfterPowerCut();
      await installFrom(replica.machine, other);
      assert.deepEqual([await stateOf(replica.machine), await stateOf(other)], [expected, expected]);
      assert.deepEqual(scannedKeys(other, prefix("")), ["touched"]);
    },
  },
];
