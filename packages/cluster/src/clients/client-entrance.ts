import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { isLocalCaller } from "../core/network/local-callers.ts";
import { TicketIssuer } from "../core/tickets/ticket-issuer.ts";
import type { Needs } from "../foundation/feature.ts";
import type { Handlers } from "../foundation/request-handlers.ts";
import { limits } from "../limits.ts";
import { ActivityRecorder } from "./activity-recorder.ts";
import { ClientAccess } from "./client-access.ts";
import { ConnectedClients, Places } from "./client-limits.ts";
import { serveRequests } from "./client-service.ts";
import { LocalClient } from "./local/local-client.ts";

export type ClientEntrance = ReturnType<typeof createClientEntrance>;

type Network = Needs<"transport" | "directory" | "unauthenticated" | "keyring" | "tickets" | "peerLogger">;

/**
 * Creates the parts that admit and count clients. Features register their streams on the returned `local`, which serves
 * both remote clients and the application that runs the node.
 */
export function createClientEntrance(
  node: Network &
    Needs<"foundingId" | "state"> &
    Needs<"raft" | "identity" | "config" | "observation" | "background" | "clock" | "random">,
  registry: { readonly isRemoved: boolean },
  explain: (error: unknown) => unknown,
) {
  const { raft, transport, directory, tickets, identity, config, clock, random } = node;
  const logger = node.peerLogger.child({ part: "client" });
  const issuer = new TicketIssuer(node);
  const reject = (error: unknown): Promise<never> =>
    Promise.reject(
      raft.view.membership.membership.nodes.length === 1 ? withLoneAdvice(explain(error)) : explain(error),
    );
  const forget = (callerId: PeerId): void => {
    tickets.forget(callerId);
    directory.forget(callerId);
  };
  const local = new LocalClient({ transport, directory, issuer, reject, forget, clock, random, logger });
  const places = new Places("clients", config.clientsMax ?? limits.clientsMax, logger);
  const isExempt = (peerId: PeerId) => isLocalCaller(transport.localPeerId, peerId) || directory.isNode(peerId);
  const connected = new ConnectedClients(places, isExempt);
  transport.onPeerEvent(({ kind, peerId }) => {
    if (kind === "disconnected") connected.remove(peerId);
  });
  const access = new ClientAccess({
    clients: connected,
    tickets,
    directory,
    identity,
    leader: () => raft.view.leader,
    assertApplying: () => raft.assertApplying(),
    isRemoved: () => registry.isRemoved,
    onGreeted: (peerId) => {
      directory.noteGreeted(peerId);
      node.unauthenticated.remove(peerId);
    },
  });
  const openWatches = new Places("watches", config.watchesMax ?? limits.watchersMax, node.peerLogger);
  const memoryBytes = node.observation?.memoryBytes ?? (() => undefined);
  const activity = new ActivityRecorder({ nodeId: identity.nodeId, clock, memoryBytes, openWatches });
  const serve = (handlers: Handlers): void =>
    serveRequests({
      transport: local,
      access,
      handlers,
      reject,
      activity,
      clock,
      logTimeMs: () => node.state.machine.logTimeMs,
      onRequest: node.background.noteRequest,
    });
  return { issuer, local, connected, access, openWatches, activity, reject, serve };
}

/**
 * Adds the remedy for damage on a lone node, where no other member can respond instead or repair it. An error with a
 * `reason`, such as that of a lost value, already names its own remedy.
 */
function withLoneAdvice(error: unknown): unknown {
  if (!AspenError.isCode(error, "corrupt") || "reason" in error.details) return error;
  const remedy =
    'If this persists, stop the node, and run "aspen-node recover --new-cluster --data-dir DIR", ' +
    "which lists what is lost before it changes anything";
  return new AspenError("corrupt", `${error.message}. ${remedy}`, {
    cause: error,
    details: { ...error.details, reason: "needsRecovery" },
  });
}
