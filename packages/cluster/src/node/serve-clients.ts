/** Connects the services of a node to the protocols that clients speak. */
import type { Logger, PeerId } from "@aspenjs/api";
import { LOG_STREAM, WATCH_STREAM } from "@aspenjs/protocol/internal";
import { serveBackups } from "../backup/backup-service.ts";
import { blobHandlers } from "../blobs/blob-handlers.ts";
import { ClientAccess } from "../clients/client-access.ts";
import { ConnectedClients, Places } from "../clients/client-limits.ts";
import { serveRequests } from "../clients/client-service.ts";
import { readHandlers } from "../clients/read-handlers.ts";
import type { Handlers } from "../clients/request-handlers.ts";
import { writeHandlers } from "../clients/write-handlers.ts";
import { documentHandlers } from "../documents/document-handlers.ts";
import { limits } from "../limits.ts";
import { localClientIdOf } from "../local-client/local-transport.ts";
import { LocalClient } from "../local-client/local-client.ts";
import { clusterHandlers } from "../membership/cluster-handlers.ts";
import { nodeHandlers } from "../observation/node-handlers.ts";
import { MANY_CLIENTS } from "../peers/features.ts";
import { SessionNumbers } from "../sessions/session-numbers.ts";
import { LogFeed } from "../streams/log/log-feed.ts";
import { serveLog } from "../streams/log/log-service.ts";
import { WatchHub } from "../streams/watch/watch-hub.ts";
import { serveWatches } from "../streams/watch/watch-service.ts";
import { ticketHandlers } from "../tickets/ticket-handlers.ts";
import { TicketIssuer } from "../tickets/ticket-issuer.ts";
import type { BasicServices } from "./create-services.ts";
import type { NodeFoundation } from "./node-foundation.ts";

export function serveClients(foundation: NodeFoundation, services: BasicServices) {
  const { raft, transport, directory, state, clock, random, identityStore } = foundation;
  const { unauthenticated, keyring, tickets, registry, activity } = services;
  const { identity } = identityStore;
  const issuer = new TicketIssuer({ identity, keyring, directory, transport, clock, random });
  const others = () => directory.membership.nodes.filter(({ nodeId }) => nodeId !== identity.nodeId);
  const listFeatures = () => Promise.all(others().map((member) => services.peers.listFeatures(member)));
  const sessions = new SessionNumbers({ state, listFeatures, clock, random });
  const logger = services.peerLogger.child({ part: "client" });
  const localClient = new LocalClient({ transport, directory, issuer, clock, random, logger });
  const clients = countClients(foundation, logger);
  const access = new ClientAccess({
    clients,
    tickets,
    directory,
    identity,
    leader: () => raft.view.leader,
    assertApplying: () => raft.assertApplying(),
    isRemoved: () => registry.isRemoved,
    onGreeted: (peerId) => {
      directory.noteGreeted(peerId);
      unauthenticated.remove(peerId);
    },
  });
  const deps = { ...foundation, ...services, nodeId: identity.nodeId, issuer, sessions, logger };
  const handlers: Handlers = {
    ...readHandlers(deps),
    ...writeHandlers(deps),
    ...clusterHandlers(services.controller),
    ...nodeHandlers(deps),
    ...ticketHandlers(deps),
    ...blobHandlers(services.largeValues),
    ...documentHandlers(services.documents && { ...foundation, documents: services.documents }),
  };
  serveRequests({ transport: localClient, access, handlers: withAdvice(handlers, clients), activity, clock });
  return { issuer, localClient, ...serveStreams(foundation, services, localClient, access) };
}

function countClients({ transport, directory, config }: NodeFoundation, logger: Logger): ConnectedClients {
  const places = new Places("clients", config.clientsMax ?? limits.clientsMax, logger);
  const localClientId = localClientIdOf(transport.localPeerId);
  const clients = new ConnectedClients(places, (peerId) => peerId === localClientId || directory.isNode(peerId));
  transport.onPeerEvent(({ kind, peerId }) => {
    if (kind === "disconnected") clients.remove(peerId);
  });
  return clients;
}

function withAdvice(handlers: Handlers, clients: ConnectedClients): Handlers {
  return {
    ...handlers,
    async exchangeFeatures(request, context) {
      const answer = await handlers.exchangeFeatures(request, context);
      if (!clients.isOneOfMany(context.incoming.peerId)) return answer;
      return { ...answer, features: [...answer.features, MANY_CLIENTS] };
    },
  };
}

function serveStreams(
  foundation: NodeFoundation,
  services: BasicServices,
  transport: LocalClient,
  access: ClientAccess,
) {
  const { raft, state, config, clock, identityStore } = foundation;
  const { peerLogger, openWatches, tickets, largeValues, documents } = services;
  const { identity } = identityStore;
  largeValues?.serve(transport, access);
  serveBackups({
    transport,
    access,
    state,
    blobs: largeValues,
    documents,
    get clusterId() {
      return identity.clusterId;
    },
    release: foundation.software?.release ?? "unknown",
    clock,
    logger: peerLogger.child({ part: "backup" }),
  });
  const watches = new WatchHub(state.machine);
  const log = new LogFeed(raft);
  const hasLeader = () => raft.view.leader !== undefined;
  const knowsLargeValues = (peerId: PeerId) => tickets.ticketWith("read", peerId).knowsLargeValues === true;
  serveWatches({
    transport,
    hub: watches,
    openWatches,
    clock,
    logger: peerLogger.child({ part: "watch" }),
    authorize: (peerId, filter) => access.authorizeStream(WATCH_STREAM, peerId, filter).id,
    knowsLargeValues,
    freshRevision: async () => (await state.freshen("linearizable")).revision,
    hasLeader,
    queueBytesMax: config.watchQueueBytesMax,
  });
  serveLog({
    transport,
    feed: log,
    clock,
    logger: peerLogger.child({ part: "log" }),
    authorize: (peerId, asked) => {
      const { keyPrefixes } = access.authorizeStream(LOG_STREAM, peerId, asked);
      return asked.length === 0 ? keyPrefixes : asked;
    },
    knowsLargeValues,
    isEarlierClient: (peerId) => (tickets.ticketWith("read", peerId).writeLevel ?? 0) === 0,
    freshIndex: async () => (await state.freshen("linearizable")).appliedState.lastApplied.index,
    committedIndex: () => raft.view.committed,
    hasLeader,
  });
  return { watches, log };
}
