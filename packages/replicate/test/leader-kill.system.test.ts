import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { amount } from "@aspenjs/helpers/amount";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "@aspenjs/helpers/free-ports";

const COUNT = amount({ small: 1_000, large: 3_000 });

function told<Value>(child: ChildProcess, name: string): Promise<Value> {
  return new Promise((resolve, reject) => {
    child.on("message", (message: Record<string, Value>) => name in message && resolve(message[name] as Value));
    child.on("exit", (code) => code !== null && code !== 0 && reject(new Error(`a node exited with ${code}`)));
  });
}

test("the counter is exact after kill -9 of the leader under load", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-replicate-"));
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const children: ChildProcess[] = [];
  onTestFinished(async () => {
    for (const child of children) child.kill("SIGKILL");
    await rm(root, { recursive: true, maxRetries: 5 });
  });
  const start = (position: number) => {
    const parameters = [join(root, `${position}`), peers[position] ?? "", `${COUNT}`, ...peers];
    const child = fork(join(import.meta.dirname, "programs/counter.ts"), parameters, {
      execArgv: ["--conditions=@aspenjs/source"],
    });
    children.push(child);
    return { child, results: told<number[]>(child, "results") };
  };
  const nodes = [0, 1, 2].map(start);
  const leader = await Promise.race(nodes.map(({ child }, position) => told(child, "isLeading").then(() => position)));
  const killed = nodes[leader]?.child as ChildProcess;
  killed.kill("SIGKILL");
  await once(killed, "exit");
  nodes[leader] = start(leader);
  const results = (await Promise.all(nodes.map((node) => node.results))).flat().sort((left, right) => left - right);
  expect(results).toEqual(Array.from({ length: 3 * COUNT }, (_, position) => position + 1));
  for (const { child } of nodes) {
    child.send("read");
    expect(await told(child, "total")).toBe(3 * COUNT);
  }
  // After close, nothing keeps a process running.
  const exits = nodes.map(({ child }) => once(child, "exit"));
  for (const { child } of nodes) child.disconnect();
  expect((await Promise.all(exits)).map(([code]) => code)).toEqual([0, 0, 0]);
}, 180_000);
