/** What an endpoint notices of other processes that are stopped or killed. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { AspenError } from "@aspenjs/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { limits, type Endpoint } from "@aspenjs/tls/internal";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { ECHO, MIB, OPEN_GATE, PROMPT, addressOf, echo, eventually } from "@aspenjs/tls/internal/testing";

const TCP = "/ip4/127.0.0.1/tcp/0";
const QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";
/** Twice the time that the manual names, for a busy machine. */
const QUIC_SILENCE_MS_MAX = 6_000;
const clock = createSystemClock();
const codeOf = (error: unknown) => (error instanceof AspenError ? error.code : error);

/** Starts `programs/peer.ts` in a process of its own. */
function startPeer(...words: readonly string[]): ChildProcess {
  const program = fileURLToPath(new URL("../programs/peer.ts", import.meta.url));
  return spawn(process.execPath, ["--conditions=@aspenjs/source", program, ...words], {
    stdio: ["ignore", "pipe", "inherit"],
  });
}

async function firstLine(child: ChildProcess): Promise<string> {
  if (child.stdout === null) throw new Error("the output of the process is piped");
  const [line] = await once(createInterface(child.stdout), "line");
  return String(line);
}

async function startEndpoint(listen: string): Promise<Endpoint> {
  const endpoint = await createLibp2pTransport({ listen: [listen], gate: OPEN_GATE });
  endpoint.handle(ECHO, echo);
  await endpoint.start();
  return endpoint;
}

describe("another process", { timeout: 120_000 }, () => {
  let overTcp: Endpoint;
  let overQuic: Endpoint;
  /** The other process dials this endpoint. */
  let dialled: Endpoint;
  let idle: Endpoint;
  let peer: ChildProcess;
  let tcpAddress: string;
  let quicAddress: string;
  let peerId: string;

  beforeAll(async () => {
    [overTcp, overQuic, dialled, idle] = (await Promise.all([TCP, QUIC, TCP, QUIC].map(startEndpoint))) as [
      Endpoint,
      Endpoint,
      Endpoint,
      Endpoint,
    ];
    await idle.connect(addressOf(overQuic), PROMPT);
    peer = startPeer("serve", addressOf(dialled));
    [tcpAddress = "", quicAddress = ""] = (await firstLine(peer)).split(" ");
    peerId = await overTcp.connect(tcpAddress, PROMPT);
  }, 120_000);

  afterAll(async () => {
    peer.kill("SIGKILL");
    await Promise.all([overTcp, overQuic, dialled, idle].map((endpoint) => endpoint.stop()));
  });

  test("keeps its TCP session while it is stopped: requests time out, and the queue is bounded (TQ4)", async () => {
    peer.kill("SIGSTOP");
    const timedOut = await overTcp.request(peerId, ECHO, new Uint8Array(1), { deadlineMs: 300 }).catch(codeOf);
    expect(timedOut).toBe("timeout");
    // The same body each time, so that only the transport's copies use memory. 190 MiB are sent in all.
    const body = new Uint8Array(65_536);
    const memoryBefore = process.memoryUsage().arrayBuffers;
    let overloadedCount = 0;
    for (let round = 0; round < 15; round += 1) {
      for (let index = 0; index < 200; index += 1) {
        if (overTcp.send(peerId, ECHO, body) === "overloaded") overloadedCount += 1;
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(overloadedCount).toBeGreaterThan(2_000);
    expect(overTcp.sessionLoad(peerId)?.queuedBytes).toBeLessThanOrEqual(16 * MIB + 4_096);
    expect(process.memoryUsage().arrayBuffers - memoryBefore).toBeLessThan(64 * MIB);
    expect(overTcp.connectedPeers).toEqual([peerId]);
    peer.kill("SIGCONT");
    expect(await overTcp.request(peerId, ECHO, new Uint8Array(7), { deadlineMs: 60_000 })).toHaveLength(7);
  });

  test("is noticed when it is killed: over TCP by the broken connection, over QUIC by its silence (TL3)", async () => {
    await overQuic.connect(quicAddress, PROMPT);
    expect(dialled.connectedPeers).toEqual([peerId]);
    const responses = Array.from({ length: 50 }, () =>
      overTcp.request(peerId, ECHO, new Uint8Array(0), { deadlineMs: 110_000 }).catch(codeOf),
    );
    await overTcp.request(peerId, ECHO, new Uint8Array(1), PROMPT);
    const killedAtMs = clock.nowMs();
    peer.kill("SIGKILL");
    expect(await Promise.all(responses)).toEqual(responses.map(() => "unavailable"));
    await eventually(clock, () => overTcp.connectedPeers.length + dialled.connectedPeers.length === 0);
    // No ping was sent yet, so the broken connections themselves were noticed.
    expect(clock.nowMs() - killedAtMs).toBeLessThan(limits.pingAfterMs);
    await eventually(clock, () => !overQuic.connectedPeers.includes(peerId), QUIC_SILENCE_MS_MAX);
    // This QUIC connection was idle for longer, and its keep-alives have kept it open.
    expect(overQuic.connectedPeers).toEqual([idle.localPeerId]);
  });

  test("exits by itself after it has stopped its transport", async () => {
    const visitor = startPeer("once", addressOf(overTcp), addressOf(overQuic));
    const exited = once(visitor, "exit");
    expect(await firstLine(visitor)).toBe("stopped");
    const stoppedAtMs = clock.nowMs();
    expect(await exited).toEqual([0, null]);
    // The timer of a call's deadline would keep the process alive for a minute.
    expect(clock.nowMs() - stoppedAtMs).toBeLessThan(30_000);
  });

  test("can be dialled over QUIC by an endpoint that does not listen on QUIC", async () => {
    expect(await overTcp.connect(addressOf(overQuic), PROMPT)).toBe(overQuic.localPeerId);
  });
});
