/**
 * Copies a file between two processes over loopback with Aspen, with a plain libp2p stream, with Helia and with
 * Hypercore, one after the other, and prints tables. The first run installs the others outside of the repository:
 *
 *     node --conditions=@aspenjs/source tools/bench/packages/blobs/copy.bench.ts [MIB] [ROUNDS] [SYSTEM…]
 *
 * The time is from the first connection until the content is in the store of the receiver, or in its file. Only ratios
 * within one run are meaningful. CPU time, memory and the delay of the event loop are printed for the receiver and
 * for the provider. Our part of the delay leaves out the time that the machine gave to other processes.
 */
import { existsSync } from "node:fs";
import { cp, open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { randomFillSync } from "node:crypto";
import { ChildProgram } from "../../src/harness/child-program.ts";
import { TemporaryDirectory } from "../../src/harness/clean-up.ts";
import { MIB } from "../../src/harness/statistics.ts";
import { printTable, type Cell } from "../../src/harness/table.ts";
import { requireCommand } from "../../../support/helpers/run-command.ts";
import type { CopyNode, SideFigures } from "./copy-node.ts";

interface ReceiverFigures extends SideFigures {
  readonly seconds: number;
  readonly heartbeatP99Ms?: number;
}

const NODE = new URL("./copy-node.ts", import.meta.url);
const RIVALS = join(tmpdir(), "aspen-blob-rivals");
const [mebibytes = "1024", rounds = "1", ...chosen] = process.argv.slice(2);
const systems = chosen.length > 0 ? chosen : ["libp2p", "aspen", "helia", "hypercore"];

/** Installs the compared systems into a temporary folder, because they are not dependencies of this repository. */
async function installRivals(): Promise<void> {
  await cp(fileURLToPath(new URL("./rivals", import.meta.url)), RIVALS, { recursive: true });
  if (existsSync(join(RIVALS, "node_modules", "helia"))) return;
  await requireCommand("npm", ["install", "--prefix", RIVALS], { isEchoed: true });
}

async function writeSample(path: string): Promise<void> {
  const handle = await open(path, "w");
  const piece = new Uint8Array(MIB);
  for (let index = 0; index < Number(mebibytes); index += 1) await handle.write(randomFillSync(piece));
  await handle.close();
}

async function copyWith(system: string, file: string): Promise<Cell[]> {
  const module =
    system === "aspen"
      ? new URL("./aspen-copy.ts", import.meta.url).href
      : pathToFileURL(join(RIVALS, `${system}.mjs`)).href;
  const { path, remove } = new TemporaryDirectory();
  try {
    await using server = new ChildProgram<CopyNode>(NODE, [module, join(path, "server"), file]);
    const { address, addSeconds } = await server.call("serve");
    await server.call("watch");
    const words = [module, join(path, "client"), join(path, "copy"), address];
    await using client = new ChildProgram<CopyNode>(NODE, words);
    return rowOf(await client.call("fetch"), await server.call("report"), addSeconds);
  } finally {
    remove();
  }
}

function rowOf(receiver: ReceiverFigures, provider: SideFigures, addSeconds: number): Cell[] {
  const both = (figure: keyof SideFigures, digits: number): string =>
    `${receiver[figure].toFixed(digits)} / ${provider[figure].toFixed(digits)}`;
  return [
    Number(mebibytes) / receiver.seconds,
    both("cpuSeconds", 1),
    both("grownMiB", 0),
    both("delayP99Ms", 0),
    both("busyP99Ms", 1),
    receiver.heartbeatP99Ms?.toFixed(1),
    addSeconds.toFixed(1),
  ];
}

if (systems.some((system) => system !== "aspen")) await installRivals();
const file = join(new TemporaryDirectory().path, "sample");
await writeSample(file);
const head = ["MiB/s", "CPU s", "memory MiB", "loop p99 ms", "own part ms", "heartbeat p99", "added in s"];
for (let round = 0; round < Number(rounds); round += 1) {
  const rows = [];
  for (const system of systems) {
    rows.push([system, ...(await copyWith(system, file).catch((error: unknown) => [`failed: ${String(error)}`]))]);
  }
  printTable([`${mebibytes} MiB`, ...head], rows);
}
