import type { Route } from "@aspenjs/simulation/internal";
import { expectValues } from "./acknowledged.ts";
import type { Copy } from "./copy.ts";
import { addContent, disturb, scaleUp, surplusOf } from "./deploy-steps.ts";
import type { Deployment, Step } from "./deployment.ts";

const OUTAGE_MS = 10_000;
/** How long an instance may keep running after all instances have been told to close. */
const LAST_STOP_MS_MAX = 8_000;
/** Signals that an orchestrator sends together arrive within this time. */
const TOGETHER_MS = 500;

/** Steps in which so many instances stop that the rest have no majority, or in which the rest cannot be reached. */
export const LEAVING_STEPS: Readonly<Record<string, Step>> = {
  async "drain a majority"(deployment) {
    const { random, voterCount } = deployment;
    await removeSpares(deployment);
    await addContent(deployment);
    const drained = random.shuffled(deployment.copies).slice(0, random.between((voterCount + 1) / 2, voterCount - 1));
    const trouble = random.pick(["none", "outage", "busy"] as const);
    if (trouble === "outage") {
      cutOff(deployment, random.pick([drained, random.shuffled(deployment.copies).slice(0, 1)]));
    }
    if (trouble === "busy") disturb(deployment);
    deployment.close(drained);
    await deployment.pass(random.below(5_000));
    for (const _copy of drained) deployment.start(deployment.add());
    await deployment.ready();
    await deployment.down(drained);
    await expectValues(deployment);
  },

  async "drain a majority, and no successor comes"(deployment) {
    const { random, voterCount } = deployment;
    await removeSpares(deployment);
    const drained = random.shuffled(deployment.copies).slice(0, (voterCount + 1) / 2);
    deployment.isHealthy = false;
    await deployment.stop(drained, "close");
    const kept = drained.filter(isToldToKeep);
    deployment.expect("hand-over", kept.length > 0, "the majority has left, and no program is told to keep its disk");
    // The other stopped instances lose their disks, because their programs were not warned to keep them.
    deployment.close(drained.filter((copy) => !kept.includes(copy)));
    for (const copy of drained) deployment.start(kept.includes(copy) ? copy : deployment.add());
    await deployment.ready();
    await expectValues(deployment);
  },

  async "scale down through an outage"(deployment) {
    const surplus = await surplusOf(deployment);
    cutOff(deployment, surplus);
    await deployment.remove(surplus, "close");
    await deployment.pass(OUTAGE_MS);
    await expectValues(deployment);
  },

  async "surge on a slow link"(deployment) {
    const { world, random, voterCount } = deployment;
    await removeSpares(deployment);
    await addContent(deployment);
    deployment.load.isPaused = true;
    await deployment.pass(3_000);
    const old = random.shuffled(deployment.copies).slice(0, (voterCount + 1) / 2);
    const valueCount = deployment.load.values.size;
    const restore = world.network.conditions.overrideQuality({ ...world.quality, bytesPerMs: 50 });
    const fresh = old.map(() => deployment.add());
    for (const copy of fresh) deployment.start(copy);
    await deployment.ready();
    for (const { machine } of fresh) {
      const { length } = machine.storage.blobs.catalog.list({ after: undefined, count: Infinity });
      deployment.expect(
        "ready",
        length >= valueCount,
        `${machine.name} is ready with ${length} of ${valueCount} values`,
      );
    }
    await deployment.remove(old, "close");
    restore();
    deployment.load.isPaused = false;
    await expectValues(deployment);
  },

  async "stop for the night"(deployment) {
    const { world, random, copies } = deployment;
    if (random.below(3) > 0) scaleUp(deployment);
    await deployment.votersRun();
    await deployment.pass(2_000);
    const { voters } = deployment;
    const [founders, spares] = [copies.filter(({ machine }) => voters.includes(machine.nodeId)), sparesOf(deployment)];
    const lateMs = random.pick([0, TOGETHER_MS, 8_000]);
    deployment.isHealthy = false;
    for (const copy of founders) copy.close();
    await deployment.pass(lateMs);
    const lastUs = world.time.nowUs;
    await deployment.stop(spares, "close");
    await deployment.down(founders);
    const tookMs = (world.time.nowUs - lastUs) / 1_000;
    deployment.expect("hand-over", tookMs < LAST_STOP_MS_MAX, `all copies have closed, and one ran for ${tookMs} ms`);
    // Only the former voters start at first, so the service has fewer instances than it had in the evening.
    deployment.copies = [...founders];
    for (const copy of founders) deployment.start(copy);
    if (lateMs <= TOGETHER_MS) await deployment.ready();
    else await deployment.until("advice", () => lackOfAdvice(founders));
    deployment.copies.push(...spares);
    for (const copy of spares) deployment.start(copy);
  },
};

function lackOfAdvice(copies: readonly Copy[]): string | undefined {
  const unadvised = copies.find(({ running, waitsFor }) => !running && !waitsFor.includes("stopped later"));
  return unadvised && `${unadvised.machine.name} is not told which copies to start: ${unadvised.waitsFor}`;
}

function isToldToKeep({ warnings }: Copy): boolean {
  return warnings.some((warning) => /keep (its|this) directory/i.test(warning));
}

function sparesOf({ copies, voters }: Deployment): Copy[] {
  return copies.filter(({ machine }) => !voters.includes(machine.nodeId));
}

export async function removeSpares(deployment: Deployment): Promise<void> {
  await deployment.remove(sparesOf(deployment), "close");
  await deployment.votersRun();
}

/** Cuts these instances off from all other instances that run now, for `OUTAGE_MS`. */
function cutOff(deployment: Deployment, separated: readonly Copy[]): void {
  const { world, random, copies } = deployment;
  const others = copies.filter((copy) => !separated.includes(copy));
  const routes = separated.flatMap(({ machine: { peerId } }) =>
    others.flatMap(({ machine }): Route[] => [
      [peerId, machine.peerId],
      [machine.peerId, peerId],
    ]),
  );
  deployment.isHealthy = false;
  world.time.after(OUTAGE_MS * 1_000, random.below(2) === 0 ? world.network.cut(routes) : world.network.sever(routes));
}
