import { parseNodeAddress } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { UsageError } from "../usage-error.ts";

/**
 * Converts `host:port` into a multiaddr, and returns a multiaddr unchanged.
 * @throws UsageError
 */
export function parseEndpoint(text: string): string {
  return asArgument(parseNodeAddress, text);
}

/** Runs a parser on a command-line argument, and turns its `AspenError` into a `UsageError`. */
export function asArgument<Given, Result>(parse: (given: Given) => Result, given: Given): Result {
  try {
    return parse(given);
  } catch (error) {
    throw error instanceof AspenError ? new UsageError(error.message) : error;
  }
}
