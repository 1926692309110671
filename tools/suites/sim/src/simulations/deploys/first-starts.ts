import type { Copy } from "./copy.ts";
import type { Deployment, Step } from "./deployment.ts";

/** The ways in which a service starts for the first time. Each ends with instances that should become ready. */
export const COMMON_FIRST_STARTS: Readonly<Record<string, Step>> = {
  "empty directories": (deployment) => startAll(deployment),

  async interrupted(deployment) {
    const { random } = deployment;
    await startAll(deployment);
    const hasAgreed = (): boolean => deployment.copies.some(({ machine }) => machine.storage.founding !== undefined);
    await deployment.world.time.runUntil(hasAgreed, deployment.world.time.nowUs + 10_000_000);
    await deployment.pass(random.below(30));
    const copy = random.pick(deployment.copies);
    await deployment.stop([copy], "killed");
    if (deployment.hasOneName) copy.host = deployment.newHost();
    deployment.start(copy);
  },

  async "one copy grows"(deployment) {
    await runAlone(deployment);
    await startAll(deployment, true);
  },
};

/** The first starts with a list of members. Only a list lets instances refuse clones, or a missing number, at once. */
export const FIRST_STARTS: Readonly<Record<string, Step>> = {
  ...COMMON_FIRST_STARTS,

  async "cloned directories"(deployment) {
    const original = await runAlone(deployment);
    const clones = [deployment.add(undefined, original), deployment.add(undefined, original)];
    for (const copy of deployment.copies) deployment.start(copy);
    await refusal(deployment);
    await deployment.remove(clones, "close");
    await deployment.stop([original], "close");
    await startAll(deployment, true);
  },

  async "no number"(deployment) {
    if (deployment.hasOneName) {
      for (let count = 0; count < 3; count += 1) {
        deployment.start(deployment.add(), { hasNumber: false });
        await deployment.pass(deployment.random.below(2_000));
      }
      await refusal(deployment);
      await deployment.stop(deployment.copies, "close");
    }
    await startAll(deployment);
  },
};

async function startAll(deployment: Deployment, hasNumber = deployment.hasOneName): Promise<void> {
  const { random, voterCount, hasOneName } = deployment;
  const count = voterCount + (hasOneName ? random.pick([0, 0, 1, 3]) : 0);
  while (deployment.copies.length < count) deployment.add();
  const pauseMsMax = random.pick([1, 300, 2_000]);
  const order = [...random.shuffled(deployment.copies)];
  // Discovery finds only running instances. One with data must start before the empty ones are enough for a cluster.
  const position = order.findIndex(({ machine }) => machine.membership !== undefined);
  if (deployment.discovery !== undefined && position >= voterCount) order.unshift(...order.splice(position, 1));
  for (const copy of order) {
    await deployment.pass(random.below(pauseMsMax));
    deployment.start(copy, { hasNumber });
  }
}

async function runAlone(deployment: Deployment): Promise<Copy> {
  const copy = deployment.add();
  copy.open([], {});
  await deployment.ready();
  await deployment.pass(3_000);
  await deployment.stop([copy], "close");
  return copy;
}

function refusal(deployment: Deployment): Promise<void> {
  const isTold = (): boolean => deployment.copies.some((copy) => copy.refusal !== undefined);
  return deployment.until("advice", () => (isTold() ? undefined : "no copy is told what is wrong"));
}
