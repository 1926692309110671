import { CountingWriter, readCounter } from "@aspenjs/e2e/counting-writer";
import type { NodeProcess } from "@aspenjs/e2e/process-cluster";
import { Command } from "commander";
import { AspenCluster } from "./aspen-cluster.ts";
import { wholeNumber } from "./flags.ts";
import { quantile } from "./statistics.ts";

type Signal = "SIGKILL" | "SIGSTOP";

const SETTLE_ACKS = 100;

export const failoverCommand = new Command("failover")
  .description("how long a closed-loop writer waits when the leader is killed, and when it is stopped")
  .option("--runs <n>", "runs for each signal", wholeNumber, 20)
  .action(async ({ runs }: { readonly runs: number }) => {
    await measureFailover("SIGKILL", runs);
    await measureFailover("SIGSTOP", runs);
  });

/**
 * Kills or stops the leader repeatedly under one continuous writer, and reports the writer's longest pause each time.
 */
async function measureFailover(signal: Signal, runs: number): Promise<void> {
  await using cluster = await AspenCluster.start();
  const client = await cluster.connect(30_000);
  const watcher = await cluster.connect(30_000);
  const writer = new CountingWriter(client.store, "counter");
  await writer.start();
  const gapsMs: number[] = [];
  for (let run = 1; run <= runs; run += 1) {
    await writer.advancedBy(SETTLE_ACKS);
    const leader = await cluster.processes.leader(watcher);
    writer.takeLongestGapMs();
    leader.signal(signal);
    await writer.advancedBy(SETTLE_ACKS);
    const gapMs = Math.round(writer.takeLongestGapMs());
    gapsMs.push(gapMs);
    console.error(`${signal} ${run}: ${gapMs} ms`);
    await bringBack(leader, signal);
  }
  const { acknowledged, errors } = await writer.stop();
  const counter = await readCounter(client.store, "counter");
  const gaps = `median ${quantile(gapsMs, 0.5)} ms, maximum ${quantile(gapsMs, 1)} ms`;
  const verdict = counter === acknowledged ? "none lost, none doubled" : "WRITES LOST OR DOUBLED";
  console.log(`${signal}: ${runs} runs, gap between acknowledgements: ${gaps}`);
  console.log(`  ${acknowledged} increments acknowledged, counter ${counter}: ${verdict}`);
  for (const { code, message } of errors) console.log(`  the writer saw ${code}: ${message}`);
  if (counter !== acknowledged || errors.length > 0) process.exitCode = 1;
}

async function bringBack(node: NodeProcess, signal: Signal): Promise<void> {
  if (signal === "SIGSTOP") {
    node.signal("SIGCONT");
    return;
  }
  await node.kill();
  await node.start();
}
