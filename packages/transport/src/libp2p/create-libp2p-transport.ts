import { isIrohAddress } from "@aspenjs/ports/internal";
import { WithIroh } from "../links/with-iroh.ts";
import { A_BOOLEAN, anExactObject, optional } from "@aspenjs/runtime/internal";
import { Endpoint, TEXTS, TRANSPORT_FIELDS, TRANSPORT_NAMES, type ClientTransportOptions } from "@aspenjs/tls/internal";
import { Relay } from "../relay.ts";
import { assertListenAddresses, relaysAmong } from "./addresses.ts";
import { createClientTransport } from "../client/create-client-transport.ts";
import { createLinkParts, TlsConnections } from "@aspenjs/tls/internal/system";
import { DirectBackend } from "../tls/direct-backend.ts";
import { TcpPreference } from "../tls/tcp-preference.ts";
import type { Libp2pTransportOptions } from "../links/transport-options.ts";

const checkOptions = anExactObject(
  {
    ...TRANSPORT_FIELDS,
    listen: TEXTS,
    announce: optional(TEXTS),
    allowedOrigins: optional(TEXTS),
    isRelay: optional(A_BOOLEAN),
    isPortMapped: optional(A_BOOLEAN),
  },
  [...TRANSPORT_NAMES, "upgrades"],
);

/**
 * An endpoint over TCP, WebSockets and QUIC. It listens after `start`.
 * @throws AspenError `invalid_request` for a wrong option, `corrupt` for the private key
 * @example
 * const transport = await createLibp2pTransport({ listen: ["/ip4/127.0.0.1/tcp/0"], gate });
 * await transport.start();
 */
export async function createLibp2pTransport(options: Libp2pTransportOptions): Promise<Endpoint> {
  checkOptions(options, "options");
  const { listen, announce = [], isRelay = false } = options;
  if (listen.length === 0 && announce.length === 0 && !isRelay) return createClientTransport(clientOptionsOf(options));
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

function clientOptionsOf(options: Libp2pTransportOptions): ClientTransportOptions {
  const { listen: _listen, announce: _announce, allowedOrigins: _origins, ...others } = options;
  const { isRelay: _isRelay, isPortMapped: _isPortMapped, upgrades: _upgrades, ...client } = others;
  return client;
}
