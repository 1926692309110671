/**
 * The client and the server of the transport benchmarks. The server is this file, run in a process of its own. It
 * echoes requests and discards the data of streams.
 */
import type { ForkOptions } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { callFor, latencyMsOf } from "../../src/harness/callers.ts";
import { ChildProgram, offer } from "../../src/harness/child-program.ts";
import { ownCpuUs } from "../../src/harness/process-usage.ts";
import { createLibp2pTransport } from "../../../../packages/transport/src/libp2p/create-libp2p-transport.ts";

type EchoServer = ChildProgram<typeof functions>;
export type EchoClient = Awaited<ReturnType<typeof dial>>;

export const CHUNK = new Uint8Array(65_536);
const BODY = new Uint8Array(300);
const PROTOCOL = "/bench/echo/1";
const gate = { mayConnect: () => true, mayUse: () => true };
const deadline = { deadlineMs: 60_000 };

export function startServer(options?: ForkOptions): EchoServer {
  return new ChildProgram(new URL(import.meta.url), [], options);
}

/** Connects to a new listener of the server. */
export async function dial(server: EchoServer, listen = "/ip4/127.0.0.1/tcp/0") {
  const address = await server.call("serve", listen);
  const client = await createLibp2pTransport({ listen: [], gate });
  await client.start();
  const peer = await client.connect(address, deadline);
  return {
    request: () => client.request(peer, PROTOCOL, BODY, deadline),
    openStream: () => client.openStream(peer, PROTOCOL, new Uint8Array(0), deadline),
    [Symbol.asyncDispose]: () => client.stop(),
  };
}

/** Sends one request after the other. */
export async function latenciesOf(client: EchoClient, durationMs: number, pauseMs?: number): Promise<number[]> {
  const latenciesMs: number[] = [];
  await callFor(1, durationMs, async () => {
    latenciesMs.push(await latencyMsOf(client.request));
    if (pauseMs !== undefined) await sleep(pauseMs);
  });
  return latenciesMs;
}

async function serve(listen: string): Promise<string> {
  const server = await createLibp2pTransport({ listen: [listen], gate });
  server.handle(PROTOCOL, {
    onRequest: (request) => Promise.resolve(request.body),
    onStream: async (stream) => {
      for await (const chunk of stream) if (chunk.byteLength === 0) throw new Error("an empty chunk");
    },
  });
  await server.start();
  return server.addresses[0] ?? "";
}

const functions = { serve, cpuUs: ownCpuUs };
if (import.meta.main) offer(functions);
