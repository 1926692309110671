/**
 * A process cannot always list the network interfaces: not while it has no free file descriptor, and never in a systemd
 * service whose `RestrictAddressFamilies` leaves out `AF_NETLINK`. libp2p lists them for every address to listen on
 * that means all interfaces (`0.0.0.0`), also in timers, and the error then ends the process. Here the last known
 * addresses count until the interfaces can be listed again.
 */
import { networkInterfaces } from "node:os";
import type { Clock, Logger } from "@aspenjs/api";

/** What every machine has. */
const LOOPBACK = ["127.0.0.1", "::1"];
const ADVICE =
  "cannot list the network interfaces, so new IP addresses of this machine are not noticed; " +
  "in a systemd service, add AF_NETLINK to RestrictAddressFamilies";

/** A process may have thousands of clients, each of which checks the addresses every second. */
let latest: { readonly atMs: number; readonly addresses: readonly string[] } | undefined;

export class InterfaceAddresses {
  readonly #logger: Logger;
  #known: readonly string[] = LOOPBACK;
  #isHidden = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** As `all`, or what any endpoint of this process has listed within this time. */
  recent(clock: Pick<Clock, "nowMs">, ageMsMax: number): readonly string[] {
    const atMs = clock.nowMs();
    // Endpoints may have different clocks.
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
