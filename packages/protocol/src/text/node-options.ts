/** The options that `open` and `replicate` share. */
import { AspenError } from "@aspenjs/api";
import { argumentChecks, COMMON_OPTIONS, wrongCall } from "@aspenjs/api/internal";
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
 * Adds an IPv6 listen address for each port that was given without a host, if any peer has an IPv6 address. Otherwise
 * it adds none, because not every machine has IPv6.
 */
export function withIp6(listen: readonly string[], peers: readonly string[], given: unknown): readonly string[] {
  if (!peers.some((address) => address.startsWith("/ip6/"))) return listen;
  const ports = [given].flat().flatMap((address) => /^:?(\d+)$/.exec(String(address).trim())?.[1] ?? []);
  return [...new Set([...listen, ...ports.map((port) => `/ip6/::/tcp/${Number(port)}`)])];
}
