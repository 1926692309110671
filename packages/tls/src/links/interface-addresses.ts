/**
 * A process cannot always list the network interfaces: not while it has no free file descriptor, and never in a systemd
 * service whose `RestrictAddressFamilies` leaves out `AF_NETLINK`. libp2p lists them for every address to listen on
 * that means all interfaces (`0.0.0.0`), also in timers, and the error then ends the process. Here the last known
 * addresses count until the interfaces can be listed again.
 */
import { networkInterfaces } from "node:os";
import type { Clock, Logger } from "@aspenjs/runtime";

/** The loopback addresses, which every machine has. They are assumed until the interfaces have been listed once. */
const LOOPBACK = ["127.0.0.1", "::1"];
const ADVICE =
  "cannot list the network interfaces, so new IP addresses of this machine are not noticed; " +
  "in a systemd service, add AF_NETLINK to RestrictAddressFamilies";

/**
 * The last list of addresses, cached for the whole process, because it may have thousands of clients that each check
 * the addresses every second.
 */
let latest: { readonly atMs: number; readonly addresses: readonly string[] } | undefined;

export class InterfaceAddresses {
  readonly #logger: Logger;
  #known: readonly string[] = LOOPBACK;
  #isHidden = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Returns this machine's IP addresses like `all`, but reuses a list that any endpoint of this process has made within
   * `ageMsMax`.
   */
  recent(clock: Pick<Clock, "nowMs">, ageMsMax: number): readonly string[] {
    const atMs = clock.nowMs();
    // The age may be negative, because the cached list may come from an endpoint with another clock.
    if (latest !== undefined && Math.abs(atMs - latest.atMs) < ageMsMax) return latest.addresses;
    const addresses = this.all;
    latest = this.#isHidden ? undefined : { atMs, addresses };
    return addresses;
  }

  /** The IP addresses of this machine. Logs once that they cannot be listed, and once that they can be again. */
  get all(): readonly string[] {
    try {
      this.#known = Object.values(networkInterfaces()).flatMap((found = []) => found.map(({ address }) => address));
      if (this.#isHidden) this.#logger.log("info", "the network interfaces can be listed again");
      this.#isHidden = false;
    } catch (error) {
      if (!this.#isHidden) this.#logger.log("warn", ADVICE, { error, addresses: this.#known });
      this.#isHidden = true;
    }
    return this.#known;
  }
}
