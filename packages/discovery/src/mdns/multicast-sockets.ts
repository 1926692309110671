/**
 * One multicast socket for each network interface. With a single socket, the system sends every message through one
 * interface of its choice: a node on two networks would be found on one of them, and on none after that interface has
 * got another address.
 */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { BlockList } from "node:net";
import { networkInterfaces } from "node:os";
import type { Logger } from "@aspenjs/runtime";

/** IPv4 group of multicast DNS (RFC 6762, section 3). */
const GROUP = "224.0.0.251";
const TTL = 255;

interface NetworkInterface {
  /** The first IPv4 address of the interface. */
  readonly address: string;
  /** Whether it is a loopback interface. */
  readonly isInternal: boolean;
  /** The IPv4 networks of the interface, such as `10.0.0.7/24`. */
  readonly networks: readonly string[];
}

interface MulticastSocketsOptions {
  readonly port: number;
  /** The interfaces to use at this moment. */
  readonly interfaces: () => readonly NetworkInterface[];
  readonly onMessage: (bytes: Uint8Array) => void;
  readonly logger: Logger;
}

interface RefreshOutcome {
  /** The addresses of the interfaces for which this refresh has opened a socket. */
  readonly added: readonly string[];
  /** The last error, if an interface could not be used. */
  readonly error: unknown;
}

export class MulticastSockets {
  readonly #options: MulticastSocketsOptions;
  /** The open sockets, by the address of their interface. */
  readonly #sockets = new Map<string, Socket>();
  /** The networks of the interfaces in use. Despite the type's name it is an allow list for the senders of messages. */
  #localLinks = new BlockList();
  #isHidden = false;
  #isClosed = false;
  #refreshed: Promise<unknown> = Promise.resolve();

  constructor(options: MulticastSocketsOptions) {
    this.#options = options;
  }

  /** Opens and closes sockets to match the current interfaces. Calls run one after the other. */
  refresh(): Promise<RefreshOutcome> {
    const outcome = this.#refreshed.then(() => this.#refresh());
    this.#refreshed = outcome;
    return outcome;
  }

  /**
   * Sends on every interface without waiting: lost messages are repeated later. Sending fails when an interface was
   * replaced by another one with the same address. Then its socket is closed, and the next refresh opens a new one.
   */
  send(messageFor: (address: string) => Uint8Array | undefined): void {
    for (const [address, socket] of this.#sockets) {
      const message = messageFor(address);
      if (message === undefined) continue;
      socket.send(message, this.#options.port, GROUP, (error) => {
        if (error === null || this.#sockets.get(address) !== socket) return;
        this.#options.logger.log("debug", "a multicast was not sent", { address, error });
        this.#sockets.delete(address);
        socket.close();
      });
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets.values()) socket.close();
    this.#sockets.clear();
  }

  async #refresh(): Promise<RefreshOutcome> {
    const interfaces = this.#isClosed ? undefined : this.#listInterfaces();
    if (interfaces === undefined) return { added: [], error: undefined };
    this.#localLinks = localLinksOf(interfaces);
    const addresses = new Set(interfaces.map(({ address }) => address));
    for (const [address, socket] of this.#sockets) {
      if (addresses.has(address)) continue;
      this.#sockets.delete(address);
      socket.close();
    }
    const added: string[] = [];
    let error: unknown;
    for (const address of addresses) {
      if (this.#sockets.has(address)) continue;
      try {
        await this.#open(address);
        added.push(address);
      } catch (cause) {
        error = cause;
        this.#options.logger.log("debug", "an interface cannot be used for multicast", { address, error: cause });
      }
    }
    return { added, error };
  }

  /**
   * Lists the network interfaces. It returns `undefined` while that fails, as it does without a free file descriptor or
   * in a systemd service without `AF_NETLINK`. The open sockets then stay, and the next refresh tries again.
   */
  #listInterfaces(): readonly NetworkInterface[] | undefined {
    const { interfaces, logger } = this.#options;
    try {
      const found = interfaces();
      if (this.#isHidden) logger.log("info", "the network interfaces can be listed again");
      this.#isHidden = false;
      return found;
    } catch (error) {
      const advice =
        "cannot list the network interfaces, so multicast DNS finds no new ones; " +
        "in a systemd service, add AF_NETLINK to RestrictAddressFamilies";
      if (!this.#isHidden) logger.log("warn", advice, { error });
      this.#isHidden = true;
      return undefined;
    }
  }

  async #open(address: string): Promise<void> {
    const { port, logger, onMessage } = this.#options;
    const socket = createSocket({ type: "udp4", reuseAddr: true });
    try {
      socket.bind(port);
      await once(socket, "listening");
      socket.addMembership(GROUP, address);
      socket.setMulticastInterface(address);
      socket.setMulticastTTL(TTL);
      socket.setMulticastLoopback(true);
    } catch (error) {
      socket.close();
      throw error;
    }
    socket.on("error", (error) => logger.log("debug", "a multicast socket failed", { address, error }));
    // Hosts beyond the local network can send to this port too, and must be ignored (RFC 6762, section 11).
    socket.on("message", (message, source) => {
      if (this.#localLinks.check(source.address)) onMessage(message);
    });
    if (this.#isClosed) socket.close();
    else this.#sockets.set(address, socket);
  }
}

/** The interfaces of this machine that have an IPv4 address. */
export function ipv4Interfaces(): readonly NetworkInterface[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) => {
    const found = addresses.filter(({ family }) => family === "IPv4");
    const [first] = found;
    if (first === undefined) return [];
    const networks = found.flatMap(({ cidr }) => cidr ?? []);
    return [{ address: first.address, isInternal: first.internal, networks }];
  });
}

function localLinksOf(interfaces: readonly NetworkInterface[]): BlockList {
  const localLinks = new BlockList();
  for (const network of interfaces.flatMap(({ networks }) => networks)) {
    const [address = "", prefix] = network.split("/");
    localLinks.addSubnet(address, Number(prefix));
  }
  return localLinks;
}
