/**
 * Passes the WebSocket requests of the application's own HTTP server to its node. A socket cannot move to another
 * thread, so its bytes go through the socket of the directory, which has backpressure and also reaches a node in
 * another process.
 */
import type { IncomingMessage } from "node:http";
import { pipeline, type Duplex } from "node:stream";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { dialDirectory, readLine, writeLine } from "@aspenjs/transport/internal/system";
import { UPGRADE_ADDRESS, type UpgradeResponse } from "./thread-messages.ts";
import { assertUpgrade, rejectUpgrade } from "./upgrade-event.ts";

/** The only request headers that are forwarded to the node, which must not get the application's cookies. */
const PASSED_HEADER = /^(?:connection|upgrade|origin|sec-websocket-[a-z]+)$/;
const TAKEN = new WeakSet<Duplex>();
const RESPONSE_TIMEOUT_MS = 5_000;

export class Upgrades {
  readonly #directory: string;
  readonly #logger: Logger | undefined;
  readonly #sockets = new Set<Duplex>();
  #isClosed = false;
  #hasWarned = false;

  constructor(directory: string, logger: Logger | undefined) {
    this.#directory = directory;
    this.#logger = logger;
  }

  readonly handle = (request: object, socket: object, head: Uint8Array, ...surplus: unknown[]): void => {
    assertUpgrade(socket, request, head, surplus);
    // A socket is handled only once, because a reloaded module may have added a second `upgrade` listener.
    if (socket.destroyed || TAKEN.has(socket)) return;
    TAKEN.add(socket);
    this.#sockets.add(socket);
    socket.on("error", this.#noteEnd).once("close", () => this.#sockets.delete(socket));
    this.#pass(request as IncomingMessage, socket, head).catch((error: unknown) => {
      this.#logger?.log("warn", "a WebSocket cannot be passed to the node", { reason: String(error) });
      rejectUpgrade(socket);
    });
  };

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  async #pass(request: IncomingMessage, socket: Duplex, head: Uint8Array): Promise<void> {
    const signal = AbortSignal.timeout(RESPONSE_TIMEOUT_MS);
    const { remoteAddress = "127.0.0.1", remotePort = 1 } = request.socket;
    const node = this.#isClosed ? undefined : await dialDirectory(this.#directory, signal);
    if (node === undefined) throw new AspenError("unavailable", "the node does not run, or has no local socket");
    writeLine(node, { address: UPGRADE_ADDRESS, from: { remoteAddress, remotePort } });
    const { isAccepted } = (await readLine(node, signal)) as UpgradeResponse;
    if (isAccepted !== true) {
      node.destroy();
      const problem = 'handleUpgrade needs the URL of the server, as in open({ announce: "wss://example.com/aspen" })';
      if (!this.#hasWarned) process.emitWarning(problem, "AspenWarning");
      this.#hasWarned = true;
      throw new AspenError("unsupported", problem);
    }
    if (socket.destroyed) return void node.destroy();
    const headers = Object.entries(request.headers).filter(([name]) => PASSED_HEADER.test(name));
    const lines = [`${request.method} / HTTP/1.1`, "host: aspen", ...headers.map((pair) => pair.join(": ")), "", ""];
    node.write(Buffer.concat([Buffer.from(lines.join("\r\n"), "latin1"), head]));
    request.socket.setTimeout(0).setNoDelay();
    // The socket is destroyed explicitly, because an HTTP server would keep it half open until the remote peer closes
    // it.
    node.once("close", () => socket.destroy());
    pipeline(socket, node, socket, this.#noteEnd);
  }

  readonly #noteEnd = (error: Error | null): void => {
    if (error) this.#logger?.log("debug", "a WebSocket has broken", { reason: error.message });
  };
}
