import { WithIroh } from "../links/with-iroh.ts";
import { Endpoint } from "../endpoint.ts";
import { DeferredBackend } from "./deferred-backend.ts";
import { createLinkParts } from "../links/link-parts.ts";
import { DirectBackend } from "../tls/direct-backend.ts";
import { TcpPreference } from "../tls/tcp-preference.ts";
import { TlsConnections } from "../tls/tls-connections.ts";
import type { ClientTransportOptions } from "../links/transport-options.ts";

/**
 * Creates an endpoint that only dials and does not listen. It dials over TLS, and loads libp2p only when an address or
 * a peer needs it.
 * @throws AspenError `corrupt` if the private key is malformed
 */
export async function createClientTransport(options: ClientTransportOptions): Promise<Endpoint> {
  const parts = createLinkParts(options);
  const { identity, clock, random, logger } = parts;
  const connections = new TlsConnections(parts);
  const libp2p = new DeferredBackend(identity.peerId, async () => {
    const { createLibp2pNode } = await import("../libp2p/libp2p-node.ts");
    const node = await createLibp2pNode({ listen: [] }, parts, connections);
    parts.background?.onKeptAlive();
    node.attach(endpoint);
    return node.backend;
  });
  const endpoint = new Endpoint(new TcpPreference(new WithIroh(new DirectBackend(libp2p, connections), parts), parts), {
    gate: options.gate,
    clock,
    random,
    logger,
    limits: options.limits,
  });
  return endpoint;
}
