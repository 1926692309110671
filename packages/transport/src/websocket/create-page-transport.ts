import { AspenError } from "@aspenjs/api";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { Endpoint } from "../endpoint.ts";
import type { ClientTransportOptions } from "../links/transport-options.ts";
import { createCredentials } from "./identity-proof.ts";
import { globalPageScope } from "./page-events.ts";
import { WebSocketBackend } from "./web-socket-backend.ts";

/**
 * An endpoint for a page or a worker. It listens nowhere, and dials only WebSocket addresses.
 * @throws AspenError `corrupt` for the private key, `unsupported` if the platform has no `WebSocket`
 */
export async function createPageTransport(options: ClientTransportOptions): Promise<Endpoint> {
  if (typeof WebSocket !== "function") {
    const remedy = 'on a server, do not select the export condition "browser"';
    throw new AspenError("unsupported", `this build of Aspen needs the global WebSocket; ${remedy}`);
  }
  const { gate, clock = createSystemClock(), random = createSystemRandom(), logger, limits } = options;
  // Keys come from the system's random generator, because the caller's may be seeded, and so predictable.
  const secrets = createSystemRandom();
  const backend = new WebSocketBackend({
    credentials: createCredentials(options.privateKey, secrets),
    gate,
    clock,
    random: secrets,
    scope: globalPageScope(),
    openSocket: (url, protocols) => new WebSocket(url, protocols),
  });
  const refusalOf = (address: string): AspenError | undefined => backend.refusalOf(address);
  return new Endpoint(backend, { gate, clock, random, logger, limits, refusalOf });
}
