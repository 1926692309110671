import { createServer } from "node:http";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { listenOnLoopback } from "./loopback-server.ts";

const LOOPBACK_TARGET = /^(?:127\.0\.0\.1|localhost):(\d{1,5})$/;

/**
 * An HTTP proxy that carries the WebSockets of one browser profile, so that a test can cut them. Chromium's own offline
 * mode is unsuitable, because it does not close WebSockets and it stops pages from loading. The proxy refuses every
 * host but loopback.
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

  /** The flags that make Chromium use this proxy for everything except HTTP requests to loopback. */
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

  /** Silently discards all further data on the open connections, without closing them. New connections work. */
  stall(): void {
    for (const socket of this.#sockets) socket.unpipe().resume();
  }

  close(): void {
    this.cut();
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #tunnel(target: string, near: Duplex): void {
    // Errors are ignored, because a `close` event follows, and that closes the other socket too.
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
