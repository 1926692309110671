/**
 * Sessions between a client and a node in another thread or process of the same machine. The client opens one stream to
 * that node for each member that it dials, and the node forwards what is meant for other members. So the client needs
 * no network code and no ticket of its own.
 */
import type { Duplex } from "node:stream";
import type { PeerId, RequestOptions } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { Endpoint, type SessionBackend, type SessionLink } from "@aspenjs/tls/internal";
import { lastPeerIn, TlsLink } from "@aspenjs/tls/internal/system";
import type { LocalRoute } from "../local-route.ts";
import { readLine, writeLine } from "./local-streams.ts";
import { SILENCE_TICK_MS, type OwnerSilence } from "./owner-silence.ts";
import { PortStream } from "./port-stream.ts";

const NODE_ADDRESS = "/local";
const TICKET_PROTOCOL = "/aspen/local-ticket/1";
const GATE = { mayConnect: () => true, mayUse: () => true };
const DAY_MS = 86_400_000;
const LIMITS = {
  // The timeouts are very long, because the system reports the end of a local stream. Silence only means that a program
  // is busy or at a breakpoint.
  sessionTickMs: 10_000,
  pingAfterMs: DAY_MS,
  silenceMaxMs: 2 * DAY_MS,
  frameTimeoutMs: DAY_MS,
  // Frames are sent in small batches. With one batch per turn of the event loop, the client's thread and the node's
  // would alternate, and never work at the same time.
  writeFramesMax: 16,
  // Fragments are large, because a local link is so fast that a small frame never waits long behind a large one, and
  // because joining fragments costs a copy.
  fragmentBytesMax: 1_048_576,
};

/**
 * The limits for a node in another process. Frequent pings let `OwnerSilence` notice that the process is suspended. The
 * session still does not end then, because the process may continue.
 */
const PINGING_LIMITS = { ...LIMITS, sessionTickMs: SILENCE_TICK_MS, pingAfterMs: SILENCE_TICK_MS };

function createEndpoint(
  backend: Omit<SessionBackend, "addresses" | "stop">,
  limits: typeof LIMITS,
  clock: Clock,
  logger?: Logger,
): Endpoint {
  const ports = { clock, random: createSystemRandom(), logger };
  return new Endpoint({ ...backend, addresses: [], stop: async () => {} }, { ...ports, gate: GATE, limits });
}

function linkOver(stream: Duplex, peerId: PeerId, isDialer: boolean): SessionLink {
  return stream instanceof PortStream ? stream.toLink(peerId, isDialer) : new TlsLink(stream, peerId, isDialer);
}

/**
 * Serves a client's stream until it ends.
 * @param address the node that the client asked for in the stream's first line
 */
export async function serveLocal(
  stream: Duplex,
  address: string,
  findRoute: (address: string | undefined) => Promise<LocalRoute>,
  logger: Logger,
): Promise<void> {
  const route = await findRoute(address === NODE_ADDRESS ? undefined : address).catch((error: unknown) => {
    if (error instanceof AspenError) return error;
    throw error;
  });
  if (stream.destroyed) return;
  if (route instanceof AspenError) return writeLine(stream.resume(), { problem: route.message });
  writeLine(stream, { peerId: route.peerId });
  const endpoint = createEndpoint(
    {
      localPeerId: route.peerId,
      start: async (onLink) => onLink(linkOver(stream, route.callerId, false)),
      peerIdOf: lastPeerIn,
      dial: () => Promise.reject(new AspenError("unsupported", "a node does not dial its clients")),
    },
    LIMITS,
    createSystemClock(),
    logger,
  );
  for (const [protocol, handlers] of route.handlers) endpoint.handle(protocol, handlers);
  endpoint.handle(TICKET_PROTOCOL, { onRequest: async () => Buffer.from(route.ticket()) });
  const closed = new Promise((resolve) => void stream.once("close", resolve));
  const unsubscribe = route.onLost(() => stream.destroy());
  await endpoint.start();
  await closed;
  unsubscribe();
  await endpoint.stop();
  route.close();
}

/**
 * Connects to a node on the same machine over the streams that `openStream` returns.
 * @param silence detects a suspended node in another process; `openStream` must give the same one to `dialDirectory`
 * @returns options for `createClient`
 * @throws AspenError
 */
export async function connectLocal(
  openStream: (signal: AbortSignal) => Promise<Duplex>,
  options: RequestOptions,
  silence?: OwnerSilence,
  clock: Clock = createSystemClock(),
) {
  let nodePeerId: PeerId | undefined;
  let ticket = "";
  const backend: Parameters<typeof createEndpoint>[0] = {
    localPeerId: "local-client",
    start: async () => {},
    peerIdOf: (address) => (address === NODE_ADDRESS ? nodePeerId : lastPeerIn(address)),
    async dial(address, expected, signal) {
      const stream = await openStream(signal);
      silence?.noteOver();
      writeLine(stream, { address: expected !== undefined && expected === nodePeerId ? NODE_ADDRESS : address });
      const { peerId, problem } = (await readLine(stream, signal)) as { peerId?: PeerId; problem?: string };
      if (peerId !== undefined && peerId === (expected ?? peerId)) {
        silence?.watch(stream);
        return linkOver(stream, peerId, true);
      }
      stream.destroy();
      throw new AspenError("unavailable", problem ?? "another node answers; the data directory was replaced");
    },
  };
  const endpoint = createEndpoint(backend, silence === undefined ? LIMITS : PINGING_LIMITS, clock);
  const transport = Object.assign(endpoint, { isLocal: true });
  const connect = transport.connect.bind(transport);
  // Every `connect` fetches a new ticket. A client connects before each authentication, and the cluster's secret may
  // have been replaced since the last one.
  transport.connect = async (address, call) => {
    const peerId = await connect(address, call);
    ticket = Buffer.from(await transport.request(peerId, TICKET_PROTOCOL, new Uint8Array(), call)).toString();
    return peerId;
  };
  await transport.start();
  try {
    nodePeerId = await transport.connect(NODE_ADDRESS, options);
  } catch (error) {
    await transport.stop();
    throw silence?.error ?? error;
  }
  const obstacle = (): AspenError | undefined => silence?.error;
  return { transport, obstacle, ticket: (): string => ticket, nearest: NODE_ADDRESS, ownsTransport: true };
}
