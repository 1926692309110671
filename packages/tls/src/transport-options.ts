import type { PeerGate } from "@aspenjs/ports";
import type { Clock, Logger, Random } from "@aspenjs/runtime";
import type { TransportLimits } from "./limits.ts";

/** Options of every endpoint. */
export interface ClientTransportOptions {
  /** The endpoint's key, from `generateIdentity`. Without it, the endpoint has a new peer id at every start. */
  readonly privateKey?: Uint8Array;
  readonly gate: PeerGate;
  readonly clock?: Clock;
  readonly random?: Random;
  readonly logger?: Logger;
  readonly limits?: Partial<TransportLimits>;
  /**
   * If set, the TLS connections that the endpoint dials do not keep the process alive. libp2p and iroh have no such
   * mode, so `onKeptAlive` is called when one of them starts. @internal
   */
  readonly background?: { readonly onKeptAlive: () => void } | undefined;
}
