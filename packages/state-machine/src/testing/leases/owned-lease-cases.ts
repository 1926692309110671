import assert from "node:assert/strict";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import {
  applied,
  assertRefused,
  keysOf,
  leasesOf,
  openEmpty,
  prefix,
  resultOf,
  scannedKeys,
  written,
} from "../applying.ts";
import {
  boundSet,
  expireOf,
  grantOf,
  plainSet,
  renewOf,
  revokeOf,
  timedSet,
  transactionOf,
  TTL_MS,
  UNBINDING_WRITE_COUNT,
  unbindingWrites,
} from "../commands.ts";
import type { StateMachineSubject } from "../state-machine-subject.ts";

export const ownedLeaseCases: readonly AcceptanceCase<StateMachineSubject>[] = [
  {
    name: "a set with a time to live grants the key its own lease, with the first free number from its log index on",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [log.write(grantOf(3)), log.write(timedSet("a")), log.write(timedSet("b", 2 * TTL_MS))]);
      assert.deepEqual([machine.get("a")?.leaseId, machine.get("b")?.leaseId], [2, 4]);
      const ofA = { leaseId: 2, ttlMs: TTL_MS, deadlineMs: log.logTimeMs + TTL_MS, keyCount: 1, keys: ["a"] };
      const ofB = { leaseId: 4, ttlMs: 2 * TTL_MS, deadlineMs: log.logTimeMs + 2 * TTL_MS, keyCount: 1, keys: ["b"] };
      const granted = { leaseId: 3, ttlMs: TTL_MS, deadlineMs: log.logTimeMs + TTL_MS, keyCount: 0, keys: [] };
      assert.deepEqual(leasesOf(machine), [ofA, granted, ofB]);
    },
  },
  {
    name: "each key that one transaction sets with a time to live gets another lease",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [log.write(grantOf(3))]);
      const transaction = transactionOf(timedSet("a"), boundSet("b", 3), timedSet("c"), { kind: "get", key: "c" });
      const result = await written(machine, log.write(transaction));
      assert.ok(result.kind === "transaction");
      assert.deepEqual(result.results.at(-1), { kind: "get", entry: machine.get("c") });
      assert.deepEqual(
        leasesOf(machine).map(({ leaseId, keys }) => [leaseId, ...keys]),
        [
          [2, "a"],
          [3, "b"],
          [4, "c"],
        ],
      );
      assert.equal(machine.revision, 1);
    },
  },
  {
    name: "a key's own lease ends when the key is changed or deleted",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      const kept: string[] = [];
      for (let position = 0; position < UNBINDING_WRITE_COUNT; position += 1) {
        const key = `k/${position}`;
        const leaseId = log.nextIndex;
        await applied(machine, [log.write(timedSet(key))]);
        assert.deepEqual(keysOf(machine, leaseId), [key]);
        const [name, command, isKept] = unbindingWrites(key, machine.revision)[position] ?? assert.fail();
        await applied(machine, [log.write(command)]);
        assert.deepEqual(leasesOf(machine), [], name);
        if (isKept) kept.push(key);
        // The old deadline does not delete a key that was set again.
        log.logTimeMs += TTL_MS;
        await applied(machine, [log.command(expireOf(leaseId))]);
        assert.deepEqual([machine.get(key) !== undefined, machine.get(key)?.leaseId], [isKept, undefined], name);
      }
      assert.deepEqual(scannedKeys(machine, prefix("")), kept);
    },
  },
  {
    name: "when a key is bound again, its own lease ends, and a granted lease stays",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [log.write(grantOf(100)), log.write(timedSet("k"))]);
      assert.deepEqual(keysOf(machine, 2), ["k"]);
      await applied(machine, [log.write(timedSet("k", 2 * TTL_MS))]);
      assert.deepEqual([keysOf(machine, 2), keysOf(machine, 3)], [undefined, ["k"]]);
      assert.equal(machine.lease(3)?.ttlMs, 2 * TTL_MS);
      await applied(machine, [log.write(boundSet("k", 100))]);
      assert.deepEqual([keysOf(machine, 3), keysOf(machine, 100)], [undefined, ["k"]]);
      await applied(machine, [log.write(timedSet("k"))]);
      assert.deepEqual([keysOf(machine, 100), keysOf(machine, 5)], [[], ["k"]]);
    },
  },
  {
    name: "the new lease of a key can take the number of its old one",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      // Number 2 is taken, so the key set at index 2 gets lease 3. The set at index 3 asks for number 3 too.
      await applied(machine, [log.write(grantOf(2)), log.write(timedSet("k")), log.write(timedSet("k", 2 * TTL_MS))]);
      assert.deepEqual(
        leasesOf(machine).map(({ leaseId, ttlMs, keys }) => [leaseId, ttlMs, ...keys]),
        [
          [2, TTL_MS],
          [3, 2 * TTL_MS, "k"],
        ],
      );
    },
  },
  {
    name: "a refused transaction restores a lease whose number another key had taken",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      // Number 2 is taken, so "a" gets lease 3. At index 3, "b" takes that number after "a" has released it.
      await applied(machine, [log.write(grantOf(2)), log.write(timedSet("a"))]);
      const passing = transactionOf(plainSet("a"), timedSet("b", 2 * TTL_MS), boundSet("c", 999));
      await assertRefused(subject, machine, log, [[passing, "leaseNotFound"]]);
      assert.deepEqual([keysOf(machine, 3), machine.lease(3)?.ttlMs, machine.get("b")], [["a"], TTL_MS, undefined]);
    },
  },
  {
    name: "no key can be bound to a key's own lease, not even that key",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [log.write(timedSet("k")), log.write(plainSet("other"))]);
      await assertRefused(subject, machine, log, [
        [boundSet("other", 1), "leaseNotFound"],
        [boundSet("new", 1), "leaseNotFound"],
        [boundSet("k", 1), "leaseNotFound"],
        [transactionOf(timedSet("new"), plainSet("other"), boundSet("k", 1)), "leaseNotFound"],
        [grantOf(1), "leaseExists"],
      ]);
      assert.deepEqual([keysOf(machine, 1), machine.get("k")?.leaseId], [["k"], 1]);
    },
  },
  {
    name: "a key's own lease is revoked, renewed and expired like any other, and its key is deleted",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [log.write(timedSet("a")), log.write(timedSet("b"))]);
      const result = await written(machine, log.write(revokeOf(1)));
      assert.deepEqual(result, { kind: "leaseRevoke", revision: 3, wasGranted: true, deletedCount: 1 });
      log.logTimeMs += TTL_MS - 1;
      await applied(machine, [log.command(renewOf(2))]);
      log.logTimeMs += TTL_MS - 1;
      const early = await resultOf(machine, log.command(expireOf(1, 2)));
      assert.deepEqual(early, { kind: "leasesTouched", revision: 3, leaseIds: [] });
      log.logTimeMs += 1;
      const due = await resultOf(machine, log.command(expireOf(1, 2)));
      assert.deepEqual(due, { kind: "leasesTouched", revision: 4, leaseIds: [2] });
      assert.deepEqual([machine.get("a"), machine.get("b"), leasesOf(machine)], [undefined, undefined, []]);
    },
  },
  {
    name: "a refused transaction restores the leases of all keys with their deadlines",
    async run(subject) {
      const { machine, log } = await openEmpty(subject);
      await applied(machine, [
        log.write(grantOf(100)),
        log.write(timedSet("a")),
        log.write(timedSet("b")),
        log.write(timedSet("c")),
        log.write(boundSet("d", 100)),
      ]);
      log.logTimeMs += 700;
      const refused = transactionOf(
        plainSet("a"),
        timedSet("b", 2 * TTL_MS),
        { kind: "deleteRange", range: { kind: "range", start: "c", end: "e" } },
        boundSet("e", 100),
        timedSet("f"),
        boundSet("g", 999),
      );
      await assertRefused(subject, machine, log, [
        [refused, "leaseNotFound"],
        [refused, "leaseNotFound"],
      ]);
      assert.deepEqual(
        leasesOf(machine).map(({ leaseId, keys }) => [leaseId, ...keys]),
        [
          [2, "a"],
          [3, "b"],
          [4, "c"],
          [100, "d"],
        ],
      );
    },
  },
];
