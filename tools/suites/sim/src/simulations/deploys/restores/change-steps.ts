/** Steps that test the files of changes, which follow each full backup. */
import { assert } from "@aspenjs/runtime/internal";
import { HISTORY_REVISIONS } from "./backup-model.ts";
import { Group } from "./group.ts";
import { ModelCluster } from "./model-cluster.ts";
import { AFTER_CRASH_MS, AT_ONCE_MS, DOCUMENTS_LAG_MS, type RestoreRun } from "./restore-run.ts";
import { awaitCleanUp, CRASHES, FAULTS, restart, TEMPTATION_MS, type RestoreStep } from "./restore-steps.ts";
import { revisionsOfName } from "./virtual-destination.ts";
import { copyVolume } from "./volume-copy.ts";

/** A period of full backups that does not end within a run. */
const NEVER_MS = 86_400_000;
/** Longer than the history keeps a change. */
const NIGHT_MS = 36_000_000;
/** How soon the leader must notice that the destination is back. */
const NOTICE_MS = 5_000;

export const CHANGE_STEPS: Readonly<Record<string, RestoreStep>> = {
  async "close the instances one by one"(run) {
    const { random, service } = run;
    await awaitCleanUp(run);
    await run.hasOwnBackup();
    await run.rush(random.below(2_000), 5_000);
    const pauseMsMax = random.pick([50, 500, 3_000]);
    for (const instance of random.shuffled(service.instances)) {
      instance.close();
      await run.pass(random.below(pauseMsMax));
    }
    await service.loseDisks("close");
    await restart(run, AT_ONCE_MS);
  },

  async "crash long after a full backup"(run) {
    const { random, service } = run;
    await restartWithoutSchedule(run);
    const instance = random.pick(service.instances);
    await run.use("liveness", (each) => instance.write(each, "document"), instance);
    await run.pass(DOCUMENTS_LAG_MS + random.below(5_000));
    await service.loseDisks(random.pick(CRASHES));
    await restartWithSchedule(run, AFTER_CRASH_MS);
  },

  async "run only for moments"(run) {
    const { random } = run;
    await awaitCleanUp(run);
    run.isIdle = true;
    for (let count = 3; count > 0; count -= 1) {
      await run.service.loseDisks("close");
      await restart(run, AT_ONCE_MS);
      const instance = random.pick(run.service.instances);
      const kind = random.pick(["newKey", "document", undefined] as const);
      if (kind !== undefined && count > 1) await run.use("liveness", (each) => instance.write(each, kind), instance);
    }
    run.isIdle = false;
  },

  async "lock the bucket"(run) {
    const { random, destination } = run;
    await awaitCleanUp(run);
    destination.forbidsRemovals = destination.forbidsOverwrites = true;
    const trial = random.pick(["close", "close", "crash", "second group"]);
    if (trial === "second group") {
      const second = new Group(run);
      await second.startOneByOne();
      await run.pass(TEMPTATION_MS);
      await second.loseDisks("close");
    } else await run.backsUp();
    await run.rush(random.below(2_000));
    await run.service.loseDisks(trial === "crash" ? random.pick(CRASHES) : "close");
    await restart(run, trial === "crash" ? AFTER_CRASH_MS : AT_ONCE_MS);
    await run.backsUp();
    await run.service.loseDisks("close");
    await restart(run, AT_ONCE_MS);
    destination.forbidsRemovals = destination.forbidsOverwrites = false;
  },

  async "let an outage outlast the history"(run) {
    const { history } = await openGap(run);
    const backupCount = history.length;
    await run.within(NOTICE_MS + run.backupLatencyMs, "backup-period", () =>
      history.length > backupCount ? undefined : "no full backup follows the gap",
    );
    await run.serves(AT_ONCE_MS);
    await run.rush(run.random.below(8_000));
    await run.service.loseDisks(run.random.pick(["close", "close", "killed"]));
    await restartWithSchedule(run, AFTER_CRASH_MS);
  },

  async "stop right after an outage that has outlasted the history"(run) {
    await openGap(run);
    await run.serves(AT_ONCE_MS);
    await run.service.loseDisks("close");
    await restartWithSchedule(run, AT_ONCE_MS);
  },

  async "run for a moment after a night"(run) {
    const { random, service } = run;
    await restartWithoutSchedule(run);
    await run.rush(random.below(2_000));
    await run.stop(service.instances, random.pick(["close", "killed"]));
    await run.pass(NIGHT_MS);
    await restart(run, AT_ONCE_MS);
    await run.rush(random.below(random.pick([100, 3_000])));
    await service.loseDisks("close");
    await restartWithSchedule(run, AT_ONCE_MS);
  },

  async "replace the instances one by one"(run) {
    const { random, service } = run;
    await awaitCleanUp(run);
    for (const instance of random.shuffled(service.instances)) {
      await run.rush(random.below(1_000));
      await service.loseDisks("close", [instance]);
      await restart(run, AFTER_CRASH_MS);
    }
    await run.rush(random.below(random.pick([100, 8_000])));
    await service.loseDisks(random.pick(["close", "close", "killed"]));
    await restart(run, AFTER_CRASH_MS);
  },

  async "damage a file of changes"(run) {
    const { random, destination } = run;
    await restartWithoutSchedule(run);
    const { latest } = run.model;
    const [backup] = latest.history;
    assert(backup !== undefined, "the cluster has a backup");
    await run.rush(random.between(5_000, 15_000));
    await run.service.loseDisks("close");
    const files = destination.namesOf("changes").flatMap((name) => {
      const revisions = revisionsOfName(name);
      return revisions !== undefined && revisions.to > backup.revision ? { name, ...revisions } : [];
    });
    const victim = random.pick(files);
    const isLost = random.below(2) === 0;
    if (isLost) destination.lose(victim.name);
    else destination.damage(victim.name);
    // The files of nodes that stop overlap, so others may lead past the victim.
    const others = files.filter((file) => file !== victim);
    const reached = new Set([victim.from]);
    for (const revision of reached) for (const { from, to } of others) if (from === revision) reached.add(to);
    const end = Math.max(...reached);
    latest.promised = backup.progress;
    latest.promise({ state: latest.newestState(({ revision }) => revision <= end) });
    run.count(end > victim.from ? "overlapping files needed" : "restores stopped before a file");
    await restartWithSchedule(run, AT_ONCE_MS);
    const known = (isLost ? others : files).map(({ to }) => to);
    const isShort =
      latest.newestState(({ revision }) => revision <= Math.max(...known)).revision > run.model.restoredRevision;
    const isTold = run.service.instances.some(({ hasWarnedOfLoss }) => hasWarnedOfLoss);
    run.expect("restored-loss", isTold || !isShort, "the restore does not say that it has left out changes");
  },

  async "go back to copies of the volumes"(run) {
    const { random, service, model, destination } = run;
    await restartWithoutSchedule(run);
    await run.stop(service.instances, "killed");
    const putBack = service.instances.map(copyVolume);
    const { state, origin, history, writes, promised, revision } = model.latest;
    const copy = new ModelCluster(state, { origin, history: [...history], writes: [...writes] });
    Object.assign(copy, { promised, revision });
    const before = destination.namesOf("changes");
    const diverge = async (): Promise<void> => {
      await restart(run, AT_ONCE_MS);
      await run.hasOwnBackup();
      await run.rush(random.below(6_000));
      await run.stop(service.instances, "close");
    };
    await diverge();
    const ofOriginal = destination.namesOf("changes").filter((name) => !before.includes(name));
    for (const each of putBack) each();
    model.noteCopied(random.pick(service.instances).machine.storage.identity.clusterId, copy);
    await diverge();
    await service.loseDisks("close");
    run.everyMs = model.everyMs;
    await service.startOneByOne();
    await run.first(({ waitsFor, hasData }) => hasData || waitsFor.includes("two copies of one cluster"));
    await run.pass(random.below(10_000));
    run.expect("restored-fork", model.latest === copy, "a restore chooses one of two copies by itself");
    for (const name of ofOriginal) destination.lose(name);
    await run.serves(AT_ONCE_MS);
  },
};

/** Lets the history drop changes during an outage of the destination. It returns at the end of that outage. */
async function openGap(run: RestoreRun): Promise<ModelCluster> {
  const { random, service } = run;
  await restartWithoutSchedule(run);
  service.fault = random.pick(FAULTS);
  const instance = random.pick(service.instances);
  const kinds = Array.from({ length: HISTORY_REVISIONS + 10 }, () => "transaction" as const);
  await run.use("liveness", (each) => Promise.all(kinds.map((kind) => instance.write(each, kind))), instance);
  // A leader keeps unstored changes in its memory, so they are gone only when it ends.
  await run.stop(service.instances, random.pick(CRASHES));
  await restart(run, AT_ONCE_MS);
  await run.pass(random.between(2_000, 20_000));
  service.fault = undefined;
  return instance.cluster;
}

/** Restarts the service so that only a gap can bring about another full backup. */
async function restartWithoutSchedule(run: RestoreRun): Promise<void> {
  await awaitCleanUp(run);
  await run.hasOwnBackup();
  await run.stop(run.service.instances, "close");
  run.everyMs = NEVER_MS;
  await restart(run, AT_ONCE_MS);
  // The stop may have interrupted a backup, which the next leader repeats.
  await run.pass(1_000 + run.backupLatencyMs);
}

function restartWithSchedule(run: RestoreRun, limitMs: number): Promise<void> {
  run.everyMs = run.model.everyMs;
  return restart(run, limitMs);
}
