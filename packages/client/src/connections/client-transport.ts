import type { Transport } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";

/** What a client needs of a transport. */
export type ClientTransport = Pick<
  Transport,
  "connect" | "connectedPeers" | "disconnect" | "onPeerEvent" | "openStream" | "request" | "stop"
> & {
  /** Returns an error if the transport can never dial this address, as a browser cannot dial TCP. @internal */
  readonly refusalOf?: (address: string) => AspenError | undefined;
  /** Whether the transport leads to a node on this machine, so that a request costs little. @internal */
  readonly isLocal?: boolean;
};

/** Whether the transport cannot dial this kind of address. */
export function isUndialable({ code, details }: AspenError): boolean {
  return code === "unsupported" && details["address"] !== undefined;
}
