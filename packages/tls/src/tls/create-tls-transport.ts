import { publicKeyOfPeerId } from "@aspenjs/codec/internal";
import type { PeerGate, PeerId, Transport } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { anArray, anExactObject, invalidArgument, matching, optional } from "@aspenjs/runtime/internal";
import { A_GATE, TEXTS, TRANSPORT_FIELDS, TRANSPORT_NAMES } from "../arguments/option-checks.ts";
import { Endpoint } from "../endpoint.ts";
import { createLinkParts } from "../links/link-parts.ts";
import type { ClientTransportOptions } from "../transport-options.ts";
import { refusalOfAddress, requireTcpAddress, TlsBackend } from "./tls-backend.ts";

/** Where a transport over TLS listens, and who may connect to it. */
export interface TlsTransportOptions extends Omit<ClientTransportOptions, "gate" | "background"> {
  /**
   * Addresses such as `/ip4/0.0.0.0/tcp/7000` or `/ip6/::/tcp/7000`. Port 0 picks a free one. Without an address, the
   * transport only dials.
   */
  readonly listen?: readonly string[];
  /**
   * The ids of the peers that may connect, be dialled and use every protocol. The list is read once, so give a
   * `PeerGate` if the peers change, or have different rights.
   */
  readonly gate: PeerGate | readonly PeerId[];
}

/** Text that is no peer id, such as an address, would never match a peer. */
const PEER_IDS = anArray(
  matching(
    "a peer id, as generateIdentity returns it",
    (id) => typeof id === "string" && publicKeyOfPeerId(id) !== undefined,
  ),
);

const checkOptions = anExactObject(
  {
    ...TRANSPORT_FIELDS,
    listen: optional(TEXTS),
    gate: (gate, name) => {
      if (typeof gate !== "object" || gate === null) {
        throw invalidArgument(name, "a list of peer ids, or a PeerGate", gate);
      }
      (Array.isArray(gate) ? PEER_IDS : A_GATE)(gate, name);
    },
  },
  TRANSPORT_NAMES,
);

/**
 * Creates a transport over TCP and TLS 1.3. It listens and dials after `start`.
 * @throws AspenError `invalid_request` for a wrong option, `corrupt` for a malformed private key
 * @example
 * const transport = await createTlsTransport({ listen: ["/ip4/0.0.0.0/tcp/7000"], privateKey, gate: [otherPeerId] });
 * await transport.start();
 */
export function createTlsTransport(options: TlsTransportOptions): Promise<Transport> {
  return new Promise((resolve) => resolve(createTlsEndpoint(options)));
}

export function createTlsEndpoint(options: TlsTransportOptions): Endpoint {
  checkOptions(options, "options");
  const gate = gateOf(options.gate);
  const parts = createLinkParts({ ...options, gate });
  const listen = (options.listen ?? []).map(requireTcpAddress);
  if (listen.some(({ peerId }) => peerId !== undefined && peerId !== parts.identity.peerId)) {
    throw new AspenError("invalid_request", "an address to listen on names another peer: leave out its /p2p/ part");
  }
  const { clock, random, logger, limits } = parts;
  return new Endpoint(new TlsBackend(listen, parts), {
    gate,
    clock,
    random,
    logger,
    limits,
    refusalOf: refusalOfAddress,
  });
}

function gateOf(given: TlsTransportOptions["gate"]): PeerGate {
  if ("mayConnect" in given) return given;
  const allowed = new Set(given);
  const isAllowed = (peerId: PeerId): boolean => allowed.has(peerId);
  return { mayConnect: isAllowed, mayUse: isAllowed };
}
