import { isIrohAddress } from "@aspenjs/ports/internal";
import { WithIroh } from "../links/with-iroh.ts";
import { Endpoint } from "@aspenjs/tls/internal";
import { Relay } from "../relay.ts";
import { assertListenAddresses, relaysAmong } from "./addresses.ts";
import { createClientTransport } from "../client/create-client-transport.ts";
import { createLinkParts, TlsConnections } from "@aspenjs/tls/internal/system";
import { DirectBackend } from "../tls/direct-backend.ts";
import { TcpPreference } from "../tls/tcp-preference.ts";
import type { Libp2pTransportOptions } from "../links/transport-options.ts";

/**
 * An endpoint over TCP, WebSockets and QUIC. It listens after `start`.
 * @throws AspenError `invalid_request` for an address to listen on or an origin, `corrupt` for the private key
 * @example
 * const transport = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
 * await transport.start();
 */
export async function createLibp2pTransport(options: Libp2pTransportOptions): Promise<Endpoint> {
  const { listen, announce = [], isRelay = false } = options;
  if (listen.length === 0 && announce.length === 0 && !isRelay) return createClientTransport(options);
  const parts = createLinkParts(options);
  const { clock, random, logger, limits } = parts;
  assertListenAddresses(listen, limits.relaysMax);
  const connections = new TlsConnections(parts);
  const { createLibp2pNode } = await import("./libp2p-node.ts");
  const libp2p = await createLibp2pNode(
    { ...options, listen: listen.filter((address) => !isIrohAddress(address)) },
    parts,
    connections,
  );
  const backend = new WithIroh(new DirectBackend(libp2p.backend, connections), parts, listen.filter(isIrohAddress));
  const endpoint = new Endpoint(new TcpPreference(backend, parts), {
    gate: options.gate,
    clock,
    random,
    logger,
    limits: options.limits,
    relays: relaysAmong(listen),
  });
  libp2p.attach(endpoint);
  if (isRelay) new Relay(endpoint, limits, (peerId) => endpoint.isDesired(peerId));
  return endpoint;
}
