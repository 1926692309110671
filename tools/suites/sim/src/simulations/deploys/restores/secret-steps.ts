/** Steps in which instances with different secrets share the destination. */
import { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { assert } from "@aspenjs/runtime/internal";
import { expectSoon } from "../acknowledged.ts";
import { Group } from "./group.ts";
import { AFTER_CRASH_MS, AT_ONCE_MS, type RestoreRun } from "./restore-run.ts";
import { awaitCleanUp, loseDisksCleanly, restart, TEMPTATION_MS, type RestoreStep } from "./restore-steps.ts";

/** How long empty instances take to restore a cluster that has left no life file. */
const RESTORE_MS = 15_000;

export const SECRET_STEPS: Readonly<Record<string, RestoreStep>> = {
  async "let another environment wait while the service is down"(run) {
    const staging = new Group(run, ClusterSecret.generate(run.random));
    await staging.startOneByOne();
    const isCrash = run.random.below(3) === 0;
    await (isCrash ? run.service.loseDisks("killed") : loseDisksCleanly(run));
    await run.pass(isCrash ? TEMPTATION_MS : RESTORE_MS);
    await run.first(({ waitsFor }) => waitsFor.includes("aspen-node restore"), staging.instances);
    await restart(run, AFTER_CRASH_MS);
    await staging.loseDisks("close");
  },

  async "run another environment at the destination"(run) {
    const { random, model } = run;
    await awaitCleanUp(run);
    const staging = new Group(run, ClusterSecret.generate(random));
    const stranger = model.addStranger(clusterIdOf(staging.secret));
    staging.restore = "none";
    const startsAlone = random.below(2) === 0;
    if (startsAlone) await run.service.loseDisks("close");
    await staging.startOneByOne();
    await run.serves(AT_ONCE_MS, staging);
    await run.backsUp(model.keep + 1, stranger);
    if (!startsAlone) await run.service.loseDisks("close");
    await restart(run, AT_ONCE_MS);
    await run.backsUp(model.keep + 1);
    await staging.loseDisks("close");
  },

  async "lose all disks during a rotation"(run) {
    const next = await beginRotation(run);
    await closeAndGive(run, run.random.pick([run.secret, next]));
    await restart(run, AT_ONCE_MS);
  },

  async "lose all disks after a rotation"(run) {
    const { secret: retired, service, random } = run;
    const next = await beginRotation(run);
    const instance = random.pick(service.instances);
    // Only a new client has a ticket that is signed with the new secret.
    const finish = async (): Promise<void> => {
      await using client = instance.machine.node?.createClient();
      await client?.rotateSecret({ step: "finish", secretName: retired.name() });
    };
    await run.use("secrets", finish, instance);
    if (random.below(2) === 0) await run.pass(random.below(run.model.everyMs));
    await closeAndGive(run, next);
    const outdated = new Group(run, retired);
    await outdated.startOneByOne();
    await run.pass(RESTORE_MS);
    await run.first(({ waitsFor }) => waitsFor.includes("has retired the secret"), outdated.instances);
    await restart(run, AT_ONCE_MS);
    await outdated.loseDisks("close");
  },
};

/** Returns the new secret as soon as both secrets are valid. */
async function beginRotation(run: RestoreRun): Promise<ClusterSecret> {
  await awaitCleanUp(run);
  const instance = run.random.pick(run.service.instances);
  const secretName = run.secret.name();
  await run.use("secrets", ({ client }) => client.rotateSecret({ step: "begin", secretName }), instance);
  await run.use(
    "secrets",
    async ({ client }) => {
      const { rotation } = await client.rotateSecret({ step: "look" });
      expectSoon(rotation.phase === "shared", "the members do not get the new secret");
    },
    instance,
  );
  const next = instance.machine.storage.secrets.held.secrets.find((secret) => secret.name() !== secretName);
  assert(next !== undefined, "every member holds a shared secret");
  return next;
}

/** Closes the service, and gives this secret to the empty instances that take its place. */
async function closeAndGive(run: RestoreRun, secret: ClusterSecret): Promise<void> {
  run.secret = run.service.secret = secret;
  await run.service.loseDisks("close");
}
