/** Each step begins and ends with a service that is ready, and that has a backup. */
import { Group } from "./group.ts";
import type { Instance } from "./instance.ts";
import { AFTER_CRASH_MS, AT_ONCE_MS, type RestoreRun } from "./restore-run.ts";

export const CRASHES = ["killed", "powerCut"] as const;
export const FAULTS = ["outage", "stall"] as const;
/** Empty instances that took a running node for an ended one would have restored after this time. */
export const TEMPTATION_MS = 95_000;
const DAY_MS = 86_400_000;

export type RestoreStep = (run: RestoreRun) => Promise<void>;

export const RESTORE_STEPS: Readonly<Record<string, RestoreStep>> = {
  async "lose all disks in a crash"(run) {
    await (run.random.below(2) === 0 ? duringUpload(run) : run.rush(run.random.between(5_000, 12_000)));
    await run.service.loseDisks(run.random.pick(CRASHES));
    await restart(run, AFTER_CRASH_MS);
  },

  async "lose all disks after a clean stop"(run) {
    await loseDisksCleanly(run);
    await restart(run, AT_ONCE_MS);
  },

  async "keep empty disks that know earlier clusters"(run) {
    await loseDisksCleanly(run);
    // These are the disks of instances that were killed before they got their first log entry.
    for (const [position, { machine }] of run.service.instances.entries()) {
      const { storage } = machine;
      storage.founding = run.random.pick([undefined, "the digest of a membership", "learned"]);
      if (storage.founding === "learned") Object.assign(storage.identity, { clusterId: `lost-${position}` });
    }
    await restart(run, AT_ONCE_MS);
  },

  async "kill the restorer"(run) {
    const restorer = await duringRestore(run);
    await interrupt(run, [restorer], run.random.below(2) === 0);
  },

  async "kill others during a restore"(run) {
    const { random, service } = run;
    const restorer = await duringRestore(run);
    const others = random.shuffled(service.instances.filter((each) => each !== restorer));
    await interrupt(run, others.slice(random.below(others.length)), random.below(2) === 0);
  },

  "lose the restorer when others know its cluster": (run) =>
    loseRestorerWhen(run, ({ moments }) => moments.has("learned")),

  "lose the restorer when others follow it": (run) =>
    loseRestorerWhen(run, ({ moments, machine }) => moments.has("learned") && (machine.node?.metrics().term ?? 0) > 0),

  async "kill the leader during uploads"(run) {
    for (let count = 0; count < 2; count += 1) {
      await run.stop([await duringUpload(run)], run.random.pick(CRASHES));
      await restart(run, AT_ONCE_MS);
    }
    await run.backsUp(2);
  },

  async "restart while the destination fails"(run) {
    const { random, service } = run;
    await duringUpload(run);
    service.fault = random.pick(FAULTS);
    await run.stop(service.instances, random.pick([...CRASHES, "close"]));
    await restart(run, AT_ONCE_MS);
    service.fault = undefined;
    await run.backsUp();
  },

  async "restore while the destination fails"(run) {
    const { random, service } = run;
    await (random.below(2) === 0 ? duringRestore(run) : loseDisksCleanly(run));
    service.start();
    for (let count = random.between(1, 3); count > 0; count -= 1) {
      service.fault = random.pick(FAULTS);
      await run.pass(random.below(random.pick([5_000, 40_000])));
      service.fault = undefined;
      await run.pass(random.below(2_000));
    }
    await run.serves(AFTER_CRASH_MS);
  },

  async "restore from a destination that forbids removals"(run) {
    run.destination.forbidsRemovals = true;
    await run.service.loseDisks("close");
    await restart(run, AFTER_CRASH_MS);
    run.destination.forbidsRemovals = false;
  },

  async "damage backups"(run) {
    const { model, destination } = run;
    await run.backsUp();
    // A cluster cleans up only while its backups succeed.
    await awaitCleanUp(run);
    run.damagesUploads = true;
    await run.pass(2 * model.everyMs);
    await loseDisksCleanly(run);
    run.damagesUploads = false;
    const stored = model.latest.history.filter(({ name }) => destination.namesOf("backup").includes(name));
    for (const backup of stored.slice(0, Math.min(model.keep, stored.length) - 1)) {
      destination.damage(backup.name);
      backup.state = "decayed";
      run.count("backups decayed");
    }
    // The changes of a cluster follow only its own backups, and a document may be in no other file than a backup.
    const { latest } = model;
    const intact = stored.find(({ state }) => state === "intact");
    if (intact !== undefined && intact !== stored[0]) {
      latest.promised = { ...intact.progress, ...(intact.cluster === latest && { state: latest.promised.state }) };
    }
    await restart(run, AT_ONCE_MS);
  },

  async "start without the setting to restore"(run) {
    const { service } = run;
    await loseDisksCleanly(run);
    service.restore = undefined;
    await service.startOneByOne();
    await run.first(({ waitsFor }) => waitsFor.includes('set backups.restore to "latest"'));
    await run.pass(10_000);
    await run.stop(service.instances, "close");
    service.restore = "latest";
    await restart(run, AT_ONCE_MS);
  },

  async "start a second group beside the cluster"(run) {
    const { random, service } = run;
    const staging = new Group(run);
    await staging.startOneByOne();
    if (random.below(2) === 0) {
      // The heartbeats stand still during a fault that hits both groups, and the empty group gets through first.
      await run.pass(random.below(10_000));
      service.fault = staging.fault = random.pick(FAULTS);
      await run.pass(80_000);
      staging.fault = undefined;
      await run.pass(random.below(2_000));
      service.fault = undefined;
      await run.pass(10_000);
    } else await run.pass(TEMPTATION_MS);
    await staging.loseDisks("close");
  },

  async "let two groups race"(run) {
    await (run.random.below(3) === 0 ? run.service.loseDisks("killed") : loseDisksCleanly(run));
    const second = new Group(run);
    const groups = [run.service, second];
    // An outage holds both groups until each has chosen its founder, so that their claims are close together.
    for (const group of groups) group.fault = "outage";
    for (const group of groups) group.start();
    await run.pass(8_000);
    for (const group of groups) group.fault = undefined;
    const restorer = await run.first("committed", [...run.service.instances, ...second.instances]);
    if (restorer.group === second) run.service = second;
    await run.serves(AT_ONCE_MS);
    await run.pass(5_000);
    for (const group of groups) if (group !== run.service) await group.loseDisks("close");
  },

  async "leave one survivor"(run) {
    const { random, service } = run;
    await run.hasOwnBackup();
    await run.rush(random.below(3_000));
    const survivor = random.pick(service.instances);
    await service.loseDisks(
      random.pick(CRASHES),
      service.instances.filter((each) => each !== survivor),
    );
    const { cluster, storableState } = survivor;
    // Either the survivor answers the new instances, or only its heartbeat tells of it.
    if (random.below(2) === 0) run.service = new Group(run);
    else service.fault = random.pick([undefined, "outage"]);
    await run.service.startOneByOne();
    await run.pass(5_000);
    service.fault = undefined;
    await run.storesWithoutLeader(cluster, storableState);
    await run.pass(TEMPTATION_MS);
    await service.loseDisks(
      "close",
      service.instances.filter(({ hasData }) => hasData),
    );
    await restart(run, AFTER_CRASH_MS);
  },

  async "set the wall clocks wrong"(run) {
    const { random, service, model } = run;
    model.isRegular = false;
    setClocks(service.instances, random.pick([-400, 400]) * DAY_MS);
    await run.backsUp(2);
    await loseDisksCleanly(run);
    await restart(run, AT_ONCE_MS);
    await run.backsUp(2);
    model.isRegular = true;
  },
};

export async function restart(run: RestoreRun, limitMs: number): Promise<void> {
  await run.service.startOneByOne();
  await run.serves(limitMs);
}

export async function loseDisksCleanly(run: RestoreRun): Promise<void> {
  await awaitCleanUp(run);
  await run.rush(run.random.below(1_000));
  await run.service.loseDisks("close");
}

/** Waits until the cluster has removed the life files that earlier steps have left, which would delay a restore. */
export async function awaitCleanUp(run: RestoreRun): Promise<void> {
  const { service, destination } = run;
  const isOwn = (nodeId: number): boolean => service.instances.some(({ machine }) => machine.nodeId === nodeId);
  await run.within(AFTER_CRASH_MS, "heartbeats", () => {
    const left = destination.livingNodeIds.find((nodeId) => !isOwn(nodeId));
    return left === undefined ? undefined : `the life file of node ${left} is not removed`;
  });
}

/** Returns the leader at some moment of its next upload or verification. */
async function duringUpload(run: RestoreRun): Promise<Instance> {
  for (const { moments } of run.service.instances) moments.delete("uploading");
  const leader = await run.first("uploading");
  await run.pass(run.random.below(run.random.pick([20, 200, 1_000])));
  return leader;
}

/** Begins a restore, and returns the restorer at some moment between its claim and the joins of the others. */
async function duringRestore(run: RestoreRun): Promise<Instance> {
  const { random, destination } = run;
  await loseDisksCleanly(run);
  run.service.start();
  const hasClaimed = ({ machine }: Instance): boolean => destination.livingNodeIds.includes(machine.nodeId);
  const restorer = await run.first(
    random.pick([hasClaimed, "unpacking", "unpacked", "decided", "committed", "committed"] as const),
  );
  await run.pass(random.below(random.pick([1, 100, 1_500])));
  return restorer;
}

async function loseRestorerWhen(run: RestoreRun, isReached: (other: Instance) => boolean): Promise<void> {
  await loseDisksCleanly(run);
  run.service.start();
  const restorer = await run.first("committed");
  await run.first(isReached);
  await interrupt(run, [restorer], true);
}

async function interrupt(run: RestoreRun, victims: readonly Instance[], losesDisks: boolean): Promise<void> {
  const { random, service } = run;
  const how = random.pick(CRASHES);
  await (losesDisks ? service.loseDisks(how, victims) : run.stop(victims, how));
  await run.pass(random.between(1_000, random.pick([2_000, 20_000])));
  if (losesDisks && victims.some(({ hasData }) => hasData)) {
    // The members that are left may lack a majority. They would rightly wait for a recovery, so they are lost too.
    await service.loseDisks(
      how,
      service.instances.filter(({ hasData }) => hasData),
    );
  }
  await restart(run, AFTER_CRASH_MS);
}

function setClocks(instances: readonly Instance[], byMs: number): void {
  for (const { machine } of instances) machine.machineClock.jumpWall(byMs);
}
