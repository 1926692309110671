/** Steps in which instances cannot reach each other, or the destination. */
import { Group } from "./group.ts";
import type { Instance } from "./instance.ts";
import { AFTER_CRASH_MS, AT_ONCE_MS, ELECTION_MS, type RestoreRun } from "./restore-run.ts";
import { awaitCleanUp, CRASHES, FAULTS, restart, type RestoreStep } from "./restore-steps.ts";

export const PARTITION_STEPS: Readonly<Record<string, RestoreStep>> = {
  async "cut the leader off from the others"(run) {
    const { random, service } = run;
    const leader = await busyLeader(run);
    const heal = cut(run, [[leader], service.instances.filter((each) => each !== leader)]);
    leader.fault = random.pick([undefined, undefined, ...FAULTS]);
    await run.pass(ELECTION_MS);
    const electedMs = run.nowMs;
    await run.rush(random.between(6_000, 14_000));
    // The old leader may store a late file, which overlaps those of the new one.
    leader.fault = undefined;
    run.promiseLagged(leader.cluster, electedMs);
    const isCrash = random.below(3) === 0;
    if (!isCrash) {
      heal();
      await run.pass(random.below(3_000));
      await run.serves(AT_ONCE_MS);
    }
    await service.loseDisks(isCrash ? random.pick(CRASHES) : "close");
    if (isCrash) heal();
    await restart(run, isCrash ? AFTER_CRASH_MS : AT_ONCE_MS);
  },

  async "cut all instances off from each other"(run) {
    const { random, service } = run;
    const { cluster } = await busyLeader(run);
    const heal = cut(
      run,
      service.instances.map((each) => [each]),
    );
    const storable = service.instances.map(({ storableState }) => storableState);
    const how = random.pick(["close", ...CRASHES] as const);
    if (how === "close") await run.pass(random.below(3_000));
    else for (const state of storable) await run.storesWithoutLeader(cluster, state);
    for (const state of storable) cluster.promise({ state });
    if (how === "close") cluster.promise({ documentWriteCount: cluster.documentWrites.length });
    await service.loseDisks(how);
    heal();
    await restart(run, how === "close" ? AT_ONCE_MS : AFTER_CRASH_MS);
  },

  async "cut the leader off from the destination"(run) {
    const { random, service } = run;
    const leader = await busyLeader(run);
    leader.fault = random.pick(FAULTS);
    // The followers store these changes when they stop, as long as their histories reach back far enough.
    await run.pass(random.below(6_000));
    for (const each of service.instances) if (each !== leader) leader.cluster.promise({ state: each.storableState });
    await service.loseDisks("close");
    await restart(run, AFTER_CRASH_MS);
  },

  async "let faults come and go"(run) {
    const { random, service, model } = run;
    await busyLeader(run);
    model.isRegular = false;
    for (let count = 6; count > 0; count -= 1) {
      const ends = [await beginFault(run), await beginFault(run)];
      await run.rush(random.below(random.pick([1_000, 5_000, 13_000])), 0);
      for (const end of ends) end();
      await run.pass(random.below(random.pick([100, 2_000])));
    }
    const isSettled = random.below(4) > 0;
    if (isSettled) await run.serves(AT_ONCE_MS);
    await service.loseDisks(isSettled ? "close" : random.pick(CRASHES));
    await restart(run, AFTER_CRASH_MS);
    model.isRegular = true;
  },

  async "replace a cluster that cannot reach the destination"(run) {
    const { random, service: old } = run;
    const leader = await busyLeader(run);
    old.fault = random.pick(FAULTS);
    run.service = new Group(run);
    await restart(run, AFTER_CRASH_MS);
    await run.use("liveness", (running) => leader.write(running, "newKey"), leader);
    await run.pass(random.below(run.model.everyMs));
    old.fault = undefined;
    await expectReadOnly(run, old);
    await restoreBeside(run, old);
  },

  async "bring the old cluster back"(run) {
    const { random, model } = run;
    const old = await replace(run);
    await run.pass(random.below(model.everyMs));
    const { cluster } = random.pick(old.instances);
    const { acknowledgedCount } = cluster;
    old.start();
    await expectReadOnly(run, old);
    run.expect(
      "write-after-replacement",
      cluster.acknowledgedCount === acknowledgedCount,
      "the old cluster accepts a write",
    );
    await run.backsUp(model.keep);
    await restoreBeside(run, old);
  },

  async "choose the old cluster again"(run) {
    const { random, model } = run;
    const old = await replace(run);
    const successor = run.service;
    old.start();
    await expectReadOnly(run, old);
    const instance = random.pick(old.instances);
    model.noteChosen(instance.cluster);
    run.service = old;
    await run.use("liveness", ({ client }) => client.resumeWrites(), instance);
    await run.backsUp();
    await expectReadOnly(run, successor);
    await run.serves(AT_ONCE_MS);
    await restoreBeside(run, successor);
  },
};

/** Returns the leader at a moment of many writes, just before a fault. */
async function busyLeader(run: RestoreRun): Promise<Instance> {
  await awaitCleanUp(run);
  await run.hasOwnBackup();
  await run.rush(run.random.below(3_000), 500);
  const leader = await run.first(({ machine }) => machine.isLeading);
  run.endSteadiness(leader);
  return leader;
}

/** Begins a fault that hits the leader more often than the others. @returns a function that ends it */
async function beginFault(run: RestoreRun): Promise<() => void> {
  const { random, service } = run;
  const leaders = service.instances.filter(({ machine }) => machine.isLeading);
  const victim = random.pick([...service.instances, ...leaders, ...leaders, ...leaders]);
  const kind = random.pick(["cut", "destination", "whole destination", "stop", "pause", "clock"] as const);
  run.world.trace.note("fault", victim.machine.name, kind);
  if (kind === "cut") return cut(run, [[victim], service.instances.filter((each) => each !== victim)]);
  if (kind === "pause") return victim.machine.process?.pause() ?? (() => {});
  if (kind === "clock") {
    const byMs = random.pick([-1, 1]) * random.pick([5_000, 7_200_000]);
    victim.machine.machineClock.jumpWall(byMs);
    return () => victim.machine.machineClock.jumpWall(-byMs);
  }
  if (kind === "stop") {
    await run.stop([victim], random.pick(CRASHES));
    return () => service.start([victim]);
  }
  const target = kind === "destination" ? victim : service;
  target.fault = random.pick(FAULTS);
  return () => (target.fault = undefined);
}

/** Stops all bytes between the sides. @returns a function that ends this */
function cut(run: RestoreRun, sides: readonly (readonly Instance[])[]): () => void {
  const { conditions } = run.world.network;
  const ends = sides.flatMap((side) => {
    const others = sides.filter((other) => other !== side).flat();
    return side.flatMap((from) => others.map((to) => conditions.stall(from.machine.peerId, to.machine.peerId)));
  });
  return () => {
    for (const end of ends) end();
  };
}

/** Stops the service and keeps its disks, and restores it on other instances. @returns the old group */
async function replace(run: RestoreRun): Promise<Group> {
  const { service: old, random } = run;
  await run.rush(random.below(2_000));
  await run.stop(old.instances, random.pick(["close", "close", "powerCut"]));
  run.service = new Group(run);
  await restart(run, AFTER_CRASH_MS);
  return old;
}

/** Waits until a group has committed its replacement, and lets its clients write on, also under another leader. */
async function expectReadOnly(run: RestoreRun, group: Group): Promise<void> {
  const { random } = run;
  const { cluster } = random.pick(group.instances);
  await run.within(AFTER_CRASH_MS, "replacement", () =>
    cluster.replacedRevision === undefined ? "the replaced cluster goes on" : undefined,
  );
  await run.first(({ warnings }) => warnings.some((text) => text.includes("is read-only")), group.instances);
  await run.serves(AT_ONCE_MS, group);
  await run.rush(1_000, 0, group);
  // Only the mark in the state can tell the next leader.
  group.fault = "outage";
  await run.stop([await run.first(({ machine }) => machine.isLeading, group.instances)], random.pick(CRASHES));
  group.start();
  await run.serves(AT_ONCE_MS, group);
  await run.rush(3_000, 0, group);
  group.fault = undefined;
}

/** Loses the disks of the service. The restore must not bring back the replaced group, which may still run. */
async function restoreBeside(run: RestoreRun, replaced: Group): Promise<void> {
  const endsFirst = run.random.below(2) === 0;
  if (endsFirst) await replaced.loseDisks("close");
  await run.service.loseDisks("close");
  await restart(run, AFTER_CRASH_MS);
  if (!endsFirst) await replaced.loseDisks("close");
}
