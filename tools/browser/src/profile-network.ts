import { createServer } from "node:http";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { listenOnLoopback } from "./loopback-server.ts";

const LOOPBACK_TARGET = /^(?:127\.0\.0\.1|localhost):(\d{1,5})$/;

/**
 * The proxy that carries the WebSockets of one profile. Chromium's own offline mode leaves open WebSockets open, and stops
 * pages from loading. The proxy also refuses every host but loopback.
 */
export class ProfileNetwork {
  readonly #server = createServer((_request, response) => response.writeHead(403).end());
  readonly #sockets = new Set<Duplex>();
  #port = 0;
  #isOpen = true;

  static async start(): Promise<ProfileNetwork> {
    const network = new ProfileNetwork();
    network.#server.on("connect", ({ url }, near) => network.#tunnel(url ?? "", near));
    network.#port = await listenOnLoopback(network.#server);
    return network;
  }

  /** Pages from loopback load directly; everything else goes through the proxy. */
  get flags(): string[] {
    return [
      `--proxy-server=http://127.0.0.1:${this.#port}`,
      "--proxy-bypass-list=<-loopback>;http://127.0.0.1;http://localhost",
    ];
  }

  /** Breaks all connections, and refuses new ones. */
  cut(): void {
    this.#isOpen = false;
    for (const socket of this.#sockets) socket.destroy();
  }

  restore(): void {
    this.#isOpen = true;
  }

  /** The open connections carry nothing more, and neither side is told. New connections work. */
  stall(): void {
    for (const socket of this.#sockets) socket.unpipe().resume();
  }

  close(): void {
    this.cut();
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #tunnel(target: string, near: Duplex): void {
    // A broken connection shows as a close, which is passed on.
    near.on("error", () => {});
    const port = LOOPBACK_TARGET.exec(target)?.[1];
    if (!this.#isOpen || port === undefined) {
      near.destroy();
      return;
    }
    const far = connect({ host: "127.0.0.1", port: Number(port), noDelay: true }, () => {
      near.write("HTTP/1.1 200 Connection Established\r\n\r\n");
      near.pipe(far).pipe(near);
    });
    far.on("error", () => {});
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#sockets.add(socket);
      socket.on("close", () => {
        this.#sockets.delete(socket);
        other.destroy();
      });
    }
  }
}
