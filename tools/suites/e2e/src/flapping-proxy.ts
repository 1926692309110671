import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";

const HOST = "127.0.0.1";

/** A TCP proxy to a local port, which can break all of its connections periodically to simulate an unstable link. */
export class FlappingProxy {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #timer: NodeJS.Timeout | undefined;

  private constructor(portBehind: number) {
    this.#server = createServer((near) => {
      const far = connect(portBehind, HOST);
      for (const [socket, other] of [
        [near, far],
        [far, near],
      ] as const) {
        this.#sockets.add(socket);
        socket.on("error", () => {});
        socket.on("close", () => {
          this.#sockets.delete(socket);
          other.destroy();
        });
        socket.pipe(other);
      }
    });
  }

  static async listen(portBehind: number): Promise<FlappingProxy> {
    const proxy = new FlappingProxy(portBehind);
    proxy.#server.listen(0, HOST);
    await once(proxy.#server, "listening");
    return proxy;
  }

  get port(): number {
    const address = this.#server.address();
    if (address === null || typeof address === "string") throw new Error("the proxy listens on a port");
    return address.port;
  }

  flap(periodMs: number): void {
    this.#timer = setInterval(() => this.#cut(), periodMs);
  }

  settle(): void {
    clearInterval(this.#timer);
  }

  close(): void {
    this.settle();
    this.#server.close();
    this.#cut();
  }

  #cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}
