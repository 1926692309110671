/**
 * Requests per second, CPU time per request, and stream throughput between two processes over libp2p on loopback:
 *   node --conditions=@aspenjs/source tools/bench/packages/transport/echo.bench.ts
 * CPU time is user and system time, printed for each process.
 */
import { callFor } from "../../src/harness/callers.ts";
import { ownCpuUs, secondsOf } from "../../src/harness/process-usage.ts";
import { MIB } from "../../src/harness/statistics.ts";
import { printTable } from "../../src/harness/table.ts";
import { CHUNK, dial, startServer } from "./echo-peers.ts";

const WARM_UP_MS = 500;
const CASE_MS = 3_000;
const STREAM_MIB = 256;

await using server = startServer();
await using client = await dial(server);

async function costOf(task: () => Promise<unknown>) {
  const serverBeforeUs = await server.call("cpuUs");
  const clientBeforeUs = ownCpuUs();
  const seconds = await secondsOf(task);
  const clientUs = ownCpuUs() - clientBeforeUs;
  return { seconds, clientUs, serverUs: (await server.call("cpuUs")) - serverBeforeUs };
}

const rows = [];
for (const callers of [1, 16, 256, 1_000]) {
  await callFor(callers, WARM_UP_MS, client.request);
  let calls = 0;
  const { seconds, clientUs, serverUs } = await costOf(
    async () => (calls = (await callFor(callers, CASE_MS, client.request)).count),
  );
  rows.push([callers, calls / seconds, (clientUs / calls).toFixed(1), (serverUs / calls).toFixed(1)]);
}
printTable(["callers", "requests/s", "client µs/request", "server µs/request"], rows);

const { seconds, clientUs, serverUs } = await costOf(async () => {
  const stream = await client.openStream();
  for (let sent = 0; sent < STREAM_MIB * MIB; sent += CHUNK.byteLength) await stream.write(CHUNK);
  await stream.end();
  for await (const unexpected of stream) console.log(unexpected);
});
const cpuMs = [clientUs, serverUs].map((us) => (us / 1_000 / STREAM_MIB).toFixed(2));
printTable(["stream, MiB", "MiB/s", "client ms/MiB", "server ms/MiB"], [[STREAM_MIB, STREAM_MIB / seconds, ...cpuMs]]);
