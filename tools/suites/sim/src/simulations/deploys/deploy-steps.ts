import type { NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { Copy, Running } from "./copy.ts";
import type { Deployment, Step } from "./deployment.ts";

const COPIES_MAX = 8;
/** The time in which a node reports its address, the leader writes it to the registry, and all nodes apply that. */
const REGISTRY_UPDATE_MS = 5_000;
const ENDS = ["close", "close", "killed", "powerCut"] as const;

/** The steps of a deploy during which enough instances stay ready. `LEAVING_STEPS` has those in which too few stay. */
export const DEPLOY_STEPS: Readonly<Record<string, Step>> = {
  "scale up": async (deployment) => scaleUp(deployment),

  async "scale down at once"(deployment) {
    const surplus = await surplusOf(deployment);
    if (deployment.random.below(3) > 0) disturb(deployment);
    await deployment.remove(surplus, "close");
    // Waits until the longest pause that `disturb` may have started is over.
    await deployment.pass(3_000);
    deployment.retired.push(...surplus);
  },

  async "scale down one by one"(deployment) {
    for (const copy of await surplusOf(deployment)) {
      const how = deployment.random.pick(ENDS);
      await deployment.remove([copy], how);
      deployment.retired.push(copy);
      if (how !== "close") await deployment.votersRun();
    }
  },

  async "return with an old directory"(deployment) {
    const [copy] = await surplusOf(deployment);
    assert(copy !== undefined, "there is a surplus copy");
    await deployment.remove([copy], deployment.random.pick(ENDS));
    await expectMembers(deployment);
    deployment.copies.push(copy);
    deployment.start(copy);
  },

  "replace all, the new one first": (deployment) =>
    replaceAll(deployment, async (old, how) => {
      deployment.start(deployment.add(), { listed: deployment.copies.filter((copy) => copy !== old) });
      await deployment.ready();
      await deployment.remove([old], how);
    }),

  "replace all, the old one first": (deployment) =>
    replaceAll(deployment, async (old, how) => {
      const writeAndDie = async (running: Running): Promise<void> => {
        await deployment.load.putEntry(running);
        if (how !== "close") deployment.world.time.after(0, () => old.kill(how));
      };
      await deployment.use("documents", writeAndDie, old);
      await deployment.remove([old], how);
      deployment.start(deployment.add(deployment.random.pick([old.host, undefined])));
      await deployment.ready();
    }),

  async "restart one"(deployment) {
    const { random, voters } = deployment;
    const copy = random.pick(deployment.copies);
    await deployment.stop([copy], random.pick(ENDS));
    await deployment.pass(random.below(3_000));
    deployment.start(copy);
    await deployment.votersRun();
    const isSame = deployment.voters.join() === voters.join();
    deployment.expect(
      "members",
      isSame,
      `a restart changed the voters ${voters.join()} to ${deployment.voters.join()}`,
    );
  },

  async "restart all at other addresses"(deployment) {
    const { random, copies } = deployment;
    deployment.isHealthy = false;
    await deployment.stop(copies, random.pick(ENDS));
    // The hosts are shuffled, so that some instances get the address that another instance had before.
    const hosts = random.shuffled(copies.flatMap(({ host }) => [host, deployment.newHost()]));
    for (const [position, copy] of copies.entries()) copy.host = hosts[position] ?? copy.host;
    for (const copy of copies) deployment.start(copy);
  },

  async "interrupt a join"(deployment) {
    const { random } = deployment;
    const copy = deployment.add();
    const restorePace = copy.machine.overridePace({ syncUsMin: 20_000, syncUsMax: 200_000, workUsMax: 100_000 });
    deployment.start(copy);
    await deployment.pass(random.below(random.pick([200, 1_500])));
    await deployment.stop([copy], random.pick(ENDS));
    await addContent(deployment, deployment.copies[0]);
    if (deployment.copies.length > COPIES_MAX || random.below(3) === 0) return deployment.remove([copy], "killed");
    await deployment.pass(random.below(3_000));
    deployment.start(copy);
    await deployment.ready();
    restorePace();
  },

  async "clone a member"(deployment) {
    // Without a list, a clone finds an original that has moved only if the copied registry has the new address.
    if (deployment.discovery !== undefined) await deployment.pass(REGISTRY_UPDATE_MS);
    const clone = deployment.add(undefined, deployment.random.pick(deployment.copies));
    deployment.start(clone);
    await deployment.until("one-cluster", () => (clone.refusal ? undefined : "the clone of a member is not refused"));
    await deployment.remove([clone], "killed");
  },

  async "roll a directory back"(deployment) {
    const copy = deployment.random.pick(deployment.copies);
    const snapshot = deployment.add(copy.host, copy);
    await deployment.remove([snapshot], "killed");
    await deployment.pass(3_000);
    await deployment.stop([copy], "close");
    copy.copyFrom(snapshot);
    // The rolled-back node may either catch up, or stop and ask for an empty directory.
    copy.machine.isDamaged = true;
    deployment.start(copy);
    await deployment.until("liveness", () => (copy.running || copy.isDown ? undefined : `it waits: ${copy.waitsFor}`));
    if (!copy.isDown) return;
    await deployment.remove([copy], "killed");
    deployment.start(deployment.add(copy.host));
  },
};

export function scaleUp(deployment: Deployment): void {
  const { random, copies, retired } = deployment;
  const before = copies.length;
  const count = Math.min(COPIES_MAX, before + random.pick([1, 1, 2, 3, 5]));
  while (copies.length < count) {
    const kept = random.below(2) === 0 ? retired.pop() : undefined;
    if (kept === undefined) deployment.add();
    else copies.push(kept);
  }
  for (const copy of copies.slice(before)) deployment.start(copy);
}

/** Waits until the members of the cluster are exactly the instances that should run. */
export function expectMembers(deployment: Deployment): Promise<void> {
  const textOf = (nodes: readonly { nodeId: NodeId }[]) =>
    nodes
      .map(({ nodeId }) => String(nodeId))
      .toSorted()
      .join(", ");
  return deployment.until("members", () => {
    const members = textOf(deployment.world.leader?.membership?.nodes ?? []);
    const running = textOf(deployment.copies.map(({ machine }) => machine));
    return members === running ? undefined : `the members are [${members}], and [${running}] run`;
  });
}

/** Writes more large values than a new instance would fetch by chance before the next instance is replaced. */
export async function addContent(deployment: Deployment, copy?: Copy): Promise<void> {
  const add = async (running: Running): Promise<void> => {
    for (let count = 0; count < 15; count += 1) await deployment.load.putLargeValue(running);
  };
  await deployment.use("liveness", add, copy);
}

/** Imitates a busy shutdown: within 100 ms, each instance either loses its connections or is paused for a while. */
export function disturb({ world, random, copies }: Deployment): void {
  for (const { machine } of copies) {
    world.time.after(random.below(100_000), () => {
      if (random.below(2) === 0) {
        for (const { machine: other } of copies) {
          if (other !== machine) world.network.reset(machine.peerId, other.peerId);
        }
      } else if (machine.process !== undefined) world.time.after(random.below(2_500_000), machine.process.pause());
    });
  }
}

export async function surplusOf(deployment: Deployment): Promise<readonly Copy[]> {
  if (deployment.copies.length === deployment.voterCount) scaleUp(deployment);
  await deployment.ready();
  return deployment.random.shuffled(deployment.copies).slice(deployment.voterCount);
}

async function replaceAll(
  deployment: Deployment,
  replace: (old: Copy, how: (typeof ENDS)[number]) => Promise<void>,
): Promise<void> {
  await addContent(deployment);
  const how = deployment.random.pick(ENDS);
  for (const old of deployment.random.shuffled(deployment.copies)) await replace(old, how);
}
