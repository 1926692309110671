/**
 * Copies a file between two processes over loopback with this package, with a plain libp2p stream, with Helia and with
 * Hypercore, one after the other, and prints one table. The first run installs the others outside of the repository:
 *
 *     node --conditions=@aspenjs/source packages/blobs/bench/copy.bench.ts [MIB] [ROUNDS] [SYSTEM…]
 *
 * The time is from the first connection until the content is in the store of the receiver, or in its file. Only ratios
 * within one run are meaningful. CPU time, memory and the delay of the event loop are printed for the receiver and
 * for the provider. Our part of the delay leaves out the time that the machine gave to other processes.
 */
import { fork, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { cp, mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { randomFillSync } from "node:crypto";
import type { SideFigures } from "./copy-node.ts";

interface ReceiverFigures extends SideFigures {
  readonly seconds: number;
  readonly heartbeatP99Ms?: number;
}

const MIB = 1_048_576;
const NODE = fileURLToPath(new URL("./copy-node.ts", import.meta.url));
const RIVALS = join(tmpdir(), "aspen-blob-rivals");
const [mebibytes = "1024", rounds = "1", ...chosen] = process.argv.slice(2);
const systems = chosen.length > 0 ? chosen : ["libp2p", "aspen", "helia", "hypercore"];

/** Their packages are not dependencies of this repository. */
async function installRivals(): Promise<void> {
  await cp(fileURLToPath(new URL("./rivals", import.meta.url)), RIVALS, { recursive: true });
  if (existsSync(join(RIVALS, "node_modules", "helia"))) return;
  const [code] = await once(spawn("npm", ["install", "--prefix", RIVALS], { stdio: "inherit" }), "exit");
  if (code !== 0) throw new Error(`npm install ended with ${code}`);
}

async function writeSample(path: string): Promise<void> {
  const handle = await open(path, "w");
  const piece = new Uint8Array(MIB);
  for (let index = 0; index < Number(mebibytes); index += 1) await handle.write(randomFillSync(piece));
  await handle.close();
}

async function reportOf<Report>(child: ChildProcess): Promise<Report> {
  const [report] = await Promise.race([
    once(child, "message"),
    once(child, "exit").then(([code]) => Promise.reject(new Error(`a side of the copy ended with ${code}`))),
  ]);
  return report;
}

/** The process exits by itself, so that `--cpu-prof` in `NODE_OPTIONS` works. */
async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || !child.connected) return;
  child.disconnect();
  await once(child, "exit");
}

async function copyWith(system: string, file: string): Promise<string> {
  const module =
    system === "aspen"
      ? new URL("./aspen-copy.ts", import.meta.url).href
      : pathToFileURL(join(RIVALS, `${system}.mjs`)).href;
  const directory = await mkdtemp(join(tmpdir(), `blob-copy-${system}-`));
  const server = fork(NODE, ["serve", module, join(directory, "server"), file]);
  try {
    const { address, addSeconds } = await reportOf<{ address: string; addSeconds: number }>(server);
    server.send("watch");
    const client = fork(NODE, ["fetch", module, join(directory, "client"), join(directory, "copy"), address]);
    try {
      const receiver = await reportOf<ReceiverFigures>(client);
      server.send("report");
      return rowOf(receiver, await reportOf<SideFigures>(server), addSeconds);
    } finally {
      await end(client);
    }
  } finally {
    await end(server);
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

function rowOf(receiver: ReceiverFigures, provider: SideFigures, addSeconds: number): string {
  const both = (figure: keyof SideFigures, digits: number): string =>
    `${receiver[figure].toFixed(digits)} / ${provider[figure].toFixed(digits)}`;
  return [
    (Number(mebibytes) / receiver.seconds).toFixed(0).padStart(6),
    both("cpuSeconds", 1).padStart(12),
    both("grownMiB", 0).padStart(12),
    both("delayP99Ms", 0).padStart(12),
    both("busyP99Ms", 1).padStart(12),
    (receiver.heartbeatP99Ms?.toFixed(1) ?? "").padStart(14),
    addSeconds.toFixed(1).padStart(11),
  ].join(" ");
}

if (systems.some((system) => system !== "aspen")) await installRivals();
const directory = await mkdtemp(join(tmpdir(), "blob-copy-"));
try {
  const file = join(directory, "sample");
  await writeSample(file);
  console.log(
    `${mebibytes} MiB      MiB/s        CPU s   memory MiB  loop p99 ms  own part ms  heartbeat p99  added in s`,
  );
  for (let round = 0; round < Number(rounds); round += 1) {
    for (const system of systems) {
      const row = await copyWith(system, file).catch((error: unknown) => `failed: ${String(error)}`);
      console.log(`${system.padEnd(12)} ${row}`);
    }
  }
} finally {
  await rm(directory, { recursive: true });
}
