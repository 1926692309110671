import { AspenError } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import {
  CallingEndpoint,
  checkClientOptions,
  Endpoint,
  limits as defaultLimits,
  type EndpointOptions,
  type ClientTransportOptions,
} from "@aspenjs/tls/internal";
import { createCredentials } from "./identity-proof.ts";
import { globalPageScope } from "./page-events.ts";
import { WebSocketBackend } from "./web-socket-backend.ts";

type CallingOptions = Omit<ClientTransportOptions, "limits">;

/**
 * An endpoint for a page or a worker. It listens nowhere, and dials only WebSocket addresses.
 * @throws AspenError `corrupt` for the private key, `unsupported` if the platform has no `WebSocket`
 */
export async function createPageTransport(options: ClientTransportOptions): Promise<Endpoint> {
  checkClientOptions(options, "options");
  const { backend, ...ports } = createParts(options);
  return new Endpoint(backend, { ...ports, limits: options.limits });
}

/** Like `createPageTransport`, for a page that only calls its peers and has the default limits. */
export async function createCallingPageTransport(options: CallingOptions): Promise<CallingEndpoint> {
  const { backend, ...ports } = createParts(options);
  return new CallingEndpoint(backend, { ...ports, limits: defaultLimits });
}

function createParts(options: CallingOptions): EndpointOptions & { readonly backend: WebSocketBackend } {
  if (typeof WebSocket !== "function") {
    const remedy = 'on a server, do not select the export condition "browser"';
    throw new AspenError("unsupported", `this build of Aspen needs the global WebSocket; ${remedy}`);
  }
  const { gate, clock = createSystemClock(), random = createSystemRandom(), logger } = options;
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
  return { backend, gate, clock, random, logger, refusalOf };
}
