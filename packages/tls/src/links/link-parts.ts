import type { PeerId } from "@aspenjs/ports";
import { SILENT_LOGGER, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { failingClosed } from "../arguments/closed-gate.ts";
import { resolveLimits, type TransportLimits } from "../limits.ts";
import { RefusalLog } from "../protocols/refusal-log.ts";
import { generateIdentityKey, readPrivateKey, type IdentityKey } from "./identity.ts";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import type { ClientTransportOptions } from "../transport-options.ts";
import { IncomingHandshakes } from "./incoming-handshakes.ts";
import { InterfaceAddresses } from "./interface-addresses.ts";
import { StrandedSockets } from "./stranded-sockets.ts";

/** The identity, limits and helpers that an endpoint's TLS links and libp2p links share. */
export interface LinkParts {
  readonly identity: IdentityKey;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly limits: TransportLimits;
  readonly interfaces: InterfaceAddresses;
  readonly incomingHandshakes: IncomingHandshakes;
  readonly strandedSockets: StrandedSockets;
  readonly background?: ClientTransportOptions["background"];
  /** Whether the gate refuses a peer that has authenticated. A refusal is logged. */
  readonly isRefused: (peerId: PeerId) => boolean;
}

/**
 * Builds what all links of an endpoint share from its options.
 * @throws AspenError `corrupt` if the private key is malformed
 */
export function createLinkParts(options: ClientTransportOptions): LinkParts {
  const { clock = createSystemClock(), random = createSystemRandom(), logger = SILENT_LOGGER } = options;
  const gate = failingClosed(options.gate, logger);
  const limits = resolveLimits(options.limits);
  const interfaces = new InterfaceAddresses(logger);
  const refusals = new RefusalLog(clock, logger, limits.refusalLinesPerSecondMax);
  return {
    identity: options.privateKey === undefined ? generateIdentityKey() : readPrivateKey(options.privateKey),
    clock,
    random,
    logger,
    limits,
    interfaces,
    background: options.background,
    incomingHandshakes: new IncomingHandshakes(limits.handshakesMax),
    strandedSockets: new StrandedSockets({
      clock,
      logger,
      limits,
      addresses: () => interfaces.recent(clock, limits.addressPollMs / 2),
    }),
    isRefused: (peerId) => {
      if (gate.mayConnect(peerId)) return false;
      refusals.refused(peerId, "connection", "forbidden");
      return true;
    },
  };
}
