import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { searchSeed } from "@aspenjs/seeds";
import { expect, onTestFinished, test } from "vitest";
import { historyViolations } from "../src/history/history-check.ts";
import { InstanceProcess } from "../src/instance-process.ts";
import { namespaceProblem, NetworkNamespaces } from "../src/network-namespaces.ts";
import type { RecordingInstance } from "./programs/recording-instance.ts";

type Instance = InstanceProcess<RecordingInstance>;

const PROGRAM = new URL("programs/recording-instance.ts", import.meta.url);
const WAITING = { timeout: 120_000, interval: 200 };
/** How long a minority goes on reading after the majority has changed the keys. */
const BEHIND_MS = 1_000;
const FAULTS = [
  { victim: "leader", isCut: true, isPaused: true },
  { victim: "leader", isCut: true, isPaused: false },
  { victim: "leader", isCut: false, isPaused: true },
  { victim: "follower", isCut: true, isPaused: false },
  { victim: "follower", isCut: false, isPaused: true },
] as const;

async function startInstances(voters: number) {
  const hosts = Array.from({ length: voters }, (_, place) => place + 1);
  const root = await mkdtemp(join(tmpdir(), "aspen-linearizable-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const network = new NetworkNamespaces(hosts, { hasClientLink: false });
  onTestFinished(() => network.close());
  const peers = hosts.map((host) => `${network.host(host)}:7600`);
  const shared = { peers, voters, secret: "5a".repeat(32), deadlineMs: WAITING.timeout, callDeadlineMs: 3_000 };
  const instances = hosts.map((host): Instance => {
    const options = { ...shared, listen: peers[host - 1], directory: join(root, String(host)) };
    return new InstanceProcess(PROGRAM, [JSON.stringify(options), `${searchSeed + host}`], network.wrapper(host));
  });
  for (const instance of instances) onTestFinished(() => instance.stop());
  await Promise.all(instances.map((instance) => instance.call("ready")));
  const cut = (one: Instance, other: Instance): void => {
    network.cutOneWay(instances.indexOf(one) + 1, instances.indexOf(other) + 1);
    network.cutOneWay(instances.indexOf(other) + 1, instances.indexOf(one) + 1);
  };
  return { instances, cut, heal: () => network.heal() };
}

async function expectProgress(instances: readonly Instance[], kind: "reads" | "changes", count: number): Promise<void> {
  const advance = async (instance: Instance): Promise<void> => {
    const look = async (): Promise<number> => (await instance.call("progress"))[kind];
    const before = await look();
    await expect.poll(look, WAITING).toBeGreaterThanOrEqual(before + count);
  };
  await Promise.all(instances.map(advance));
}

test.for([3, 5])(
  "the gets and writes of %i embedded instances are linearizable while a minority is cut off or paused",
  { timeout: 900_000 },
  async (voters, { skip }) => {
    const problem = namespaceProblem();
    skip(problem !== undefined, problem);
    const { instances, cut, heal } = await startInstances(voters);
    await Promise.all(instances.map((instance) => instance.call("begin")));
    for (const [round, { victim, isCut, isPaused }] of FAULTS.entries()) {
      const rotated = [...instances.slice(round % voters), ...instances.slice(0, round % voters)];
      // With five voters, a deposed leader keeps one follower, which goes on asking it for reads.
      const minority = rotated.slice(0, voters >> 1);
      const majority = rotated.slice(voters >> 1);
      const [leader] = victim === "leader" ? minority : majority;
      await expect.poll(() => leader?.call("lead"), WAITING).toBe(voters);
      await expectProgress(instances, "changes", 3);
      // A client's read may wait for its earlier writes, so a write that is stuck would hide stale reads.
      if (isCut) await Promise.all(minority.map((instance) => instance.call("stopWriting")));
      if (isPaused) for (const instance of minority) instance.process.kill("SIGSTOP");
      if (isCut) for (const one of minority) for (const other of majority) cut(one, other);
      await expectProgress(majority, "changes", 3);
      if (isPaused) for (const instance of minority) instance.process.kill("SIGCONT");
      await sleep(BEHIND_MS);
      heal();
      await Promise.all(minority.map((instance) => instance.call("resumeWriting")));
      await expectProgress(instances, "reads", 100);
    }
    const operations = (await Promise.all(instances.map((instance) => instance.call("end")))).flat();
    console.log(`embedded history: seed ${searchSeed}, ${operations.length} calls`);
    expect(historyViolations(operations).slice(0, 10)).toEqual([]);
  },
);
