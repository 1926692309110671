import { CountingWriter, readCounter } from "@aspenjs/e2e/counting-writer";
import type { NodeProcess } from "@aspenjs/e2e/process-cluster";
import { Command } from "commander";
import { AspenCluster } from "./harness/aspen-cluster.ts";
import { wholeNumber } from "./harness/flags.ts";
import { installedOption, type InstalledPrograms } from "./harness/installed-programs.ts";
import { quantile } from "./harness/statistics.ts";
import { printTable, type Cell } from "./harness/table.ts";

type Signal = "SIGKILL" | "SIGSTOP";

interface FailoverFlags {
  readonly runs: number;
  readonly installed?: InstalledPrograms;
}

const SETTLE_ACKS = 100;

export const failoverCommand = new Command("failover")
  .description("how long a closed-loop writer waits when the leader is killed, and when it is stopped")
  .option("--runs <n>", "runs for each signal", wholeNumber, 20)
  .addOption(
    installedOption("a project whose nodes run in place of those of the working tree; the client stays the same"),
  )
  .action(async (flags: FailoverFlags) => {
    const rows = [await measureFailover("SIGKILL", flags), await measureFailover("SIGSTOP", flags)];
    printTable(
      ["gap between acknowledgements", "runs", "median ms", "least ms", "most ms", "increments", "verdict"],
      rows,
    );
  });

/**
 * Kills or stops the leader repeatedly under one continuous writer, and reports the writer's longest pause each time.
 */
async function measureFailover(signal: Signal, { runs, installed }: FailoverFlags): Promise<Cell[]> {
  await using cluster = await AspenCluster.start(3, [], installed);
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
  const verdict = counter === acknowledged ? "none lost, none doubled" : `WRITES LOST OR DOUBLED: counter ${counter}`;
  for (const { code, message } of errors) console.log(`${signal}: the writer saw ${code}: ${message}`);
  if (counter !== acknowledged || errors.length > 0) process.exitCode = 1;
  return [signal, runs, ...[0.5, 0, 1].map((share) => quantile(gapsMs, share)), acknowledged, verdict];
}

async function bringBack(node: NodeProcess, signal: Signal): Promise<void> {
  if (signal === "SIGSTOP") {
    node.signal("SIGCONT");
    return;
  }
  await node.kill();
  await node.start();
}
