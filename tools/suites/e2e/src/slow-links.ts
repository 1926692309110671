import { createServer, connect, type AddressInfo, type Server, type Socket } from "node:net";
import type { NodeId } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";

export interface LinkQuality {
  /** The shortest delay in one direction. */
  readonly delayMsMin: number;
  readonly delayMsMax: number;
  /** Percentage of segments that are lost and sent again. */
  readonly lossPercent: number;
}

export interface SlowLinksOptions {
  /** The IP address on which the proxy listens, with one port for each node. */
  readonly host: string;
  /** The IP address on which each node really listens. */
  readonly hosts: ReadonlyMap<NodeId, string>;
  readonly port: number;
  readonly quality: LinkQuality;
  readonly random: Random;
}

const SEGMENT_BYTES = 1_448;

/**
 * A proxy for all connections between nodes, which simulates delay, loss and cuts without help from the kernel. As with
 * TCP, lost data arrives late and holds up everything behind it. A cut link delivers nothing until it is restored, and
 * no connection is reset.
 */
export class SlowLinks {
  readonly #options: SlowLinksOptions;
  readonly #servers = new Map<NodeId, Server>();
  readonly #directions = new Set<Direction>();
  readonly #cuts = new Set<string>();

  private constructor(options: SlowLinksOptions) {
    this.#options = options;
  }

  static async open(options: SlowLinksOptions): Promise<SlowLinks> {
    const links = new SlowLinks(options);
    for (const nodeId of options.hosts.keys()) await links.#listen(nodeId);
    return links;
  }

  /** Returns the proxy's address for a node. The node must announce it, so that its peers connect through the proxy. */
  addressOf(nodeId: NodeId): string {
    const server = this.#servers.get(nodeId);
    assert(server !== undefined, `there is no link to node ${nodeId}`);
    const { port } = server.address() as AddressInfo;
    return `/ip4/${this.#options.host}/tcp/${port}`;
  }

  cut(one: NodeId, other: NodeId): void {
    this.cutOneWay(one, other);
    this.cutOneWay(other, one);
  }

  cutOneWay(from: NodeId, to: NodeId): void {
    this.#cuts.add(linkName(from, to));
  }

  heal(): void {
    this.#cuts.clear();
    for (const direction of this.#directions) direction.deliver();
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
    for (const direction of this.#directions) direction.end();
  }

  async #listen(target: NodeId): Promise<void> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#relay(socket, target));
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(0, this.#options.host, resolve);
    });
    this.#servers.set(target, server);
  }

  #relay(near: Socket, target: NodeId): void {
    const { hosts, port } = this.#options;
    const source = [...hosts].find(([, host]) => host === near.remoteAddress)?.[0];
    const far = connect({ host: hosts.get(target) ?? "", port, allowHalfOpen: true, noDelay: true });
    this.#carry(near, far, source === undefined ? undefined : linkName(source, target));
    this.#carry(far, near, source === undefined ? undefined : linkName(target, source));
  }

  /** Forwards one direction of a connection. `link` is `undefined` for a client, whose data is never delayed or cut. */
  #carry(from: Socket, to: Socket, link: string | undefined): void {
    const isCut = () => link !== undefined && this.#cuts.has(link);
    const delayMs = (byteLength: number) => (link === undefined ? 0 : this.#delayMs(byteLength));
    const direction = new Direction({ from, to, isCut, delayMs });
    this.#directions.add(direction);
    from.once("close", () => {
      this.#directions.delete(direction);
      direction.end();
    });
  }

  #delayMs(byteLength: number): number {
    const { quality, random } = this.#options;
    const { delayMsMin, delayMsMax, lossPercent } = quality;
    const once = () => delayMsMin + random.below(delayMsMax - delayMsMin + 1);
    const segments = Math.ceil(byteLength / SEGMENT_BYTES);
    const isLost = random.below(1_000_000) >= 1_000_000 * (1 - lossPercent / 100) ** segments;
    // The sender notices the loss after a round trip, and then the data travels once more.
    return isLost ? 3 * once() : once();
  }
}

interface DirectionOptions {
  readonly from: Socket;
  readonly to: Socket;
  readonly isCut: () => boolean;
  readonly delayMs: (byteLength: number) => number;
}

/** One direction of one connection: delivers bytes in order, each no earlier than it is due. */
class Direction {
  readonly #options: DirectionOptions;
  /** The chunks that wait for delivery. A chunk without bytes marks the end of the stream. */
  readonly #onTheWay: { readonly bytes: Uint8Array | undefined; readonly dueMs: number }[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(options: DirectionOptions) {
    this.#options = options;
    const { from } = options;
    from.on("data", (bytes: Buffer) => this.#take(bytes));
    from.once("end", () => this.#take(undefined));
    // Errors are ignored, because a `close` event follows, on which `end` destroys the other socket too.
    from.on("error", () => {});
  }

  deliver(): void {
    clearTimeout(this.#timer);
    const { to, isCut } = this.#options;
    if (isCut()) return;
    const nowMs = performance.now();
    while (this.#onTheWay[0] !== undefined && this.#onTheWay[0].dueMs <= nowMs) {
      const { bytes } = this.#onTheWay.shift() ?? {};
      if (bytes === undefined) to.end();
      else if (to.writable) to.write(bytes);
    }
    const next = this.#onTheWay[0];
    if (next !== undefined) this.#timer = setTimeout(() => this.deliver(), next.dueMs - nowMs);
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#options.from.destroy();
    this.#options.to.destroy();
  }

  #take(bytes: Uint8Array | undefined): void {
    const dueMs = performance.now() + this.#options.delayMs(bytes?.byteLength ?? 0);
    this.#onTheWay.push({ bytes, dueMs: Math.max(dueMs, this.#onTheWay.at(-1)?.dueMs ?? 0) });
    if (this.#onTheWay.length === 1) this.deliver();
  }
}

function linkName(from: NodeId, to: NodeId): string {
  return `${from} to ${to}`;
}
