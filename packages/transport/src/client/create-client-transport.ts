import { AspenError } from "@aspenjs/runtime";
import { WithIroh } from "../links/with-iroh.ts";
import { checkClientOptions, Endpoint, type ClientTransportOptions } from "@aspenjs/tls/internal";
import { DeferredBackend } from "./deferred-backend.ts";
import { createLinkParts, TlsConnections } from "@aspenjs/tls/internal/system";
import { DirectBackend } from "../tls/direct-backend.ts";
import { TcpPreference } from "../tls/tcp-preference.ts";

/** Every address that the built-in transport can dial begins with a host. */
const STARTS_WITH_HOST = /^\/(ip[46]|ip6zone|dns[46]?|dnsaddr)\//;

/**
 * Creates an endpoint that only dials and does not listen. It dials over TLS, and loads libp2p only when an address or
 * a peer needs it.
 * @throws AspenError `corrupt` if the private key is malformed
 */
export async function createClientTransport(options: ClientTransportOptions): Promise<Endpoint> {
  checkClientOptions(options, "options");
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
    refusalOf,
  });
  return endpoint;
}

function refusalOf(address: string): AspenError | undefined {
  if (STARTS_WITH_HOST.test(address)) return undefined;
  const problem = `the built-in transport cannot dial ${JSON.stringify(address)}`;
  const remedy =
    "if the node has a transport of your own, reach it from a program, with connect(ticket, { transport }), " +
    "or give a command the --data-dir of a running node";
  return new AspenError("unavailable", `${problem}; ${remedy}`, { retryable: false });
}
