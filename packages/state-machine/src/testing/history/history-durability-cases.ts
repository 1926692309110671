import assert from "node:assert/strict";
import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { stateMachineLimits } from "../../limits.ts";
import { applied, historyOf, installFrom, takenSnapshot } from "../applying.ts";
import { expireOf, plainSet, prefixOf, rangeDeletion, timedSet, transactionOf, TTL_MS } from "../commands.ts";
import { LogScript } from "../log-script.ts";
import type { StateMachineReplica, StateMachineSubject } from "../state-machine-subject.ts";

const MIB = 1_048_576;

/**
 * Appends a mix of commands to the log: sets, deletions, range deletions, expiries, and commands that take no revision.
 */
function fill(log: LogScript, rounds: number): LogScript {
  for (let i = 0; i < rounds; i += 1) {
    log.set(`k/${i % 7}`, `value ${i}`.repeat(i % 40));
    log.write(transactionOf(timedSet(`timed/${i}`), { kind: "delete", key: `k/${i % 3}` }));
    log.write(transactionOf(plainSet("y"), rangeDeletion(prefixOf(`k/${i % 5}`))));
    log.write({ kind: "delete", key: "missing" });
    log.logTimeMs += TTL_MS / 4;
    log.command(expireOf(...Array.from({ length: log.nextIndex }, (_, number) => number + 1)));
  }
  return log;
}

async function applyRest({ machine }: StateMachineReplica, log: LogScript): Promise<void> {
  await applied(machine, log.after(machine.appliedState.lastApplied.index));
}

async function assertSame(one: StateMachineReplica, other: StateMachineReplica): Promise<void> {
  assert.equal(one.machine.firstRevision, other.machine.firstRevision);
  assert.deepEqual(historyOf(one.machine), historyOf(other.machine));
  assert.equal(await one.machine.checksum(), await other.machine.checksum());
}

export const historyDurabilityCases: readonly AcceptanceCase<StateMachineSubject>[] = [
  {
    name: "the history survives a restart, and continues like that of a machine that never stopped",
    async run(subject) {
      const replica = await subject.openReplica();
      const steady = await subject.openReplica();
      const log = new LogScript();
      for (let run = 0; run < 4; run += 1) {
        await applyRest(replica, fill(log, 10));
        const history = historyOf(replica.machine);
        await replica.restart();
        assert.deepEqual(historyOf(replica.machine), history);
        assert.equal(history.length, replica.machine.revision);
      }
      for (const entry of log.entries) await applied(steady.machine, [entry]);
      await assertSame(replica, steady);
    },
  },
  {
    name: "after a power cut the history matches the state, and applying the rest of the log restores it",
    async run(subject) {
      const replica = await subject.openReplica();
      const steady = await subject.openReplica();
      const log = fill(new LogScript(), 10);
      await applyRest(replica, log);
      await replica.machine.flush();
      const flushed = historyOf(replica.machine);
      await applyRest(replica, fill(log, 10));
      await replica.restartAfterPowerCut();
      assert.deepEqual(historyOf(replica.machine).slice(0, flushed.length), flushed);
      await applyRest(replica, fill(log, 2));
      await applyRest(steady, log);
      await assertSame(replica, steady);
    },
  },
  {
    name: "a snapshot replaces the history",
    async run(subject) {
      const donor = await subject.openReplica();
      const target = await subject.openReplica();
      const log = fill(new LogScript(), 4);
      await applyRest(target, log);
      await applyRest(donor, fill(log, 10));
      await takenSnapshot(donor.machine);
      await installFrom(donor.machine, target.machine);
      await assertSame(target, donor);
      await target.restart();
      fill(log, 4);
      for (const replica of [donor, target]) await applyRest(replica, log);
      await assertSame(target, donor);
    },
  },
  {
    name: "MH4: beyond its bytes the history drops the oldest revisions, also after a restart",
    async run(subject) {
      const replica = await subject.openReplica();
      const log = new LogScript();
      const set = () => log.write({ kind: "set", key: `large/${log.nextIndex}`, value: new Uint8Array(MIB) });
      const mebibytes = stateMachineLimits.historyBytesMax / MIB;
      for (let count = 0; count < mebibytes; count += 1) await applied(replica.machine, [set()]);
      // Each revision is a little larger than its value of 1 MiB, so the history has had to drop the first one.
      assert.equal(replica.machine.firstRevision, 2);
      assert.deepEqual(replica.machine.changesFrom(1, 1), { kind: "compacted", firstRevision: 2 });
      await replica.restart();
      assert.equal(replica.machine.firstRevision, 2);
      await applied(replica.machine, [set(), set()]);
      assert.equal(replica.machine.firstRevision, 4);
      assert.equal(replica.machine.revision, mebibytes + 2);
    },
  },
  {
    name: "MH4: any next command drops revisions older than an hour of log time, except the newest one",
    async run(subject) {
      const replica = await subject.openReplica();
      const { historyAgeMsMax } = stateMachineLimits;
      const log = new LogScript();
      await applied(replica.machine, [log.set("a", "1")]);
      log.logTimeMs += 1;
      await applied(replica.machine, [log.set("b", "1"), log.set("b", "2")]);
      log.logTimeMs += historyAgeMsMax - 1;
      await applied(replica.machine, [log.write({ kind: "delete", key: "missing" })]);
      assert.equal(replica.machine.firstRevision, 1);
      log.logTimeMs += 1;
      await applied(replica.machine, [log.write({ kind: "delete", key: "missing" })]);
      assert.equal(replica.machine.firstRevision, 2);
      await replica.restart();
      assert.equal(replica.machine.firstRevision, 2);
      log.logTimeMs += 10 * historyAgeMsMax;
      await applied(replica.machine, [log.write({ kind: "delete", key: "missing" })]);
      assert.deepEqual([replica.machine.firstRevision, replica.machine.revision], [3, 3]);
      await replica.restart();
      await applied(replica.machine, [log.set("c", "1")]);
      assert.deepEqual([replica.machine.firstRevision, replica.machine.revision], [4, 4]);
    },
  },
];
