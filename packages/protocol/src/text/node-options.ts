/** The options that `open` and `replicate` share. */
import { argumentChecks, COMMON_OPTIONS, wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { holdsTicket } from "@aspenjs/runtime/internal";

type Name = "directory" | "listen" | "peers" | "secret" | "onWaiting" | keyof typeof COMMON_OPTIONS;

export function nodeOptionShapes(peersMax: number): Record<Name, typeof argumentChecks.is.anything> {
  const { is } = argumentChecks;
  const isPortOrText = (value: unknown): boolean => typeof value === "number" || typeof value === "string";
  return {
    directory: is.allOf(
      is.satisfying("a path", (value) => typeof value === "string" && value !== "" && !value.includes("\0")),
      is.satisfying("a path, not a ticket", (value) => !holdsTicket(String(value))),
    ),
    listen: is.satisfying("a port or an address", (value) => [value].flat().every(isPortOrText)),
    peers: is.allOf(
      is.satisfying(
        `an array of at most ${peersMax} addresses`,
        (value) => Array.isArray(value) && value.length <= peersMax,
      ),
      is.listOf(is.string),
    ),
    secret: is.where("a string or a Uint8Array", (value) => typeof value === "string" || value instanceof Uint8Array),
    onWaiting: is.callback,
    ...COMMON_OPTIONS,
  };
}

/** Runs `read`, and adds the name of the option and an example to an `AspenError` that it throws. */
export function readOption<Value>(name: string, example: string, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    throw error instanceof AspenError ? wrongCall(`options.${name}: ${error.message}`, example) : error;
  }
}

/**
 * Adds an IPv6 listen address for each port that was given without a host, if the machine or any peer has an IPv6
 * address. Names in `peers` are not looked up for this, because they may resolve only later. Port 0 depends on the
 * peers alone, because no name can lead to it.
 */
export function withIp6(
  listen: readonly string[],
  peers: readonly string[],
  given: unknown,
  hasIp6: boolean,
): readonly string[] {
  const isNeeded = peers.some((address) => address.startsWith("/ip6/"));
  const ports = [given].flat().flatMap((address) => /^:?(\d+)$/.exec(String(address).trim())?.[1] ?? []);
  // A port that already has an IPv6 address cannot be opened on all of them too.
  const taken = listen.map((address) => Number(/\/ip6\/[^/]+\/tcp\/(\d+)(?:\/ws)?$/.exec(address)?.[1]));
  const added = ports
    .map(Number)
    .filter((port) => (port === 0 ? isNeeded : (isNeeded || hasIp6) && !taken.includes(port)));
  return [...new Set([...listen, ...added.map((port) => `/ip6/::/tcp/${port}`)])];
}
