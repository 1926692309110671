import type { AspenError, Transport } from "@aspenjs/api";

/** What a client needs of a transport. */
export type ClientTransport = Pick<
  Transport,
  "connect" | "connectedPeers" | "disconnect" | "onPeerEvent" | "openStream" | "request" | "stop"
> & {
  /** Why the transport can never dial an address, as that of a page cannot dial TCP. @internal */
  readonly refusalOf?: (address: string) => AspenError | undefined;
  /** Its node runs on this machine, so a request costs little. @internal */
  readonly isLocal?: boolean;
};
