import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert } from "@aspenjs/runtime/internal";
import { drawFaultPlan, FaultInjector, GENERAL_FAULTS, Operator, type Route } from "@aspenjs/simulation/internal";
import { expectEntries } from "./acknowledged.ts";
import { addContent, expectMembers, scaleUp } from "./deploy-steps.ts";
import type { Deployment, Step } from "./deployment.ts";

/** The faults that need neither an operator nor clients of their own. */
const FAULT_NAMES = new Set([
  ...["kill-process", "kill-midway", "power-cut", "power-cut-everywhere", "pause-process", "stall-process"],
  ...["isolate-node", "isolate-leader", "split-cluster", "one-way-cut", "reset-connections", "bad-network"],
  ...["slow-disk", "state-disk-failure"],
]);
const CHAOS_MS = 10_000;

/** Steps in which faults, damaged data or full disks hit a deployment, between deploys or during them. */
export const TROUBLE_STEPS: Readonly<Record<string, Step>> = {
  async "faults while scaling up"(deployment) {
    const { world, random } = deployment;
    deployment.isHealthy = false;
    const injector = FaultInjector.withoutWorkload(world, new Operator(world, deployment.voterCount));
    const faults = GENERAL_FAULTS.filter(({ name }) => FAULT_NAMES.has(name));
    const startMs = Math.ceil(world.time.nowUs / 1_000);
    scaleUp(deployment);
    injector.schedule(drawFaultPlan(random, { faults, startMs, endMs: startMs + CHAOS_MS, pauseMs: 700 }));
    await deployment.pass(CHAOS_MS + 1);
    injector.healAll();
    await recover(deployment);
  },

  async "cut a copy off for long"(deployment) {
    const { world, random } = deployment;
    const { peerId } = random.pick(deployment.copies).machine;
    const routes = deployment.copies.flatMap(({ machine }): Route[] => [
      [peerId, machine.peerId],
      [machine.peerId, peerId],
    ]);
    const heal = random.below(2) === 0 ? world.network.cut(routes) : world.network.sever(routes);
    await deployment.pass(random.between(4_000, 30_000));
    heal();
    await recover(deployment);
  },

  async "damage the snapshots"(deployment) {
    const old = deployment.random.pick(deployment.copies);
    await deployment.remove([old], "close");
    await addContent(deployment);
    deployment.load.isPaused = true;
    for (const copy of deployment.copies) {
      await deployment.use("liveness", async () => copy.machine.node?.controller.triggerSnapshot(), copy);
      const bytes = copy.stateDisk.snapshot?.bytes;
      assert(bytes !== undefined, "a snapshot was taken");
      flipBit(bytes, deployment.random);
    }
    deployment.start(deployment.add());
    await deployment.ready();
    deployment.load.isPaused = false;
  },

  async "fill a disk"(deployment) {
    const { storage } = deployment.random.pick(deployment.copies).machine;
    const { availableBytes } = storage;
    // This is less than the reserve of free space, so the disk counts as full but still has room for the log.
    storage.availableBytes = 100 * 1_048_576;
    await deployment.pass(4_000);
    await deployment.use("space", async ({ client }) => {
      // The key must be new, because a full cluster still accepts a write that replaces as much as it adds.
      const refusal = await client.put("too much", "data").catch((error: unknown) => error);
      deployment.expect("space", AspenError.isCode(refusal, "resource_exhausted"), "a full cluster takes more data");
      await client.delete("more");
    });
    storage.availableBytes = 0;
    await deployment.pass(2_000);
    storage.availableBytes = availableBytes;
    await deployment.use("space", ({ client }) => client.put("more", "data"));
    await recover(deployment);
  },

  async "start on a full disk"(deployment) {
    await addContent(deployment);
    await deployment.remove([deployment.random.pick(deployment.copies)], "close");
    const copy = deployment.add();
    const { storage, nodeId } = copy.machine;
    const { availableBytes } = storage;
    storage.availableBytes = 0;
    deployment.start(copy);
    await deployment.pass(6_000);
    deployment.expect("space", !copy.running && !deployment.voters.includes(nodeId), "a copy without room takes part");
    storage.availableBytes = availableBytes;
  },

  async "change a stored key"(deployment) {
    const copy = deployment.random.pick(deployment.copies);
    const stored = () => copy.stateDisk.contents.table.get("compared");
    await deployment.use("liveness", ({ client }) => client.put("compared", "right"));
    await deployment.pass(1_000);
    await deployment.stop([copy], "killed");
    const entry = stored();
    assert(entry !== undefined, "every member has applied the key");
    copy.stateDisk.contents.table.put({ ...entry, value: new Uint8Array() });
    deployment.start(copy);
    await deployment.until("comparison", () => (stored()?.value.byteLength === 0 ? "a wrong state stays" : undefined));
  },

  async "damage the large values"(deployment) {
    await addContent(deployment);
    const { catalog, files } = deployment.random.pick(deployment.copies).machine.storage.blobs;
    for (const { place } of catalog.list({ after: undefined, count: Infinity })) {
      if (place.kind !== "file") continue;
      const content = await files.openPartial(place.file);
      await content.write({ pairs: [], wrongGroups: [], groups: [{ group: 0, bytes: Uint8Array.of(0) }] });
    }
    await deployment.use("large-values", ({ client }) => client.blobs.startVerification());
    await deployment.pass(4_000);
  },
};

/**
 * Waits until membership and documents are complete again. This must precede the next step, because an instance that
 * was cut off may hold the only replica of some document entries.
 */
async function recover(deployment: Deployment): Promise<void> {
  await deployment.pass(5_000);
  await deployment.votersRun();
  await expectMembers(deployment);
  for (const copy of deployment.copies) await expectEntries(deployment, copy);
}

function flipBit(bytes: Uint8Array, random: SeededRandom): void {
  const position = random.below(bytes.byteLength);
  bytes[position] = (bytes[position] ?? 0) ^ 1;
}
