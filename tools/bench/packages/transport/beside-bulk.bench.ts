/**
 * Latency of small requests during a saturating stream, between two processes over libp2p on loopback: without the
 * stream, with it on the same session, and with it on another connection.
 *   node --conditions=@aspenjs/source tools/bench/packages/transport/beside-bulk.bench.ts
 */
import { MIB, quantile } from "../../src/harness/statistics.ts";
import { CHUNK, dial, latenciesOf, startServer, type EchoClient } from "./echo-peers.ts";

const CASE_MS = 4_000;

/** Writes until the returned function is called, which returns the throughput in MiB/s. */
function startBulk(client: EchoClient): () => Promise<number> {
  let isRunning = true;
  const running = (async () => {
    const stream = await client.openStream();
    const startMs = performance.now();
    let chunks = 0;
    for (; isRunning; chunks += 1) await stream.write(CHUNK);
    const seconds = (performance.now() - startMs) / 1_000;
    await stream.end();
    return (chunks * CHUNK.byteLength) / MIB / seconds;
  })();
  return () => {
    isRunning = false;
    return running;
  };
}

function report(name: string, latenciesMs: readonly number[], mibPerSecond?: number): void {
  const at = (share: number) => quantile(latenciesMs, share).toFixed(2);
  const bulk = mibPerSecond === undefined ? "" : `, alongside ${mibPerSecond.toFixed(0)} MiB/s`;
  console.log(`${name.padEnd(34)} p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, max ${at(0.9999)} ms${bulk}`);
}

await using server = startServer();
await using first = await dial(server);
await using second = await dial(server);
await latenciesOf(first, CASE_MS);
report("alone", await latenciesOf(first, CASE_MS));
const stopShared = startBulk(first);
report("stream on the same session", await latenciesOf(first, CASE_MS), await stopShared());
const stopApart = startBulk(second);
report("stream on a connection of its own", await latenciesOf(first, CASE_MS), await stopApart());
