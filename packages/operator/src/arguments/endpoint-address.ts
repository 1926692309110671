import { irohAddressOf } from "@aspenjs/ports/internal";
import { parseListenAddress, parseNodeAddress } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { UsageError } from "../usage-error.ts";

/**
 * Converts `host:port` into a multiaddr, and returns a multiaddr unchanged.
 * @throws UsageError
 */
export function parseEndpoint(text: string): string {
  return asArgument(parseNodeAddress, text);
}

/** As `parseEndpoint`, for an address to listen on, whose port may be 0. @throws UsageError */
export function listenArgument(text: string): string {
  return asArgument(parseListenAddress, text);
}

/**
 * Converts the URL of an iroh relay into the address to listen on.
 * @throws UsageError
 */
export function irohArgument(text: string): string {
  return asArgument(irohAddressOf, text);
}

/** Runs a parser on a command-line argument, and turns its `AspenError` into a `UsageError`. */
export function asArgument<Given, Result>(parse: (given: Given) => Result, given: Given): Result {
  try {
    return parse(given);
  } catch (error) {
    throw error instanceof AspenError ? new UsageError(error.message) : error;
  }
}
