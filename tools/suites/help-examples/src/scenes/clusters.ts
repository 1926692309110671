import { readFileSync } from "node:fs";
import { join } from "node:path";
import { freeClusterPort } from "../../../../support/helpers/free-ports.ts";
import type { Job, Shell } from "../shell.ts";

export const READY = /^ready/m;
export const NODE_STARTED = /"msg":"node started"/;
export const NEW_SECRET = "(umask 077; od -An -N32 -tx1 /dev/urandom | tr -d ' \\n' > cluster.secret)";

export async function up(shell: Shell, flags: string): Promise<Job> {
  const job = shell.start(`aspen up ${flags} --port ${await freeClusterPort()}`);
  await job.waitFor(READY);
  return job;
}

/** Starts a node with the secret of the scene. */
export async function startNode(shell: Shell, directory: string, id: number): Promise<Job> {
  const flags = `--node-id ${id} --secret-file cluster.secret --listen 127.0.0.1:0 --exit-with-parent`;
  const job = shell.start(`aspen-node --data-dir ${directory} ${flags}`);
  await job.waitFor(NODE_STARTED);
  // The node writes `node.json` only after it has logged that it started, so this waits for the file.
  await shell.run(`until [ -s ${directory}/node.json ]; do sleep 0.05; done`);
  return job;
}

/** What a running node has written into its data directory. */
export function nodeFile(shell: Shell, directory: string): { readonly peerId: string; readonly port: string } {
  const text = readFileSync(join(shell.directory, directory, "node.json"), "utf8");
  const { peerId, addresses } = JSON.parse(text) as { readonly peerId: string; readonly addresses: readonly string[] };
  return { peerId, port: addresses[0]?.split("/")[4] ?? "" };
}
