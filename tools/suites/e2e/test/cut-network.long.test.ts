/** A running node that some nodes cannot reach is told from one that has ended, by what the other nodes see. */
import type { NodeId } from "@aspenjs/ports";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { NamespacedCluster } from "../src/namespaced-cluster.ts";
import { namespaceProblem } from "../src/network-namespaces.ts";

const NODE_IDS: readonly NodeId[] = [1, 2, 3];
const WAIT = { timeout: 120_000, interval: 200 };

const problem = namespaceProblem();
if (problem !== undefined) console.log(`a cut network is skipped: ${problem}`);

describe.skipIf(problem !== undefined)("a cut network", () => {
  test("is told from a process that has ended, by the nodes that still hear it", { timeout: 400_000 }, async () => {
    const made = await NamespacedCluster.create(NODE_IDS);
    onTestFinished(() => made.close());
    await made.form(() => []);
    const { processes: formed, network: namespaces } = made;
    const client = await formed.connect({ deadlineMs: 60_000 });
    const { nodeId: leader } = await formed.leader(client);
    const [cut = 0, observer = 0] = NODE_IDS.filter((nodeId) => nodeId !== leader);
    const ticket = formed.ticket();
    // Packets from one follower no longer reach the other; the leader hears both.
    namespaces.cutOneWay(cut, observer);
    await vi.waitFor(async () => {
      const words = ["health", "--endpoint", formed.node(observer).address];
      const { exitCode, output } = await new CommandRun(words, { ticket }).ended();
      expect(exitCode).toBe(0);
      expect(output).toMatch(new RegExp(`notice: node ${cut}( \\(.+\\))? is silent`));
    }, WAIT);
    const wrapper = namespaces.wrapper(observer);
    await vi.waitFor(async () => {
      const { output } = await new CommandRun(["cluster", "status"], { ticket, wrapper }).ended();
      expect(output.replaceAll(/ \(\S+\)/g, "")).toContain(
        `node ${cut} answers node ${leader}, but not this machine: the network between them is cut`,
      );
    }, WAIT);
  });
});
