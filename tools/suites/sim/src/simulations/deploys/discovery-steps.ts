/** What happens only to instances that have no list of members, and find each other by discovery. */
import { assert } from "@aspenjs/runtime/internal";
import { DISCOVERY_DELAY_MS_MAX } from "./virtual-discovery.ts";
import type { Step } from "./deployment.ts";
import { COMMON_FIRST_STARTS } from "./first-starts.ts";
import { removeSpares } from "./leaving-steps.ts";

/** How long members may be unreachable, with a margin below the 10 s for which new instances wait for them (MF10). */
const UNREACHABLE_MS_MAX = 8_000;

export const DISCOVERY_FIRST_STARTS: Readonly<Record<string, Step>> = {
  ...COMMON_FIRST_STARTS,

  /** Each group is large enough to found a cluster, and finds the other group as late as discovery may. */
  async "two groups"(deployment) {
    const { discovery, random, voterCount } = deployment;
    assert(discovery !== undefined, "the run has discovery");
    const copies = Array.from({ length: 2 * voterCount }, () => deployment.add());
    const group = new Set(copies.slice(voterCount).map(({ machine }) => machine.peerId));
    const { delayMsOf } = discovery;
    discovery.delayMsOf = (from, to) =>
      group.has(from) === group.has(to) ? random.below(120) : DISCOVERY_DELAY_MS_MAX;
    for (const copy of copies) deployment.start(copy);
    await deployment.ready();
    discovery.delayMsOf = delayMsOf;
    await deployment.remove(random.shuffled(copies).slice(voterCount + 1), "close");
  },
};

export const DISCOVERY_STEPS: Readonly<Record<string, Step>> = {
  /** Enough empty instances for a cluster of their own hear of the members, but cannot connect to them at first. */
  async "scale up behind a firewall"(deployment) {
    const { world, random, voterCount } = deployment;
    await removeSpares(deployment);
    const members = deployment.copies.map(({ machine }) => machine.peerId);
    const fresh = Array.from({ length: voterCount }, () => deployment.add());
    const { conditions } = world.network;
    const ends = fresh.flatMap(({ machine: { peerId } }) =>
      members.flatMap((member) => [conditions.refuse(peerId, member), conditions.refuse(member, peerId)]),
    );
    for (const copy of fresh) deployment.start(copy, { hasNumber: true });
    await deployment.pass(random.between(UNREACHABLE_MS_MAX / 2, UNREACHABLE_MS_MAX));
    for (const end of ends) end();
    await deployment.ready();
    await deployment.remove(fresh.slice(1), "close");
  },
};
