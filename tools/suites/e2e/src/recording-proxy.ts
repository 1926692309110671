import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { freePort } from "../../../support/helpers/free-ports.ts";

const HOST = "127.0.0.1";

/**
 * A TCP proxy that records all traffic, like a wiretap. It forwards to `portBehind`, a free local port on which the
 * program under test is to listen.
 */
export class RecordingProxy {
  /** Where the program behind the proxy listens. */
  readonly portBehind: number;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** The chunks forwarded so far, with one list for each direction of each connection. */
  readonly #recorded: Buffer[][] = [];
  /** The ports from which the proxy connected to the program. */
  readonly #ownPorts = new Set<number>();

  private constructor(portBehind: number) {
    this.portBehind = portBehind;
    this.#server = createServer((near) => {
      const far = connect(portBehind, HOST);
      far.once("connect", () => {
        if (far.localPort !== undefined) this.#ownPorts.add(far.localPort);
      });
      this.#relay(near, far);
      this.#relay(far, near);
    });
  }

  static async listen(): Promise<RecordingProxy> {
    const proxy = new RecordingProxy(await freePort());
    proxy.#server.listen(0, HOST);
    await once(proxy.#server, "listening");
    return proxy;
  }

  get port(): number {
    return portOf(this.#server);
  }

  get ownPorts(): ReadonlySet<number> {
    return this.#ownPorts;
  }

  recorded(): readonly Buffer[] {
    return this.#recorded.map((chunks) => Buffer.concat(chunks));
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #relay(from: Socket, to: Socket): void {
    const chunks: Buffer[] = [];
    this.#recorded.push(chunks);
    this.#sockets.add(from);
    from.on("data", (chunk: Buffer) => chunks.push(chunk));
    from.pipe(to);
    from.on("error", () => to.destroy());
    from.on("close", () => {
      this.#sockets.delete(from);
      to.destroy();
    });
  }
}

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}
