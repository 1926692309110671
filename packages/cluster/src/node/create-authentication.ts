import type { LogFields, Logger } from "@aspenjs/runtime";
import { limitedLogger } from "@aspenjs/runtime/internal";
import { isLocalCaller } from "../core/network/local-callers.ts";
import { PeerClient } from "../core/network/peer-client.ts";
import { ReleaseCheck } from "../core/network/release-check.ts";
import { UnauthenticatedPeers } from "../core/network/unauthenticated-peers.ts";
import { Keyring } from "../core/secrets/keyring.ts";
import { RevokedTickets } from "../core/tickets/revoked-tickets.ts";
import { TicketChecker } from "../core/tickets/ticket-checker.ts";
import { isInitialized, type NodeFoundation } from "../foundation/node-parts.ts";
import { limits } from "../limits.ts";
import { AdmissionService } from "../membership/admission/admission-service.ts";
import { PeerConnections } from "../membership/admission/peer-connections.ts";
import { FoundingId } from "../membership/bootstrap/founding-id.ts";
import type { PeerRecords } from "../membership/peers/peer-records.ts";

/** Creates the parts that authenticate peers by the cluster secret, and clients by their tickets. */
export function createAuthentication(foundation: NodeFoundation & Pick<PeerRecords, "knownPeers">) {
  const { transport, directory, state, knownPeers, relayIds = [], clock, random, identityStore } = foundation;
  const { identity } = identityStore;
  const peerLogger = createPeerLogger(foundation);
  const keyring = new Keyring({ store: foundation.secrets, state });
  const revoked = new RevokedTickets(state, keyring, clock);
  const unauthenticated = new UnauthenticatedPeers({
    clock,
    logger: peerLogger,
    disconnect: (peerId) => void transport.disconnect(peerId),
  });
  const foundingId = new FoundingId(state, random);
  const admission: AdmissionService = new AdmissionService({
    transport,
    directory,
    identity,
    keyring,
    foundingId,
    random,
    logger: peerLogger.child({ part: "admission" }),
    onAdmitted: (peerId) => {
      unauthenticated.remove(peerId);
      releases.noteAdmitted(peerId);
    },
    // Such a client reads a key to choose among clusters, before it lists its features.
    onIdentified: (peerId) => tickets.noteCurrent(peerId),
    onMutuallyAdmitted: (peerId) => knownPeers?.greet(peerId),
    learning: {
      store: identityStore,
      isEmpty: () => !isInitialized(foundation),
      onLearned: (clusterId) => knownPeers?.changeCluster(clusterId),
    },
  });
  const tickets = new TicketChecker({
    get clusterId() {
      return identity.clusterId;
    },
    keyring,
    revoked,
    foundingId,
    // A member also shows a client ticket, on behalf of the application that runs it. When that ticket ends, the member
    // must stay connected.
    transport: {
      disconnect: async (peerId) => {
        if (!directory.isMember(peerId)) await transport.disconnect(peerId);
      },
    },
    // An admitted member that cannot prove the new secret after a rotation is disconnected by `readmit`.
    makesOwnTickets: (peerId) =>
      isLocalCaller(transport.localPeerId, peerId) || (directory.isMember(peerId) && directory.isAdmitted(peerId)),
    clock,
    logger: peerLogger.child({ part: "client" }),
  });
  const connections = new PeerConnections({
    transport,
    directory,
    admission,
    unauthenticated,
    relayIds,
    clock,
    logger: foundation.logger,
    onDisconnected: (peerId) => {
      tickets.forget(peerId);
      releases.forget(peerId);
    },
  });
  const { peers, releases } = createPeerClient(foundation, admission);
  const parts = { peerLogger, keyring, revoked, unauthenticated, admission, foundingId, tickets, connections };
  return { ...parts, peers, releases };
}

/** Creates the client for other nodes. It checks the release of each node that it admits (KRC2). */
function createPeerClient(
  { transport, directory, identityStore: { identity }, clock, logger }: NodeFoundation,
  admission: AdmissionService,
) {
  const releases = new ReleaseCheck({ request: (...call) => peers.request(...call), directory, clock, logger });
  const peers: PeerClient = new PeerClient({
    clock,
    transport,
    admission: {
      async admit(peerId) {
        const node = await admission.admit(peerId);
        await releases.check(peerId);
        return node;
      },
      firstExchangeWith: (peerId) => admission.firstExchangeWith(peerId),
    },
    get clusterId() {
      return identity.clusterId;
    },
  });
  return { peers, releases };
}

/**
 * Creates a rate-limited logger for messages that unauthenticated peers can cause, so that they cannot flood the log.
 */
function createPeerLogger({ logger, clock }: NodeFoundation): Logger {
  const linesPerSecondMax = limits.unauthenticatedLinesPerSecondMax;
  const kindOf = (message: string, { reason }: LogFields): string => `${message} ${String(reason)}`;
  return limitedLogger({ logger, clock, linesPerSecondMax, kindOf });
}
