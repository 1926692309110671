/**
 * Latency of small requests concurrent with four streams, over links of 40 Mbit/s and 1 Gbit/s. Makes a network
 * namespace for the server, with `ip` and `tc`, and so needs root:
 *   node --conditions=@aspenjs/source tools/bench/packages/transport/slow-link.bench.ts
 */
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { inParallel } from "../../src/harness/callers.ts";
import { quantile } from "../../src/harness/statistics.ts";
import { CHUNK, dial, latenciesOf, startServer, type EchoClient } from "./echo-peers.ts";

const STREAMS = 4;
const WARM_UP_MS = 2_000;
const MEASURED_MS = 5_000;
const PAUSE_MS = 5;
const CLIENT_HOST = "10.77.0.2";
const SERVER_HOST = "10.77.0.1";
const NAMESPACE = `aspen-bench-${process.pid}`;
const LEG = `asb${process.pid}`;

const run = (program: string, ...words: readonly string[]) => execFileSync(program, words, { stdio: "inherit" });
const inside = (...words: readonly string[]) => run("ip", "netns", "exec", NAMESPACE, ...words);

function limitRate(mbit: number): void {
  const burst = String(Math.max(32_000, mbit * 250));
  const limit = ["root", "tbf", "rate", `${mbit}mbit`, "burst", burst, "latency", "400ms"];
  run("tc", "qdisc", "replace", "dev", LEG, ...limit);
  inside("tc", "qdisc", "replace", "dev", "eth0", ...limit);
}

function makeLink(): void {
  run("ip", "netns", "add", NAMESPACE);
  run("ip", "link", "add", LEG, "type", "veth", "peer", "name", "eth0", "netns", NAMESPACE);
  run("ip", "address", "add", `${CLIENT_HOST}/24`, "dev", LEG);
  run("ip", "link", "set", LEG, "up");
  inside("ip", "address", "add", `${SERVER_HOST}/24`, "dev", "eth0");
  inside("ip", "link", "set", "eth0", "up");
}

async function measure(client: EchoClient, mbit: number): Promise<void> {
  let writtenBytes = 0;
  let isRunning = true;
  const streams = inParallel(STREAMS, async () => {
    const stream = await client.openStream();
    for (; isRunning; writtenBytes += CHUNK.byteLength) await stream.write(CHUNK);
    await stream.end();
  });
  await sleep(WARM_UP_MS);
  const startMs = performance.now();
  const startBytes = writtenBytes;
  const latenciesMs = await latenciesOf(client, MEASURED_MS, PAUSE_MS);
  const mibPerSecond = (writtenBytes - startBytes) / 1_048.576 / (performance.now() - startMs);
  isRunning = false;
  await streams;
  const at = (share: number) => quantile(latenciesMs, share).toFixed(0);
  console.log(`${mbit} Mbit/s: p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, alongside ${mibPerSecond.toFixed(1)} MiB/s`);
}

makeLink();
try {
  const execArgv = ["netns", "exec", NAMESPACE, process.execPath, ...process.execArgv];
  await using server = startServer({ execPath: "ip", execArgv });
  await using client = await dial(server, `/ip4/${SERVER_HOST}/tcp/7600`);
  for (const mbit of [40, 1_000]) {
    limitRate(mbit);
    await measure(client, mbit);
  }
} finally {
  run("ip", "netns", "delete", NAMESPACE);
}
