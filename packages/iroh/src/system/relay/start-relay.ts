import { hash, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { isIPv4, type AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { AspenError, SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { WebSocketServer } from "ws";
import { limits } from "../../limits.ts";
import { startAddressReflector } from "../address-reflector.ts";
import { KEY_HEADER, REFLECTOR_HEADER } from "../relay-check.ts";
import { Forwarder } from "./forwarder.ts";

/** Where a relay listens, and whom it serves. */
export interface RelayOptions {
  /** The port for both TCP and UDP. 0 picks a free one. */
  readonly port: number;
  /** The IP address to listen on. Default: all interfaces. */
  readonly host?: string | undefined;
  /** The secret that nodes and clients must show to use the relay. It has at least 16 characters. */
  readonly token: string;
  /** The most nodes and clients that may be connected at a time. Default 1,000. */
  readonly connectionsMax?: number | undefined;
  /** How many bytes per second each node or client may send. Default 8 MiB. */
  readonly bytesPerSecondMax?: number | undefined;
  /** With `false`, the relay needs neither UDP nor native code, but links between routers stay relayed. */
  readonly holePunching?: boolean | undefined;
  readonly logger?: Logger | undefined;
}

/** A relay that listens. */
export interface RunningRelay {
  readonly port: number;
  close(): Promise<void>;
}

const PROTOCOL = "iroh-relay-v2";

/**
 * Starts a relay for iroh. It stores nothing, and cannot read what it forwards.
 * @throws AspenError `invalid_request`, `unavailable` if the port is taken, `unsupported` without `@number0/iroh`
 */
export async function startRelay(options: RelayOptions): Promise<RunningRelay> {
  const { host, token, connectionsMax = limits.connectionsMax, bytesPerSecondMax = limits.bytesPerSecondMax } = options;
  const { logger = SILENT_LOGGER } = options;
  if (
    typeof token !== "string" ||
    token.length < limits.tokenCharactersMin ||
    !(connectionsMax >= 1 && bytesPerSecondMax >= 1)
  ) {
    throw new AspenError(
      "invalid_request",
      `a relay needs a token of at least ${limits.tokenCharactersMin} characters, and limits above 0`,
    );
  }
  const headers: Record<string, string> = {};
  const { server, sockets } = createRelayServer(new Forwarder(bytesPerSecondMax), {
    token,
    connectionsMax,
    headers,
    logger,
  });
  let reflector: Awaited<ReturnType<typeof startAddressReflector>> | undefined;
  const close = async (): Promise<void> => {
    server.close().closeAllConnections();
    for (const socket of sockets.clients) socket.terminate();
    await reflector?.close();
  };
  try {
    await once(server.listen(options.port, host), "listening");
    server.on("error", (error) => logger.log("warn", "the relay cannot accept a connection", { error }));
    const { address, port } = server.address() as AddressInfo;
    if (options.holePunching !== false) {
      reflector = await startAddressReflector(`${isIPv4(address) ? address : "0.0.0.0"}:${port}`, logger);
      headers[REFLECTOR_HEADER] = `${reflector.key} ${port}`;
    }
    return { port, close };
  } catch (cause) {
    await close();
    throw cause instanceof AspenError
      ? cause
      : new AspenError("unavailable", `cannot listen on port ${options.port}`, { cause });
  }
}

interface Admission {
  readonly token: string;
  readonly connectionsMax: number;
  /** Response headers that are sent only to callers with the right token. */
  readonly headers: Readonly<Record<string, string>>;
  readonly logger: Logger;
}

function createRelayServer(forwarder: Forwarder, { token, connectionsMax, headers, logger }: Admission) {
  const sockets = new WebSocketServer({
    noServer: true,
    path: "/relay",
    maxPayload: limits.frameBytesMax,
    autoPong: false,
    handleProtocols: (offered) => offered.has(PROTOCOL) && PROTOCOL,
  });
  const expected = hash("sha256", `Bearer ${token}`, "buffer");
  const statusOf = ({ headers: { authorization = "" } }: IncomingMessage): number => {
    if (!timingSafeEqual(hash("sha256", authorization, "buffer"), expected)) return 401;
    return sockets.clients.size >= connectionsMax ? 429 : 200;
  };
  const server = createServer((request, response) => {
    response.setHeader("connection", "close");
    // Requests for `/ping` without a token are answered, because iroh sends them to measure the relay's latency.
    if (request.headers.authorization === undefined) {
      return void response.writeHead(request.url === "/ping" ? 200 : 404).end();
    }
    const status = statusOf(request);
    if (status !== 200) return void response.writeHead(status).end();
    void forwarder
      .isAnswering(String(request.headers[KEY_HEADER]))
      .then((isTaken) => response.writeHead(isTaken ? 409 : 200, headers).end());
  });
  const admit = limitStrangers(server);
  const onError = (error: Error): void => logger.log("debug", "a connection to the relay broke", { error });
  server.on("upgrade", (request, raw, head) => {
    raw.on("error", onError);
    const status = statusOf(request);
    if (status !== 200) return void raw.end(`HTTP/1.1 ${status} Refused\r\nConnection: close\r\n\r\n`);
    sockets.handleUpgrade(request, raw, head, (socket) => {
      admit(raw);
      forwarder.add(socket.on("error", onError));
    });
  });
  return { server, sockets };
}

/**
 * Limits the number and the lifetime of sockets that have not shown the token. At the limit, the oldest one is closed,
 * so that idle sockets cannot keep peers out.
 * @returns a function that exempts a socket once it has been admitted
 */
function limitStrangers(server: Server): (socket: Duplex) => void {
  const timers = new Map<Duplex, NodeJS.Timeout>();
  const release = (socket: Duplex): void => {
    clearTimeout(timers.get(socket));
    timers.delete(socket);
  };
  server.on("connection", (socket) => {
    const [oldest] = timers.keys();
    if (oldest !== undefined && timers.size >= limits.handshakesMax) release(oldest.destroy());
    timers.set(
      socket,
      setTimeout(() => socket.destroy(), limits.handshakeTimeoutMs),
    );
    socket.once("close", () => release(socket));
  });
  return release;
}
