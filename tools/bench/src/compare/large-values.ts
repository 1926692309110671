/**
 * Measures the `aspen` commands for large values and files on three nodes. etcd is left out, because it accepts only
 * 1.5 MiB in a request.
 */
import { randomBytes } from "node:crypto";
import { appendFileSync, closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as yieldToSignals } from "node:timers/promises";
import { AspenCluster } from "../harness/aspen-cluster.ts";
import { secondsOf } from "../harness/process-usage.ts";
import { runProgram, syncDisk } from "../harness/servers.ts";
import { MIB } from "../harness/statistics.ts";
import type { Figure } from "./rows.ts";
import { attempt, untilSettled, type Run } from "./run.ts";

const FILES_IN_FOLDER = 1_000;
const SETTLE_MS_MAX = 60_000;

export async function measureLargeValues(run: Run): Promise<void> {
  const steps = [
    ["large-value", measureOneValue],
    ["small-files", measureSmallFiles],
  ] as const;
  for (const [row, measure] of steps) {
    if (!run.rows.includes(row)) continue;
    run.progress(`preparing ${row}`);
    await attempt(run, row, "aspen", async () => {
      await using cluster = await AspenCluster.start(3, [], run.installed);
      await measure(run, cluster);
    });
  }
}

async function measureOneValue(run: Run, cluster: AspenCluster): Promise<void> {
  const { mebibytes } = run.sizes;
  const cwd = cluster.processes.directory;
  const size = `${mebibytes.toLocaleString("en-US")} MiB`;
  for (let written = 0; written < mebibytes; written += 1) {
    appendFileSync(join(cwd, "source"), randomBytes(MIB));
    await yieldToSignals();
  }
  const put: Figure = { title: `\`kv put --file\` of ${size}`, unit: "s" };
  const copies = ["copy-1", "copy-2", "copy-3"];
  await settle(cluster);
  const copySeconds = await secondsOf(async () => {
    for (const copy of copies) await runProgram(["dd", "if=source", `of=${copy}`, "bs=1M", "conv=fsync"], { cwd });
  });
  run.record("large-value", "disk", put, { value: copySeconds });
  for (const copy of copies) await rm(join(cwd, copy));
  await settle(cluster);
  const putSeconds = await secondsOf(() => cluster.run("cli", ["kv", "put", "large", "--file", "source"]));
  run.record("large-value", "aspen", put, { value: putSeconds });
  await settle(cluster);
  const output = openSync(join(cwd, "output"), "w");
  const get = () => cluster.run("cli", ["kv", "get", "large", "-o", "raw"], { stdout: output });
  const getSeconds = await secondsOf(get).finally(() => closeSync(output));
  await runProgram(["cmp", "source", "output"], { cwd });
  const figure: Figure = { title: `\`kv get\` of ${size}`, unit: "MiB/s" };
  run.record("large-value", "aspen", figure, { value: mebibytes / getSeconds });
}

async function measureSmallFiles(run: Run, cluster: AspenCluster): Promise<void> {
  const { files } = run.sizes;
  const cwd = cluster.processes.directory;
  for (let file = 0; file < files; file += 1) {
    const folder = join(cwd, "source", String(Math.floor(file / FILES_IN_FOLDER)));
    if (file % FILES_IN_FOLDER === 0) {
      mkdirSync(folder, { recursive: true });
      await yieldToSignals();
    }
    writeFileSync(join(folder, String(file)), `${file}\n`);
  }
  const figureOf = (command: string): Figure => ({
    title: `\`blob ${command}\` of ${files.toLocaleString("en-US")} small files`,
    unit: "s",
  });
  await settle(cluster);
  const addSeconds = await secondsOf(() => cluster.run("cli", ["blob", "add", "source", "--tag", "files"]));
  run.record("small-files", "aspen", figureOf("add"), { value: addSeconds });
  await settle(cluster);
  const getSeconds = await secondsOf(() => cluster.run("cli", ["blob", "get", "files", "output"]));
  await runProgram(["diff", "--recursive", "--brief", "source", "output"], { cwd });
  run.record("small-files", "aspen", figureOf("get"), { value: getSeconds });
}

/** Waits until the nodes are idle and the disk is synced, so that no step pays for the work of the one before. */
async function settle(cluster: AspenCluster): Promise<void> {
  await untilSettled(cluster.pids, SETTLE_MS_MAX);
  await syncDisk(cluster.processes.directory);
}
