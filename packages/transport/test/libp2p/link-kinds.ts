/** Harnesses for the acceptance cases over each kind of link that the libp2p transport has. */
import type { Endpoint } from "@aspenjs/tls/internal";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { generateIdentity, type Identity } from "@aspenjs/tls/internal/system";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { Libp2pTransportOptions } from "../../src/links/transport-options.ts";
import { OPEN_GATE, eventually, type TransportHarness } from "@aspenjs/tls/internal/testing";

type AddressAt = (port: string) => string;
type CreateEndpoint = (options: Libp2pTransportOptions) => Promise<Endpoint>;

/** Addresses on one port, by the kind of link. */
export const LINK_KINDS: Readonly<Record<string, AddressAt>> = {
  TCP: (port) => `/ip4/127.0.0.1/tcp/${port}`,
  WebSockets: (port) => `/ip4/127.0.0.1/tcp/${port}/ws`,
  QUIC: (port) => `/ip4/127.0.0.1/udp/${port}/quic-v1`,
};

export function createLinkHarness(
  addressAt: AddressAt,
  create: CreateEndpoint = createLibp2pTransport,
): TransportHarness {
  const identities = new Map<string, Identity>();
  const endpoints = new Map<string, Endpoint>();
  /** Ports of endpoints that have crashed, for their restart. */
  const ports = new Map<string, string>();
  return {
    clock: createSystemClock(),
    create: async (name, options = {}) => {
      const identity = identities.get(name) ?? (await generateIdentity());
      identities.set(name, identity);
      const listen = [addressAt(ports.get(name) ?? "0")];
      const endpoint = await create({ privateKey: identity.privateKey, listen, gate: OPEN_GATE, ...options });
      endpoints.set(name, endpoint);
      return endpoint;
    },
    // Within one process, `stop` is the closest to a crash. `processes.system.test.ts` kills real processes.
    crash: async (endpoint) => {
      for (const [name, known] of endpoints) {
        const port = endpoint.addresses[0]?.split("/")[4];
        if (known === endpoint && port !== undefined) ports.set(name, port);
      }
      await endpoint.stop();
    },
  };
}

/** Endpoints that listen on no port and connect only through the relay. */
export function createRelayHarness(relay: Endpoint): TransportHarness {
  return createLinkHarness(
    () => `${relay.addresses[0]}/p2p-circuit`,
    (options) => createRelayedEndpoint(relay, options),
  );
}

/** Hides the session with the relay from the cases, and starts only when that session is open. */
async function createRelayedEndpoint(relay: Endpoint, { gate, ...options }: Libp2pTransportOptions): Promise<Endpoint> {
  const isRelay = (peerId: string): boolean => peerId === relay.localPeerId;
  const endpoint = await createLibp2pTransport({
    ...options,
    gate: {
      mayConnect: (peerId) => isRelay(peerId) || gate.mayConnect(peerId),
      mayUse: (peerId, protocol) => isRelay(peerId) || gate.mayUse(peerId, protocol),
    },
  });
  const start = async (): Promise<void> => {
    await endpoint.start();
    await eventually(createSystemClock(), () => relay.connectedPeers.includes(endpoint.localPeerId));
  };
  const onPeerEvent: Endpoint["onPeerEvent"] = (listener) =>
    endpoint.onPeerEvent((event) => !isRelay(event.peerId) && listener(event));
  return new Proxy(endpoint, {
    get: (target, key) => {
      if (key === "start") return start;
      if (key === "onPeerEvent") return onPeerEvent;
      if (key === "connectedPeers") return target.connectedPeers.filter((peerId) => !isRelay(peerId));
      const value: unknown = Reflect.get(target, key, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}
