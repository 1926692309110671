/** A cluster of `aspen up` on this machine, for checks that run programs against it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { freeClusterPort } from "./free-ports.ts";

export interface TrialCluster {
  readonly ticket: string;
  /** The directory that has a folder for each node, named after the node's ID. */
  readonly directory: string;
  stop(): Promise<void>;
}

/** This limit is generous, because it should catch only a start that hangs. */
const START_MS_MAX = 180_000;

/**
 * Starts `aspen up`, and resolves when it prints that the cluster is ready.
 * @param nodeArguments the flags for Node.js, followed by the main file of `aspen`
 */
export async function startTrialCluster(
  nodeArguments: readonly string[],
  directory: string,
  nodeCount: number,
): Promise<TrialCluster> {
  const flags = ["--nodes", String(nodeCount), "--data", directory, "--port", String(await freeClusterPort())];
  const child = spawn(process.execPath, [...nodeArguments, "up", ...flags], { stdio: ["ignore", "pipe", "pipe"] });
  const closed = once(child, "close");
  const stop = async (): Promise<void> => {
    child.kill("SIGTERM");
    await closed;
  };
  const ready = Promise.withResolvers<void>();
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      if (/^ready/m.test(output)) ready.resolve();
    });
  }
  const timer = setTimeout(() => child.kill("SIGKILL"), START_MS_MAX);
  try {
    const isReady = await Promise.race([ready.promise.then(() => true), closed.then(() => false)]);
    if (!isReady) throw new Error(`aspen up has not started a cluster\n${output}`);
  } finally {
    clearTimeout(timer);
  }
  return { ticket: readFileSync(join(directory, "ticket"), "utf8").trim(), directory, stop };
}
