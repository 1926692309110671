/**
 * Latency of small requests concurrent with four streams, over links of 40 Mbit/s and 1 Gbit/s. Makes a network
 * namespace for the server, with `ip` and `tc`, and so needs root:
 *   node --conditions=@aspenjs/source packages/transport/bench/slow-link.bench.ts
 */
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Endpoint } from "../src/endpoint.ts";
import { createLibp2pTransport } from "../src/libp2p/create-libp2p-transport.ts";

const PROTOCOL = "/bench/slow/1";
const STREAMS = 4;
const WARM_UP_MS = 2_000;
const MEASURED_MS = 5_000;
const PAUSE_MS = 5;
const [CLIENT_HOST, SERVER_HOST] = ["10.77.0.2", "10.77.0.1"];
const NAMESPACE = `aspen-bench-${process.pid}`;
const LEG = `asb${process.pid}`;
const gate = { mayConnect: () => true, mayUse: () => true };
const deadline = { deadlineMs: 60_000 };

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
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

async function serve(): Promise<void> {
  const server = await createLibp2pTransport({ listen: [`/ip4/${SERVER_HOST}/tcp/7600`], gate });
  server.handle(PROTOCOL, {
    onRequest: (request) => Promise.resolve(request.body),
    onStream: async (stream) => {
      for await (const chunk of stream) if (chunk.byteLength === 0) return;
    },
  });
  await server.start();
  process.stdin.on("end", () => process.exit()).resume();
  console.log(server.addresses[0]);
}

async function startServer(): Promise<readonly [ChildProcess, string]> {
  const program = [process.execPath, ...process.execArgv, fileURLToPath(import.meta.url), "serve"];
  const child = spawn("ip", ["netns", "exec", NAMESPACE, ...program], { stdio: ["pipe", "pipe", "inherit"] });
  const [line] = await once(child.stdout, "data");
  return [child, String(line).trim()];
}

async function measure(client: Endpoint, address: string, mbit: number): Promise<void> {
  const server = await client.connect(address, deadline);
  let writtenBytes = 0;
  let isRunning = true;
  const streams = Array.from({ length: STREAMS }, async () => {
    const stream = await client.openStream(server, PROTOCOL, new Uint8Array(0), deadline);
    for (const chunk = new Uint8Array(65_536); isRunning; writtenBytes += chunk.byteLength) await stream.write(chunk);
    await stream.end();
  });
  await pause(WARM_UP_MS);
  const [startMs, startBytes] = [performance.now(), writtenBytes];
  const latencies: number[] = [];
  while (performance.now() - startMs < MEASURED_MS) {
    const sentMs = performance.now();
    await client.request(server, PROTOCOL, new Uint8Array(300), deadline);
    latencies.push(performance.now() - sentMs);
    await pause(PAUSE_MS);
  }
  const mibPerSecond = (writtenBytes - startBytes) / 1_048.576 / (performance.now() - startMs);
  isRunning = false;
  await Promise.all(streams);
  const sorted = latencies.toSorted((left, right) => left - right);
  const at = (share: number) => (sorted[Math.floor(sorted.length * share)] ?? 0).toFixed(0);
  console.log(`${mbit} Mbit/s: p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, alongside ${mibPerSecond.toFixed(1)} MiB/s`);
}

async function runAll(): Promise<void> {
  makeLink();
  try {
    const [child, address] = await startServer();
    const client = await createLibp2pTransport({ listen: [], gate });
    await client.start();
    for (const mbit of [40, 1_000]) {
      limitRate(mbit);
      await measure(client, address, mbit);
    }
    await client.stop();
    child.stdin?.end();
    await once(child, "exit");
  } finally {
    run("ip", "netns", "delete", NAMESPACE);
  }
}

await (process.argv[2] === "serve" ? serve() : runAll());
